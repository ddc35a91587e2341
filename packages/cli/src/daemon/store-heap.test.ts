import { VirtualClock } from "@sagong/base";
import { describe, expect, it } from "vitest";
import { limitStoreHeap } from "./store-heap.js";

const MIB = 1024 * 1024;

function setUp() {
  const clock = new VirtualClock();
  const sizes = { heap: 25 * MIB, young: 8 * MIB, buffers: 0 };
  const seen = { factors: [] as string[], collections: 0 };
  const stop = limitStoreHeap(clock, {
    // A member that uses a whole core.
    cpuMicros: () => 1_000 * clock.monotonicMs(),
    sizes: () => sizes,
    setFlag: (flag) => {
      const [name, value = ""] = flag.split("=");
      if (name === "--semi-space-growth-factor") seen.factors.push(value);
    },
    beginCollection: () => seen.collections++,
  });
  return { clock, sizes, seen, stop };
}

describe("limitStoreHeap()", () => {
  it("lets the young generation grow under load, up to 16 MiB", () => {
    const { clock, sizes, seen, stop } = setUp();
    expect(seen.factors).toEqual(["1"]);
    clock.advance(6_000);
    expect(seen.factors).toEqual(["1", "2"]);
    sizes.young = 16 * MIB;
    clock.advance(6_000);
    expect(seen.factors).toEqual(["1", "2", "1"]);
    stop();
    expect(clock.nextAtMs()).toBeUndefined();
  });

  it("begins one collection when the array buffers have grown by 16 MiB", () => {
    const { clock, sizes, seen } = setUp();
    clock.advance(1_000);
    sizes.buffers = 15 * MIB;
    clock.advance(10_000);
    expect(seen.collections).toBe(0);
    sizes.buffers = 16 * MIB;
    clock.advance(10_000);
    expect(seen.collections).toBe(1);
  });

  it("waits longer between collections if the heap is large", () => {
    const { clock, sizes, seen } = setUp();
    sizes.heap = 1_000 * MIB;
    clock.advance(1_000);
    sizes.buffers = 20 * MIB;
    clock.advance(60_000);
    expect(seen.collections).toBe(0);
    clock.advance(5_000);
    expect(seen.collections).toBe(1);
  });

  it("adds no collection while V8 collects often", () => {
    const { clock, sizes, seen } = setUp();
    for (let i = 0; i < 100; i++) {
      sizes.buffers = (i % 4) * 20 * MIB;
      clock.advance(250);
    }
    expect(seen.collections).toBe(0);
  });
});
