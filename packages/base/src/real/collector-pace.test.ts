import { describe, expect, it } from "vitest";
import { VirtualClock } from "../clock.js";
import {
  cacheGrowthPercent,
  growthPercent,
  controlGcPace,
  serverGrowthPercent,
} from "./collector-pace.js";

const MIB = 1024 * 1024;

describe("growthPercent()", () => {
  it("lets the heap grow by about 128 MiB, capped at six times its current size", () => {
    expect(growthPercent(10 * MIB)).toBe(500);
    expect(growthPercent(32 * MIB)).toBe(400);
    expect(growthPercent(60 * MIB)).toBe(200);
    expect(growthPercent(100 * MIB)).toBe(100);
  });

  it("leaves the growth of a large heap to V8", () => {
    expect(growthPercent(129 * MIB)).toBe(0);
    expect(growthPercent(2_000 * MIB)).toBe(0);
  });
});

it("cacheGrowthPercent() leaves a small heap to V8, and lets a large one grow by 30 %", () => {
  expect([40, 64, 500].map((size) => cacheGrowthPercent(size * MIB))).toEqual([0, 50, 30]);
});

it("serverGrowthPercent() lets a heap grow by about 128 MiB, and by at least 30 %", () => {
  expect([60, 160, 500].map((size) => serverGrowthPercent(size * MIB))).toEqual([200, 80, 30]);
});

describe("controlGcPace()", () => {
  it("checks the heap every second until it is stopped", () => {
    const clock = new VirtualClock();
    const stop = controlGcPace(clock);
    clock.advance(2_500);
    expect(clock.nextAtMs()).toBe(3_000);
    stop();
    expect(clock.nextAtMs()).toBeUndefined();
  });
});
