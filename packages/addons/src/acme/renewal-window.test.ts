import { describe, expect, it } from "vitest";
import { chooseInRenewalWindow } from "./renewal-window.ts";

const DAY_MS = 86_400_000;
const dateOf = (day: number): string => new Date(day * DAY_MS).toISOString();

/** The authority answers on day 10. The renewal is planned for day 60. */
function choose(start: number, end: number, today = 10) {
  const json = { suggestedWindow: { start: dateOf(start), end: dateOf(end) } };
  const facts = { id: "a.b", plannedMs: 60 * DAY_MS, nowMs: today * DAY_MS };
  return chooseInRenewalWindow({ json, headers: { date: dateOf(10) } }, facts);
}

describe("chooseInRenewalWindow()", () => {
  it("chooses a time inside an earlier window", () => {
    expect(Math.floor(choose(20, 21)!.renewAtMs / DAY_MS)).toBe(20);
  });

  it("renews now if the window has passed", () => {
    expect(choose(8, 9)).toEqual({ renewAtMs: 10 * DAY_MS, isUnexpected: true });
  });

  it("ignores a later window, and one that has passed only by this machine's clock", () => {
    expect([choose(95, 96), choose(20, 21, 50)]).toEqual([undefined, undefined]);
  });

  it("refuses an empty window", () => {
    expect(() => choose(9, 9)).toThrow("expected a start before an end");
  });
});
