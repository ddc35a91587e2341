/**
 * A block of versions: one pair of the database, with a size of about 16 KiB.
 *
 *     version 0 | version 1 | …     each the wire form of an mvccpb.KeyValue
 *     entry 0 | entry 1 | …         16 bytes each: main - first main | sub | end offset | CRC-32C
 *     count | CRC-32C               of all entries and the count, begun with the key's
 *
 * All numbers have 32 bits and are little-endian. The last two lines are the block's table. Entries
 * are sorted by revision, so a version is found by binary search. Each version has its own checksum,
 * so it can be read and verified without the others.
 *
 * B1 (main, sub) are strictly increasing.
 * B2 the block's key is the revision of its first version.
 * B3 a version from the database is returned only after its checksum was verified, even if it has
 *    been copied to another block.
 */
import { crc32c } from "@sagong/base";
import { DamagedDatabaseError } from "./damaged-database-error.ts";
import { blockKey, type Revision } from "./revision.ts";

/** Gives access to versions in memory. */
export interface VersionSource {
  readonly count: number;
  /** Approximate size in memory. */
  readonly byteLength: number;
  revisionAt(position: number): Revision;
  /** Returns the position of a version, or -1 if it is not in the block. */
  find(main: number, sub: number): number;
  /** Returns a view that will never be modified. Throws `DamagedDatabaseError` if the version is damaged. */
  at(position: number): Uint8Array;
  /** Returns the version without checking it. Used for copies, which include the checksum. */
  uncheckedAt(position: number): Uint8Array;
  checksumAt(position: number): number;
}

export const ENTRY_BYTES = 16;
export const TRAILER_BYTES = 8;

/** The entries and the trailer of a block. They tell where each version is, and verify it. */
export class BlockTable {
  /** Ends with the table. */
  readonly bytes: Uint8Array;
  readonly count: number;
  readonly first: Revision;
  readonly #entries: number;

  /** The table must have been verified, or written by this process. */
  constructor(bytes: Uint8Array, first: Revision) {
    this.bytes = bytes;
    this.first = first;
    this.count = readU32(bytes, bytes.length - TRAILER_BYTES);
    this.#entries = bytes.length - tableBytes(this.count);
  }

  /** Creates a table from the end of a block in the database. Throws `DamagedDatabaseError`. */
  static read(bytes: Uint8Array, first: Revision): BlockTable {
    checkTable(bytes, first);
    return new BlockTable(bytes, first);
  }

  /** Covers the whole content of the block and its key. */
  get checksum(): number {
    return readU32(this.bytes, this.bytes.length - 4);
  }

