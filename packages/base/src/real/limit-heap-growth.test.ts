import { expect, it } from "vitest";
import { VirtualClock } from "../clock.js";
import { limitHeapGrowth } from "./limit-heap-growth.js";

it("limitHeapGrowth() allows heap growth only under load, or after the limiter is stopped", () => {
  const clock = new VirtualClock();
  let micros = 0;
  const told: boolean[] = [];
  const owner = { cpuMicros: () => micros, letGrow: (may: boolean) => void told.push(may) };
  const stop = limitHeapGrowth(clock, { ...owner, heapBytes: () => 0, setGrowthPercent: () => {} });
  micros += 3_900_000; // CPU time during the start does not count as load.
  clock.advance(1_000);
  micros += 100_000;
  clock.advance(1_000);
  expect(told).toEqual([false]);
  micros += 500_000;
  clock.advance(1_000);
  expect(told).toEqual([false, true]);
  micros += 100_000;
  clock.advance(1_000);
  expect(told).toEqual([false, true, false]);
  stop();
  expect(told).toEqual([false, true, false, true]);
  expect(clock.nextAtMs()).toBeUndefined();
});

it("limitHeapGrowth() reduces the growth of a heap only if it is large", () => {
  const clock = new VirtualClock();
  const percents: number[] = [];
  let megabytes = 0;
  const stop = limitHeapGrowth(clock, {
    cpuMicros: () => 0,
    letGrow: () => {},
    heapBytes: () => megabytes * 1e6,
    setGrowthPercent: (percent) => percents.push(percent),
  });
  for (megabytes of [50, 300, 900, 100]) clock.advance(1_000);
  stop();
  expect(percents).toEqual([30]);
});
