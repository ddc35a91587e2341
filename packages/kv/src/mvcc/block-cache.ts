/**
 * The blocks of versions that are in memory. They are in two parts:
 *
 * - A small part has the blocks that were written, or read for a write or a watcher. These are
 *   rarely needed for long.
 * - A large part has the blocks that ranges have read. Writes neither fill nor displace it.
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

export class BlockCache {
  /** The key is the block's checksum as a small integer. Blocks with equal keys replace each other. */
  readonly #parts: Readonly<Record<BlockUse, PageCache<number, CachedBlock>>>;

  constructor(bytesMax: number) {
    this.#parts = {
      change: new PageCache(CHANGES_SHARE * bytesMax),
      range: new PageCache((1 - CHANGES_SHARE) * bytesMax),
    };
  }

  get({ checksum, first }: BlockEntry): VersionBlock | undefined {
    const { change, range } = this.#parts;
    const block = (range.get(checksum | 0) ?? change.get(checksum | 0))?.block;
    return block && compareRevisions(block.first, first) === 0 ? block : undefined;
  }

  add(block: VersionBlock, use: BlockUse): void {
    const cachedBytes = block.byteLength + OVERHEAD_BYTES;
    this.delete(block);
    this.#parts[use].set(block.checksum | 0, { block, cachedBytes, isUsed: false });
  }

  delete({ checksum }: Pick<BlockEntry, "checksum">): void {
    this.#parts.change.delete(checksum | 0);
    this.#parts.range.delete(checksum | 0);
  }
}
