/**
 * The blocks and single versions that are in memory. They are in three parts:
 *
 * - `changes` has what was written, or read for a write or a watcher. It is rarely needed for long.
 * - `readOnce` has what ranges have read last. In a large store, most of it is not read again. It
 *   leaves while it is young, so that V8 frees it at once.
 * - `readAgain` has most of the space. A block enters it when ranges have had to read it twice, or
 *   have missed many of its versions.
 */
import type { BlockEntry } from "./directory-page.ts";
import { type CachedItem, PageCache } from "./page-cache.ts";
import { compareRevisions, type Revision } from "./revision.ts";
import { type SingleVersion, VersionBlock, type VersionSource } from "./version-block.ts";

export type BlockUse = "change" | "range";

interface CachedSource extends CachedItem {
  readonly source: VersionSource;
}

/** A block that was needed recently, and is not in `readAgain`. */
interface Candidate extends CachedItem {
  /** Number of its versions that were read alone. */
  misses: number;
  deservesSpace: boolean;
}

/** Approximate memory overhead of a cached block or version. */
const OVERHEAD_BYTES = 300;
const CHANGES_SHARE = 1 / 6;
const CHANGES_BYTES_MAX = 8 * 1024 * 1024;
const READ_ONCE_SHARE = 1 / 96;
const READ_ONCE_BYTES_MAX = 512 * 1024;
/** Spreads neighbouring revisions over all keys. */
const REVISION_MIXER = 0x9e3779b1;

/** A key is a small integer, made from a block's checksum or a version's revision. Equal keys replace each other. */
export class BlockCache {
  readonly #changes: PageCache<number, CachedSource>;
  readonly #readOnce: PageCache<number, CachedSource>;
  readonly #readAgain: PageCache<number, CachedSource>;
  /** Lists as many blocks as `#readAgain` could hold. */
  readonly #candidates: PageCache<number, Candidate>;
  #lastMissed: number | undefined;

  constructor(bytesMax: number) {
    const changesBytes = Math.min(CHANGES_SHARE * bytesMax, CHANGES_BYTES_MAX);
    const readOnceBytes = Math.min(READ_ONCE_SHARE * bytesMax, READ_ONCE_BYTES_MAX);
    const readAgainBytes = bytesMax - changesBytes - readOnceBytes;
    this.#changes = new PageCache(changesBytes);
    this.#readOnce = new PageCache(readOnceBytes);
    this.#readAgain = new PageCache(readAgainBytes);
    this.#candidates = new PageCache(readAgainBytes);
  }

  getBlock({ checksum, first }: BlockEntry): VersionBlock | undefined {
    const key = checksum | 0;
    const block = this.#readAgain.get(key)?.source ?? this.#getRecent(key);
    return block instanceof VersionBlock && compareRevisions(block.first, first) === 0
      ? block
      : undefined;
  }

  getVersion(revision: Revision): VersionSource | undefined {
    const source = this.#getRecent(keyOf(revision));
    return source && source.find(revision.main, revision.sub) >= 0 ? source : undefined;
  }

  #getRecent(key: number): VersionSource | undefined {
    return (this.#changes.get(key) ?? this.#readOnce.get(key))?.source;
  }

  /** Counts a version that is not in memory. Returns true if its whole block is now worth a read. */
  countMiss(entry: BlockEntry, revision: Revision): boolean {
    const candidate = this.#candidateFor(entry.checksum, entry.bytes);
    // A read that must wait for the disk misses its version again in its dry run.
    if (keyOf(revision) !== this.#lastMissed) candidate.misses++;
    this.#lastMissed = keyOf(revision);
    const isWorth = candidate.misses >= manyVersionsOf(entry);
    candidate.deservesSpace ||= isWorth;
    return isWorth;
  }

  addBlock(block: VersionBlock, use: BlockUse): void {
    const key = block.checksum | 0;
    this.deleteBlock(block);
    const candidate =
      use === "range" ? this.#candidateFor(key, block.byteLength) : this.#candidates.get(key);
    if (use === "range" && candidate?.deservesSpace) this.#readAgain.set(key, itemOf(block));
    else this.#addRecent(key, block, use);
    if (!candidate) return;
    candidate.misses = 0;
    candidate.deservesSpace = use === "range";
  }

  addVersion(version: SingleVersion, use: BlockUse): void {
    this.#addRecent(keyOf(version.revisionAt(0)), version, use);
  }

  #addRecent(key: number, source: VersionSource, use: BlockUse): void {
    const item = itemOf(source);
    // Otherwise the new block would leave first, if a long range has used all others twice.
    item.isUsed = use === "range";
    (use === "range" ? this.#readOnce : this.#changes).set(key, item);
  }

  #candidateFor(checksum: number, bytes: number): Candidate {
    const known = this.#candidates.get(checksum | 0);
    if (known) return known;
    const cachedBytes = bytes + OVERHEAD_BYTES;
    const candidate = { cachedBytes, isUsed: false, misses: 0, deservesSpace: false };
    this.#candidates.set(checksum | 0, candidate);
    return candidate;
  }

  deleteBlock({ checksum }: Pick<BlockEntry, "checksum">): void {
    this.#changes.delete(checksum | 0);
    this.#readOnce.delete(checksum | 0);
    this.#readAgain.delete(checksum | 0);
  }
}

/** Returns the number of versions that justify a read of their whole block. */
export function manyVersionsOf({ count }: BlockEntry): number {
  return Math.max(2, count / 4);
}

function itemOf(source: VersionSource): CachedSource {
  return { source, cachedBytes: source.byteLength + OVERHEAD_BYTES, isUsed: false };
}

function keyOf({ main, sub }: Revision): number {
  return (Math.imul(main, REVISION_MIXER) + sub) | 0;
}
