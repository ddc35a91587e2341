/**
 * The sizes of the store's caches and pages. Tests and the simulator make them tiny. A cache holds only
 * parts of the store, so a small store leaves it mostly empty.
 */
export interface StoreLimits {
  /** Maximum size of the blocks of versions in memory. */
  readonly heldBytesMax: number;
  /** Maximum size of the tables of blocks in memory. */
  readonly tableCacheBytes: number;
  /** Maximum size of the index's pages in memory. */
  readonly indexCacheBytes: number;
  readonly directoryCacheBytes: number;
  /** Maximum size of the pages and blocks that were read ahead, and are not used yet. */
  readonly fetchedBytesMax: number;
  /** The store reads ahead once slow reads have blocked it for this long (disk-speed.ts). */
  readonly blockedMsMax: number;
  /** A dry run cannot pause, and one transaction may have thousands of ranges. */
  readonly dryRunMsMax: number;
  /** After this many fetches, it tries blocking reads again. */
  readonly slowFetches: number;
  /** The index writes its recent changes to a run at this number. A start reads at most so many. */
  readonly recentChangesMax: number;
  /** Number of keys that large requests may visit in one turn of the event loop. */
  readonly sliceKeys: number;
  readonly leafBytes: number;
  /** Maximum number of children of a branch of the index. At least 2. */
  readonly branchChildren: number;
  /** Maximum number of blocks in a page of the directory. At least 2. */
  readonly directoryPageBlocks: number;
  /** A store up to this size is verified before it serves. A larger one is verified in the background. */
  readonly verifiedAtStartBytes: number;
}

const MIB = 1024 * 1024;

export const STORE_LIMITS: StoreLimits = {
  heldBytesMax: 256 * MIB,
  tableCacheBytes: 2_048 * MIB,
  indexCacheBytes: 512 * MIB,
  directoryCacheBytes: 512 * MIB,
  fetchedBytesMax: 32 * MIB,
  blockedMsMax: 4,
  dryRunMsMax: 20,
  slowFetches: 4_096,
  recentChangesMax: 16_384,
  sliceKeys: 2_000,
  leafBytes: 4_096,
  branchChildren: 64,
  directoryPageBlocks: 256,
  verifiedAtStartBytes: 32 * MIB,
};

/**
 * Returns the limits of a member that may use this much memory, and this much of V8's heap. The caches
 * leave more than half of the memory to requests and the kernel's cache.
 */
export function limitsForMemory(memoryBytes: number, heapBytes: number): StoreLimits {
  const fit = (cache: keyof StoreLimits, bytes: number): number =>
    Math.min(STORE_LIMITS[cache], Math.floor(bytes));
  return {
    ...STORE_LIMITS,
    heldBytesMax: fit("heldBytesMax", memoryBytes / 16),
    tableCacheBytes: fit("tableCacheBytes", memoryBytes / 8),
    // Only this cache has much on the heap: the decoded branches.
    indexCacheBytes: fit("indexCacheBytes", Math.min(memoryBytes / 8, heapBytes / 4)),
    directoryCacheBytes: fit("directoryCacheBytes", memoryBytes / 32),
    fetchedBytesMax: fit("fetchedBytesMax", memoryBytes / 16),
  };
}
