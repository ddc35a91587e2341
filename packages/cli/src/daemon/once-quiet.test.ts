import { VirtualClock } from "@sagong/base";
import { expect, it } from "vitest";
import { onceQuiet } from "./once-quiet.ts";

it("onceQuiet() waits while the process is busy, and then acts only once", () => {
  const clock = new VirtualClock();
  let cpuMs = 900;
  let calls = 0;
  onceQuiet(() => void calls++, { clock, readCpuMs: () => cpuMs });
  const callsAfter = [700, 200, 20, 20].map((usedMs) => {
    cpuMs += usedMs;
    clock.advance(5_000);
    return calls;
  });
  expect(callsAfter).toEqual([0, 0, 1, 1]);
});
