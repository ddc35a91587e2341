/**
 * A block that is still being filled. Versions are written directly into the bytes that the
 * database will get. Their entries are collected as numbers, and `finish` appends them. Blocks are
 * cut one after another from a `BlockArena`, because allocating an array buffer per block would
 * take longer than filling it.
 */
import { assert, crc32c, uninitializedBytes } from "@sagong/base";
import type { Revision } from "./revision.ts";
import {
  ENTRY_BYTES,
  setU32,
  TRAILER_BYTES,
  trailerChecksum,
  VersionBlock,
  type VersionSource,
} from "./version-block.ts";
import { type Version, versionBytesMax, writeVersion } from "./version-bytes.ts";

/**
 * A block is finished when its versions reach this size. The block is small enough to rewrite
 * after a compaction, and large enough for about fifty versions to share LevelDB's per-pair overhead.
 */
export const BLOCK_BYTES: number = 16 * 1024;
/** Smaller blocks are merged with their neighbours. */
export const SMALL_BYTES: number = BLOCK_BYTES / 2;
/**
 * Size of an arena. Arenas start smaller and double up to this size, so that a small store needs
 * little memory.
 */
const ARENA_BYTES = 128 * 1024;
const FIRST_ARENA_BYTES = 32 * 1024;
/** An arena with less free space is replaced by a new one. */
const ARENA_LEFT_MIN_BYTES = 20 * 1024;
const TWO_32 = 2 ** 32;
/** The count of numbers in each entry. */
const NUMBERS = 4;
/**
 * Initial entry capacity of a block, in versions. Under low load, a block has only one or two
 * versions, and recent changes keep all such blocks in memory. V8 stores an array this small
 * inline.
 */
const FIRST_VERSIONS = 4;
const ENTRIES_GROWTH = 4;

/** The memory from which blocks are cut. */
export class BlockArena {
  #bytes: Uint8Array = new Uint8Array(0);
  #nextBytes = FIRST_ARENA_BYTES;

  /** Returns memory for a block whose first version takes at most `firstBytesMax` bytes. */
  open(firstBytesMax: number): Uint8Array {
    const needed = firstBytesMax + ENTRY_BYTES + TRAILER_BYTES;
    if (needed > ARENA_LEFT_MIN_BYTES) return uninitializedBytes(needed);
    if (this.#bytes.length < ARENA_LEFT_MIN_BYTES) {
      this.#bytes = uninitializedBytes(this.#nextBytes);
      this.#nextBytes = Math.min(2 * this.#nextBytes, ARENA_BYTES);
    }
    return this.#bytes;
  }

  /** Called when `block` is finished. The memory after it is used for the next block. */
  close(block: Uint8Array): void {
    if (block.buffer !== this.#bytes.buffer) return;
    const used = block.byteOffset + block.length;
    this.#bytes = new Uint8Array(this.#bytes.buffer, used);
  }
}

export class UnfinishedBlock implements VersionSource {
  readonly first: Revision;
  readonly #arena: BlockArena;
  readonly #bytes: Uint8Array;
  #length = 0;
  #count = 0;
  /**
   * Number of versions whose checksum is in their entry. The other checksums are computed on
   * demand.
   */
  #summed = 0;
  /** Some versions were copied from other blocks. */
  #hasCopies = false;
  /** Four numbers for each version: main - first main, sub, end offset, checksum. */
  #entries: Uint32Array = new Uint32Array(NUMBERS * FIRST_VERSIONS);

  /** An arena can have only one open block at a time. */
  constructor(arena: BlockArena, first: Revision, firstBytesMax: number) {
    this.#arena = arena;
    this.#bytes = arena.open(firstBytesMax);
    this.first = first;
  }

  get count(): number {
    return this.#count;
  }

  /** Size of the versions. */
  get length(): number {
    return this.#length;
  }

  get byteLength(): number {
    return this.#length + ENTRY_BYTES * this.#count + TRAILER_BYTES;
  }

