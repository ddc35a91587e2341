import { describe, expect, it } from "vitest";
import { limitsForMemory, STORE_LIMITS } from "./store-limits.ts";

const MIB = 1024 * 1024;

describe("limitsForMemory()", () => {
  it.each([128, 512, 24_000])("leaves more than half of %i MiB to other uses", (mib) => {
    const limits = limitsForMemory(mib * MIB, Infinity);
    const { heldBytesMax, tableCacheBytes, indexCacheBytes, directoryCacheBytes } = limits;
    const cached = heldBytesMax + tableCacheBytes + indexCacheBytes + directoryCacheBytes;
    expect(cached + limits.fetchedBytesMax).toBeLessThan((mib * MIB) / 2);
  });

  it("keeps the index's cache within a small heap", () => {
    expect(limitsForMemory(Infinity, 100 * MIB)).toEqual({
      ...STORE_LIMITS,
      indexCacheBytes: 25 * MIB,
    });
  });
});
