import { describe, expect, it } from "vitest";
import { countNoticedFaults } from "./count-noticed-faults.ts";

const fault = (atMs: number, durationMs: number) => ({
  fault: "any",
  atMs,
  durationMs,
  parameters: {},
});

describe("countNoticedFaults()", () => {
  const operations = [
    { calledMs: 1_000, returnedMs: 1_010 },
    { calledMs: 50_000, returnedMs: undefined },
  ];

  it("counts faults during which an operation was in progress", () => {
    expect(countNoticedFaults([fault(900, 200), fault(1_005, 5_000)], operations)).toBe(2);
    expect(countNoticedFaults([fault(2_000, 10_000), fault(0, 500)], operations)).toBe(1);
  });

  it("treats an instantaneous fault as lasting one second, and counts unfinished calls", () => {
    expect(countNoticedFaults([fault(100, 0), fault(1_011, 0), fault(80_000, 0)], operations)).toBe(
      2,
    );
  });
});