  mainAt(position: number): number {
    return this.first.main + readU32(this.bytes, this.#entries + ENTRY_BYTES * position);
  }

  subAt(position: number): number {
    return readU32(this.bytes, this.#entries + ENTRY_BYTES * position + 4);
  }

  startAt(position: number): number {
    return position === 0 ? 0 : this.endAt(position - 1);
  }

  endAt(position: number): number {
    return readU32(this.bytes, this.#entries + ENTRY_BYTES * position + 8);
  }

  revisionAt(position: number): Revision {
    return { main: this.mainAt(position), sub: this.subAt(position) };
  }

  find(main: number, sub: number): number {
    // Tries the most frequent case first: consecutive revisions with one change each.
    const guess = main - this.first.main;
    if (guess < this.count && this.mainAt(guess) === main && this.subAt(guess) === sub) {
      return guess;
    }
    let [low, high] = [0, this.count - 1];
    while (low <= high) {
      const middle = (low + high) >> 1;
      const order = this.mainAt(middle) - main || this.subAt(middle) - sub;
      if (order === 0) return middle;
      if (order < 0) low = middle + 1;
      else high = middle - 1;
    }
    return -1;
  }

  checksumAt(position: number): number {
    return readU32(this.bytes, this.#entries + ENTRY_BYTES * position + 12);
  }

  /** Throws `DamagedDatabaseError` if the bytes are not those of the version. */
  checkVersion(position: number, version: Uint8Array): void {
    const stored = this.checksumAt(position);
    const actual = crc32c(version);
    if (stored === actual) return;
    const place = `revision ${this.mainAt(position)}.${this.subAt(position)}`;
    throw damageError(this.first, `${place} has ${checksumText(actual, stored)}`);
  }
}

export class VersionBlock extends BlockTable implements VersionSource {
  /** 1 for each version whose checksum was verified. Undefined if this process has written all versions. */
  readonly #checked: Uint8Array | undefined;

  private constructor(bytes: Uint8Array, first: Revision, isWritten: boolean) {
    super(bytes, first);
    this.#checked = isWritten ? undefined : new Uint8Array(this.count);
  }

  /** Creates a block from versions that were written by this process and have never been stored. */
  static fromWritten(bytes: Uint8Array, first: Revision): VersionBlock {
    return new VersionBlock(bytes, first, true);
  }

  /**
   * Creates a block from versions that were copied with their checksums from other blocks. They may
   * not have been verified.
   */
  static fromCopied(bytes: Uint8Array, first: Revision): VersionBlock {
    return new VersionBlock(bytes, first, false);
  }

  /** Creates a block from bytes of the database. Throws `DamagedDatabaseError`. */
  static override read(bytes: Uint8Array, first: Revision): VersionBlock {
    // The count is checked first, because the constructor allocates a byte for each version.
    checkTable(bytes, first);
    return new VersionBlock(bytes, first, false);
  }

  get byteLength(): number {
    return this.bytes.length;
  }

  at(position: number): Uint8Array {
    const version = this.uncheckedAt(position);
    this.check(position, version);
    return version;
  }

  uncheckedAt(position: number): Uint8Array {
    return this.bytes.subarray(this.startAt(position), this.endAt(position));
  }

  /** Throws `DamagedDatabaseError` if the version is damaged. */
  check(position: number, version?: Uint8Array): void {
    const checked = this.#checked;
    if (checked === undefined || checked[position] === 1) return;
    this.checkVersion(position, version ?? this.uncheckedAt(position));
    checked[position] = 1;
  }
}

/** A version that was read alone and verified, or a pair of the old format, which has no checksum. */
export class SingleVersion implements VersionSource {
  readonly #bytes: Uint8Array;
  readonly #revision: Revision;
  readonly count = 1;

  constructor(bytes: Uint8Array, revision: Revision) {
    this.#bytes = bytes;
    this.#revision = revision;
  }

  get byteLength(): number {
    return this.#bytes.length;
  }

  revisionAt(_position: number): Revision {
    return this.#revision;
  }

  find(main: number, sub: number): number {
    return main === this.#revision.main && sub === this.#revision.sub ? 0 : -1;
  }

  at(_position: number): Uint8Array {
    return this.#bytes;
  }

  uncheckedAt(_position: number): Uint8Array {
    return this.#bytes;
  }

  checksumAt(_position: number): number {
    return crc32c(this.#bytes);
  }
}

/** Returns the size of the table of a block with `count` versions. */
export function tableBytes(count: number): number {
  return ENTRY_BYTES * count + TRAILER_BYTES;
}

function checkTable(bytes: Uint8Array, first: Revision): void {
  if (bytes.length < tableBytes(1)) throw damageError(first, `it has ${bytes.length} bytes`);
  const count = readU32(bytes, bytes.length - TRAILER_BYTES);
  const entries = bytes.length - tableBytes(count);
  if (entries < 0) throw damageError(first, `it says that it holds ${count} versions`);
  const stored = readU32(bytes, bytes.length - 4);
  const actual = trailerChecksum(bytes, entries, first);
  if (stored !== actual) throw damageError(first, checksumText(actual, stored));
}

/** The checksum of the entries and their count. It includes the key, so that a block under a wrong key is invalid. */
export function trailerChecksum(bytes: Uint8Array, entries: number, first: Revision): number {
  const seed = crc32c(blockKey(first.main, first.sub));
  return crc32c(bytes, seed, entries, bytes.length - 4);
}

export function readU32(bytes: Uint8Array, at: number): number {
  // In range: callers use offsets from the block's own verified entries.
  return (
    ((bytes[at] as number) |
      ((bytes[at + 1] as number) << 8) |
      ((bytes[at + 2] as number) << 16) |
      ((bytes[at + 3] as number) << 24)) >>>
    0
  );
}

export function setU32(bytes: Uint8Array, at: number, value: number): void {
  bytes[at] = value;
  bytes[at + 1] = value >>> 8;
  bytes[at + 2] = value >>> 16;
  bytes[at + 3] = value >>> 24;
}

function damageError({ main, sub }: Revision, why: string): DamagedDatabaseError {
  return new DamagedDatabaseError(`the block at revision ${main}.${sub} is damaged: ${why}`);
}

function checksumText(actual: number, expected: number): string {
  return `checksum ${actual.toString(16)}, expected ${expected.toString(16)}`;
}
