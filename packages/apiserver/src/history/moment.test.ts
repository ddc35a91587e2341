import { describe, expect, it } from "vitest";
import { parseMoment } from "./moment.ts";

const NOW_MS = Date.UTC(2026, 0, 31, 12);
const HOUR_MS = 3_600_000;

describe("parseMoment()", () => {
  it.each([
    ["10m", { ms: NOW_MS - HOUR_MS / 6 }],
    ["1d12h", { ms: NOW_MS - 36 * HOUR_MS }],
    ["0s", { ms: NOW_MS }],
    ["4711", { revision: 4_711 }],
    ["2026-01-31T11:00:00Z", { ms: NOW_MS - HOUR_MS }],
    ["2026-01-31T11:00:00+02:00", { ms: NOW_MS - 3 * HOUR_MS }],
    ["2026-01-31 11:00", { ms: NOW_MS - HOUR_MS }],
    ["2026-01-31", { ms: NOW_MS - 12 * HOUR_MS }],
  ])("reads %s", (text, moment) => {
    expect(parseMoment(text, NOW_MS)).toEqual(moment);
  });

  it.each(["", "yesterday", "0", "10x", "2026-02-30", "2026-13-01", "99999999999999999999"])(
    "rejects %j, and names the expected format",
    (text) => {
      expect(() => parseMoment(text, NOW_MS)).toThrow("is no moment of the past: expected");
    },
  );

  it.each(["-10m", "2026-01-31T12:00:01Z", "2027-01-01"])(
    "rejects %s, which is in the future",
    (text) => {
      expect(() => parseMoment(text, NOW_MS)).toThrow(
        "is in the future: it is 2026-01-31T12:00:00Z",
      );
    },
  );
});