  /** Whether another version of at most `bytesMax` bytes fits into the block. */
  hasRoom(main: number, bytesMax: number): boolean {
    return (
      this.#length < BLOCK_BYTES &&
      this.byteLength + ENTRY_BYTES + bytesMax <= this.#bytes.length &&
      main - this.first.main < TWO_32
    );
  }

  append(version: Version, sub: number): void {
    this.#length = writeVersion(version, this.#bytes, this.#length);
    this.#addEntry(version.modRevision, sub);
  }

  /** Copies a version of another block without checking it. */
  appendFrom(source: VersionSource, position: number): void {
    const { main, sub } = source.revisionAt(position);
    const bytes = source.uncheckedAt(position);
    this.#bytes.set(bytes, this.#length);
    this.#length += bytes.length;
    this.#computeChecksums();
    this.#addEntry(main, sub);
    this.#entries[NUMBERS * this.#summed++ + 3] = source.checksumAt(position);
    this.#hasCopies = true;
  }

  #addEntry(main: number, sub: number): void {
    const at = NUMBERS * this.#count++;
    if (at === this.#entries.length) {
      const grown = new Uint32Array(ENTRIES_GROWTH * at);
      grown.set(this.#entries);
      this.#entries = grown;
    }
    this.#entries[at] = main - this.first.main;
    this.#entries[at + 1] = sub;
    this.#entries[at + 2] = this.#length;
  }

  /** Computes the missing checksums. */
  #computeChecksums(): void {
    for (let i = this.#summed; i < this.#count; i++) {
      const start = i === 0 ? 0 : this.#endAt(i - 1);
      this.#entries[NUMBERS * i + 3] = crc32c(this.#bytes, 0, start, this.#endAt(i));
    }
    this.#summed = this.#count;
  }

  revisionAt(position: number): Revision {
    const at = NUMBERS * position;
    return { main: this.first.main + this.#entryFieldAt(at), sub: this.#entryFieldAt(at + 1) };
  }

  find(main: number, sub: number): number {
    let [low, high] = [0, this.#count - 1];
    while (low <= high) {
      const middle = (low + high) >> 1;
      const at = NUMBERS * middle;
      const order =
        this.first.main + this.#entryFieldAt(at) - main || this.#entryFieldAt(at + 1) - sub;
      if (order === 0) return middle;
      if (order < 0) low = middle + 1;
      else high = middle - 1;
    }
    return -1;
  }

  at(position: number): Uint8Array {
    const start = position === 0 ? 0 : this.#endAt(position - 1);
    return this.#bytes.subarray(start, this.#endAt(position));
  }

  uncheckedAt(position: number): Uint8Array {
    return this.at(position);
  }

  checksumAt(position: number): number {
    this.#computeChecksums();
    return this.#entryFieldAt(NUMBERS * position + 3);
  }

  /** Appends the entries and checksums. The block cannot be changed afterwards. */
  finish(): VersionBlock {
    assert(this.#count > 0, "Cannot finish a block without versions");
    this.#computeChecksums();
    const bytes = this.#bytes.subarray(0, this.byteLength);
    let at = this.#length;
    for (let i = 0; i < NUMBERS * this.#count; i++) {
      setU32(bytes, at, this.#entryFieldAt(i));
      at += 4;
    }
    setU32(bytes, at, this.#count);
    setU32(bytes, at + 4, trailerChecksum(bytes, this.#length, this.first));
    this.#arena.close(bytes);
    return this.#hasCopies
      ? VersionBlock.fromCopied(bytes, this.first)
      : VersionBlock.fromWritten(bytes, this.first);
  }

  #endAt(position: number): number {
    return this.#entryFieldAt(NUMBERS * position + 2);
  }

  #entryFieldAt(at: number): number {
    return this.#entries[at] as number; // Callers stay below four times the number of versions.
  }
}

/** Returns an open block with enough space for its first version. */
export function openBlockFor(arena: BlockArena, version: Version, sub: number): UnfinishedBlock {
  return new UnfinishedBlock(arena, { main: version.modRevision, sub }, versionBytesMax(version));
}
