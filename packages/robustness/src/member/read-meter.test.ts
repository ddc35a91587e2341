import { describe, expect, it } from "vitest";
import { ProcessGate } from "../world/process-gate.ts";
import { SimulatedWorld } from "../world/simulated-world.ts";
import { MemberClock } from "./member-clock.ts";
import { ReadMeter } from "./read-meter.ts";

describe("ReadMeter", () => {
  it("charges blocking reads to the process's clock and later events, but not those of a check", async () => {
    const world = new SimulatedWorld(1);
    const gate = new ProcessGate(world);
    const clock = new MemberClock(world).of(gate);
    const meter = new ReadMeter(gate);
    const seenMs: number[] = [];
    meter.enter(() => {
      meter.block(2);
      meter.unmetered(() => meter.block(100));
      meter.block(2);
      seenMs.push(clock.monotonicMs());
    });
    meter.enter(() => seenMs.push(world.nowMs));
    await world.runUntil(10);
    expect(seenMs).toEqual([4, 4]);
    expect(meter.longestBlockedMs).toBe(4);
  });

  it("counts the whole buffer of a view that is kept, and no other buffer", async () => {
    const world = new SimulatedWorld(1);
    const meter = new ReadMeter(new ProcessGate(world));
    const kept: Uint8Array[] = [];
    for (let i = 0; i < 10; i++) {
      world.after(i, () => {
        const block = new Uint8Array(16_000);
        meter.onRead(block);
        if (i < 3) kept.push(block.subarray(0, 10));
      });
    }
    await world.runUntil(10);
    expect(meter.newBytes).toBe(160_000);
    expect(meter.measureHeldBytes()).toBe(48_000);
    expect(kept).toHaveLength(3);
  });
});
