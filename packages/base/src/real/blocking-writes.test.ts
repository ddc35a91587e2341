import { describe, expect, it } from "vitest";
import { BlockingWritePolicy } from "./blocking-writes.js";

/** Makes `count` writes to a disk that needs `ms` per write. Returns how many writes blocked. */
function countBlockedWrites(writes: BlockingWritePolicy, ms: number, count: number): number {
  let blocking = 0;
  for (let i = 0; i < count; i++) {
    if (!writes.mayBlock()) continue;
    blocking++;
    writes.recordDuration(ms);
  }
  return blocking;
}

describe("BlockingWritePolicy", () => {
  it("allows blocking writes on a fast disk", () => {
    expect(countBlockedWrites(new BlockingWritePolicy(), 0.2, 10_000)).toBe(10_000);
  });

  it("allows no blocking writes while the caller has disabled them", () => {
    expect(countBlockedWrites(new BlockingWritePolicy(() => false), 0.2, 100)).toBe(0);
  });

  it("allows only a few blocking writes on a slow disk", () => {
    expect(countBlockedWrites(new BlockingWritePolicy(), 5, 10_160)).toBe(160);
  });

  it("allows blocking writes even if some were delayed by CPU contention", () => {
    const writes = new BlockingWritePolicy();
    for (let i = 0; i < 100; i++) {
      expect(countBlockedWrites(writes, 3, 10)).toBe(10);
      expect(countBlockedWrites(writes, 0.2, 1)).toBe(1);
    }
  });

  it("allows blocking writes again after a disk stall", () => {
    const writes = new BlockingWritePolicy();
    expect(countBlockedWrites(writes, 0.1, 100)).toBe(100);
    expect(countBlockedWrites(writes, 2_000, 1_001)).toBe(1);
    expect(countBlockedWrites(writes, 0.1, 100)).toBe(100);
  });
});
