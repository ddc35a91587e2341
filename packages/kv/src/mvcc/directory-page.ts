/**
 * A page of the directory of blocks. It has one row of 36 bytes per block, sorted by revision:
 *
 *     main (8) | sub | count | dead | bytes | checksum | checksum of the dead list | flags
 *
 * `main` is a floating-point number. The others have 4 bytes. All are little-endian.
 */
import type { Revision } from "./revision.ts";

export interface BlockEntry {
  readonly first: Revision;
  /** Number of versions in the block, and how many of those are on the block's dead list. */
  readonly count: number;
  readonly dead: number;
  /** Size on disk. */
  readonly bytes: number;
  readonly checksum: number;
  /** 0 if there is no list. Both checksums are part of `BlockChecksumTotal`. */
  readonly listChecksum: number;
  /** False if every version creates a key. A compaction need not read such a block. */
  readonly supersedes: boolean;
  /** The position of the block's table in the `TableCache`. It is not stored. */
  readonly tableAt?: number | undefined;
}

export const ROW_BYTES = 36;

export class DirectoryPage {
  readonly bytes: Uint8Array;
  readonly count: number;
  /** `tableAt` for each row, or 0. */
  readonly tables: Float64Array;
  readonly #view: DataView;

  constructor(bytes: Uint8Array, tables?: Float64Array) {
    this.bytes = bytes;
    this.count = bytes.length / ROW_BYTES;
    this.tables = tables ?? new Float64Array(this.count);
    this.#view = new DataView(bytes.buffer, bytes.byteOffset, bytes.length);
  }

  /** Returns the number of blocks that begin at or before a revision. */
  countUpTo({ main, sub }: Revision): number {
    let low = 0;
    let high = this.count;
    while (low < high) {
      const middle = (low + high) >> 1;
      const own = this.#view.getFloat64(middle * ROW_BYTES, true);
      const isBefore = own === main ? this.#numberAt(middle, 0) <= sub : own < main;
      if (isBefore) low = middle + 1;
      else high = middle;
    }
    return low;
  }

  at(row: number): BlockEntry {
    return {
      first: { main: this.#view.getFloat64(row * ROW_BYTES, true), sub: this.#numberAt(row, 0) },
      count: this.#numberAt(row, 1),
      dead: this.#numberAt(row, 2),
      bytes: this.#numberAt(row, 3),
      checksum: this.#numberAt(row, 4),
      listChecksum: this.#numberAt(row, 5),
      supersedes: this.#numberAt(row, 6) === 1,
      tableAt: this.tables[row] || undefined,
    };
  }

  /** The size of all blocks of this page. */
  get blockBytes(): number {
    let sum = 0;
    for (let row = 0; row < this.count; row++) sum += this.#numberAt(row, 3);
    return sum;
  }

  slice(from: number, to: number = this.count): DirectoryPage {
    const bytes = this.bytes.subarray(from * ROW_BYTES, to * ROW_BYTES);
    return new DirectoryPage(bytes, this.tables.subarray(from, to));
  }

  #numberAt(row: number, field: number): number {
    return this.#view.getUint32(row * ROW_BYTES + 8 + 4 * field, true);
  }
}

export function pageOf(entries: readonly BlockEntry[]): DirectoryPage {
  const bytes = new Uint8Array(entries.length * ROW_BYTES);
  const view = new DataView(bytes.buffer);
  for (const [row, entry] of entries.entries()) {
    const { first, count, dead, checksum, listChecksum, supersedes } = entry;
    view.setFloat64(row * ROW_BYTES, first.main, true);
    const numbers = [
      first.sub,
      count,
      dead,
      entry.bytes,
      checksum,
      listChecksum,
      supersedes ? 1 : 0,
    ];
    for (const [i, number] of numbers.entries()) {
      view.setUint32(row * ROW_BYTES + 8 + 4 * i, number, true);
    }
  }
  return new DirectoryPage(bytes, new Float64Array(entries.map(({ tableAt = 0 }) => tableAt)));
}

export function joinPages(pages: readonly DirectoryPage[]): DirectoryPage {
  const bytes = new Uint8Array(pages.reduce((sum, page) => sum + page.bytes.length, 0));
  const joined = new DirectoryPage(bytes);
  let row = 0;
  for (const page of pages) {
    bytes.set(page.bytes, row * ROW_BYTES);
    joined.tables.set(page.tables, row);
    row += page.count;
  }
  return joined;
}
