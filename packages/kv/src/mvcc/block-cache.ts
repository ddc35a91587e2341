/**
 * The blocks of versions that are in memory. They are in three parts:
 *
 * - `changes` has the blocks that were written, or read for a write or a watcher. These are rarely
 *   needed for long.
 * - `readOnce` has the last few blocks that ranges have read. In a large store, most of them are not
 *   read again. They leave while they are young, so that V8 frees them at once.
 * - `readAgain` has most of the space. A block enters it when ranges have had to read it twice.
 */
import type { BlockEntry } from "./directory-page.js";
import { type CachedItem, PageCache } from "./page-cache.js";
import { compareRevisions } from "./revision.js";
import type { VersionBlock } from "./version-block.js";

export type BlockUse = "change" | "range";

interface CachedBlock extends CachedItem {
  readonly block: VersionBlock;
}

/** Approximate memory overhead of a cached block. */
const OVERHEAD_BYTES = 300;
const CHANGES_SHARE = 1 / 6;
const READ_ONCE_SHARE = 1 / 96;

/** The key of a block is its checksum as a small integer. Blocks with equal keys replace each other. */
export class BlockCache {
  readonly #changes: PageCache<number, CachedBlock>;
  readonly #readOnce: PageCache<number, CachedBlock>;
  readonly #readAgain: PageCache<number, CachedBlock>;
  /** The keys of the blocks that ranges have read once. It lists as many as `#readAgain` could hold. */
  readonly #candidates: PageCache<number, CachedItem>;

  constructor(bytesMax: number) {
    const readAgainBytes = (1 - CHANGES_SHARE - READ_ONCE_SHARE) * bytesMax;
    this.#changes = new PageCache(CHANGES_SHARE * bytesMax);
    this.#readOnce = new PageCache(READ_ONCE_SHARE * bytesMax);
    this.#readAgain = new PageCache(readAgainBytes);
    this.#candidates = new PageCache(readAgainBytes);
  }

  get({ checksum, first }: BlockEntry): VersionBlock | undefined {
    const key = checksum | 0;
    const item = this.#readAgain.get(key) ?? this.#changes.get(key) ?? this.#readOnce.get(key);
    return item && compareRevisions(item.block.first, first) === 0 ? item.block : undefined;
  }

  add(block: VersionBlock, use: BlockUse): void {
    const key = block.checksum | 0;
    const cachedBytes = block.byteLength + OVERHEAD_BYTES;
    const item = { block, cachedBytes, isUsed: false };
    this.delete(block);
    if (use === "change") return this.#changes.set(key, item);
    if (this.#candidates.get(key)) {
      this.#candidates.delete(key);
      return this.#readAgain.set(key, item);
    }
    this.#candidates.set(key, { cachedBytes, isUsed: false });
    // Otherwise the new block would leave first, if a long range has used all others twice.
    item.isUsed = true;
    this.#readOnce.set(key, item);
  }

  delete({ checksum }: Pick<BlockEntry, "checksum">): void {
    this.#changes.delete(checksum | 0);
    this.#readOnce.delete(checksum | 0);
    this.#readAgain.delete(checksum | 0);
  }
}
