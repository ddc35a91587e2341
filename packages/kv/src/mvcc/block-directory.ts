/**
 * All blocks in the order of their revisions. The directory holds the metadata needed to locate a
 * version's block and to pick blocks for clean-up. The bytes of a block are elsewhere, unless the
 * block is held in memory.
 */
import type { UnfinishedBlock } from "./unfinished-block.js";
import type { Revision } from "./revision.js";
import type { VersionSource } from "./version-block.js";

export interface BlockEntry {
  readonly first: Revision;
  /** Number of versions in the block, and how many of those are on the block's dead list. */
  count: number;
  dead: number;
  /** Size on disk. For an open block, the size so far. */
  bytes: number;
  /** Sum of the checksums of the block and its list, as stored in the database. Part of `BlockChecksumTotal`. */
  checksum: number;
  /** The block is a pair of the old format, with a single version. */
  readonly isPair: boolean;
  /** The block in memory. Undefined if it must be read. */
  held: VersionSource | undefined;
  /** Whether the block was used since the cache last checked. */
  isUsed: boolean;
  /** Defined until the block is handed over to the database. */
  open: UnfinishedBlock | undefined;
  /**
   * Versions that a compaction has superseded but that are not on the dead list yet, as (main, sub)
   * pairs.
   */
  dying: number[] | undefined;
}

export class BlockDirectory {
  #mains: Float64Array = new Float64Array(1024);
  readonly #entries: BlockEntry[] = [];

  get size(): number {
    return this.#entries.length;
  }

  /** Size of all blocks on disk. */
  get bytes(): number {
    return this.#entries.reduce((sum, { bytes }) => sum + bytes, 0);
  }

  at(index: number): BlockEntry {
    return this.#entries[index] as BlockEntry; // Callers got the index from this object.
  }

  append(entry: BlockEntry): void {
    const size = this.#entries.length;
    if (size === this.#mains.length) this.#grow(2 * size);
    this.#mains[size] = entry.first.main;
    this.#entries.push(entry);
  }

  /** Returns the index of the last block that begins at or before a revision, or -1 if there is none. */
  find(main: number, sub: number): number {
    const mains = this.#mains;
    let [low, high] = [0, this.#entries.length];
    while (low < high) {
      const middle = (low + high) >> 1;
      const first = mains[middle] as number; // The index is in range.
      if (first < main || (first === main && this.at(middle).first.sub <= sub)) low = middle + 1;
      else high = middle;
    }
    return low - 1;
  }

  /** Replaces the entries from `from` up to `to` by `fresh`. */
  replace(from: number, to: number, fresh: readonly BlockEntry[]): void {
    const size = this.#entries.length;
    const grown = size + fresh.length - (to - from);
    if (grown > this.#mains.length) this.#grow(2 * grown);
    this.#mains.copyWithin(from + fresh.length, to, size);
    for (const [i, entry] of fresh.entries()) this.#mains[from + i] = entry.first.main;
    this.#entries.splice(from, to - from, ...fresh);
  }

  /** Sorts the entries by revision. Needed if a database contains both old pairs and blocks. */
  sort(): void {
    if (this.#entries.every(({ first }, i) => i === 0 || isBefore(this.at(i - 1).first, first)))
      return;
    this.#entries.sort((a, b) => a.first.main - b.first.main || a.first.sub - b.first.sub);
    for (const [i, entry] of this.#entries.entries()) this.#mains[i] = entry.first.main;
  }

  #grow(length: number): void {
    const grown = new Float64Array(length);
    grown.set(this.#mains.subarray(0, this.#entries.length));
    this.#mains = grown;
  }
}

function isBefore(a: Revision, b: Revision): boolean {
  return a.main < b.main || (a.main === b.main && a.sub < b.sub);
}
