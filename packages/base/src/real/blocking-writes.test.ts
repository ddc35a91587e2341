import { describe, expect, it } from "vitest";
import { BlockingWrites } from "./blocking-writes.js";

/** Makes `count` writes to a disk that needs `ms` per write. Returns how many writes blocked. */
function countBlockedWrites(writes: BlockingWrites, ms: number, count: number): number {
  let blocking = 0;
  for (let i = 0; i < count; i++) {
    if (!writes.mayBlock()) continue;
    blocking++;
    writes.took(ms);
  }
  return blocking;
}

describe("BlockingWrites", () => {
  it("allows blocking writes on a fast disk", () => {
    expect(countBlockedWrites(new BlockingWrites(), 0.2, 10_000)).toBe(10_000);
  });

  it("allows no blocking write while its owner forbids it", () => {
    expect(countBlockedWrites(new BlockingWrites(() => false), 0.2, 100)).toBe(0);
  });

  it("allows only a few blocking writes on a slow disk", () => {
    expect(countBlockedWrites(new BlockingWrites(), 5, 10_160)).toBe(160);
  });

  it("allows blocking writes even if some were delayed by CPU contention", () => {
    const writes = new BlockingWrites();
    for (let i = 0; i < 100; i++) {
      expect(countBlockedWrites(writes, 3, 10)).toBe(10);
      expect(countBlockedWrites(writes, 0.2, 1)).toBe(1);
    }
  });

  it("allows blocking writes again after a disk stall", () => {
    const writes = new BlockingWrites();
    expect(countBlockedWrites(writes, 0.1, 100)).toBe(100);
    expect(countBlockedWrites(writes, 2_000, 1_001)).toBe(1);
    expect(countBlockedWrites(writes, 0.1, 100)).toBe(100);
  });
});
