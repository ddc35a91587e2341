import { describe, expect, it } from "vitest";
import { canonicalTime } from "./time-text.ts";

describe("canonicalTime()", () => {
  it.each([
    ["2026-01-01T00:00:00Z", "2026-01-01T00:00:00Z", "2026-01-01T00:00:00.000000Z"],
    ["2026-01-01T00:30:00.1234567+01:00", "2025-12-31T23:30:00Z", "2025-12-31T23:30:00.123456Z"],
    ["2026-01-01T00:30:00-01:30", "2026-01-01T02:00:00Z", "2026-01-01T02:00:00.000000Z"],
  ])("converts %s to %s", (text, time, microTime) => {
    expect(canonicalTime(text, "Time")).toBe(time);
    expect(canonicalTime(text, "MicroTime")).toBe(microTime);
  });

  it.each([
    "2026-01-01",
    "2026-01-01T00:00Z",
    "2026-01-01T00:00:00",
    "2026-02-30T00:00:00Z",
    "2026-01-01T24:00:00Z",
    "1 January 2026",
    "",
  ])("refuses %j", (text) => {
    expect(canonicalTime(text, "Time")).toBeUndefined();
  });
});
