import { describe, expect, it } from "vitest";
import { BlockingWrites } from "./blocking-writes.js";

/** Makes `count` writes to a disk that needs `ms` for each. Returns how many of them blocked. */
function blocked(writes: BlockingWrites, ms: number, count: number): number {
  let blocking = 0;
  for (let i = 0; i < count; i++) {
    if (!writes.mayBlock()) continue;
    blocking++;
    writes.took(ms);
  }
  return blocking;
}

describe("BlockingWrites", () => {
  it("lets every write to a fast disk block", () => {
    expect(blocked(new BlockingWrites(), 0.2, 10_000)).toBe(10_000);
  });

  it("lets no write block while its owner forbids it", () => {
    expect(blocked(new BlockingWrites(() => false), 0.2, 100)).toBe(0);
  });

  it("lets few writes to a slow disk block", () => {
    expect(blocked(new BlockingWrites(), 5, 10_160)).toBe(160);
  });

  it("lets writes block although some of them had to wait for the processor", () => {
    const writes = new BlockingWrites();
    for (let i = 0; i < 100; i++) {
      expect(blocked(writes, 3, 10)).toBe(10);
      expect(blocked(writes, 0.2, 1)).toBe(1);
    }
  });

  it("lets writes block again after a disk has stalled", () => {
    const writes = new BlockingWrites();
    expect(blocked(writes, 0.1, 100)).toBe(100);
    expect(blocked(writes, 2_000, 1_001)).toBe(1);
    expect(blocked(writes, 0.1, 100)).toBe(100);
  });
});
