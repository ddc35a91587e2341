import { type Random, randomBelow } from "@sagong/base";
import type { StoreLimits } from "../mvcc/store-limits.ts";

/** With these limits, a few dozen writes lead to runs, merges, deep trees and evicted pages. */
export const TINY_LIMITS: StoreLimits = {
  heldBytesMax: 4_096,
  tableCacheBytes: 4_096,
  indexCacheBytes: 4_096,
  directoryCacheBytes: 256,
  fetchedBytesMax: 65_536,
  blockedMsMax: 4,
  dryRunMsMax: 20,
  slowFetches: 64,
  recentChangesMax: 16,
  sliceKeys: 4,
  leafBytes: 200,
  branchChildren: 3,
  directoryPageBlocks: 4,
  verifiedAtStartBytes: 0,
};

export function randomLimits(random: Random): StoreLimits {
  const heldBytesMax = randomBelow(random, 100_000);
  return {
    heldBytesMax,
    tableCacheBytes: heldBytesMax,
    indexCacheBytes: randomBelow(random, 100_000),
    directoryCacheBytes: randomBelow(random, 2_000),
    recentChangesMax: 1 + randomBelow(random, 100),
    leafBytes: 1 + randomBelow(random, 1_000),
    branchChildren: 2 + randomBelow(random, 4),
    directoryPageBlocks: 2 + randomBelow(random, 8),
    verifiedAtStartBytes: randomBelow(random, 2) === 0 ? 0 : Infinity,
    sliceKeys: 1 + randomBelow(random, 8),
    fetchedBytesMax: randomBelow(random, 200_000),
    blockedMsMax: 4,
    dryRunMsMax: 20,
    slowFetches: 1 + randomBelow(random, 200),
  };
}
