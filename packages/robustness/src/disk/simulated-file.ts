/**
 * A file as the kernel and the disk see it: the cache, which every process reads, and the data that
 * would survive a power loss. Changes that are not on the disk yet are kept in order, so that any
 * of them can be lost while a later one survives.
 *
 * D1 a durable write is on the disk, over everything that was written to its position before.
 * D2 after a failed sync the changes are readable but never reach the disk (Linux marks the pages
 * as clean). The next sync succeeds.
 */
import { type Random, randomBelow } from "@sagong/base";
import { SparseBytes } from "./sparse-bytes.ts";

type Change =
  | { readonly kind: "write"; readonly position: number; readonly bytes: Uint8Array }
  | { readonly kind: "zeros"; readonly position: number; readonly length: number }
  | { readonly kind: "truncate"; readonly length: number };

export type TornWriteUnit = "sectors" | "bytes";

/**
 * The unit that a disk writes atomically, and the unit that the kernel copies without interruption.
 */
const SECTOR_BYTES = 512;
const PAGE_BYTES = 4_096;

export class SimulatedFile {
  #cache = new SparseBytes();
  #disk = new SparseBytes();
  #unsynced: Change[] = [];

  get sizeBytes(): number {
    return this.#cache.length;
  }

  get unsyncedChanges(): number {
    return this.#unsynced.length;
  }

  read(): Uint8Array {
    return this.#cache.read();
  }

  /** Copies bytes into `target`. Returns the number of bytes copied. */
  readInto(target: Uint8Array, position: number): number {
    return this.#cache.readInto(target, position);
  }

  write(bytes: Uint8Array, position: number): void {
    this.#change({ kind: "write", position, bytes });
  }

  /** Writes data and syncs its range. */
  writeDurably(bytes: Uint8Array, position: number): void {
    this.#cache.write(bytes, position);
    const end = position + bytes.length;
    // D1: earlier unsynced changes must not overwrite this write later.
    if (this.#unsynced.some((change) => endOf(change) > position && startOf(change) < end)) {
      this.sync();
    }
    this.#disk.write(bytes, position);
  }

  /** Writes to the right position in the cache, but to a wrong position on the disk. */
  writeMisdirected(
    bytes: Uint8Array,
    place: { readonly meant: number; readonly is: number },
  ): void {
    this.#cache.write(bytes, place.meant);
    this.#disk.write(bytes, place.is);
  }

  zero(position: number, length: number): void {
    this.#change({ kind: "zeros", position, length });
  }

  truncate(length: number): void {
    this.#change({ kind: "truncate", length });
  }

  sync(): void {
    for (const change of this.#unsynced) apply(this.#disk, change);
    this.#unsynced = [];
  }

  /** Simulates a failed sync (D2). */
  failSync(): void {
    this.#unsynced = [];
  }

  /**
   * Simulates a write that a crash interrupted. The cache gets either the whole write or a prefix
   * that ends at a page boundary.
   */
  interruptWrite(bytes: Uint8Array, position: number, random: Random): void {
    const pages =
      Math.ceil((position + bytes.length) / PAGE_BYTES) - Math.floor(position / PAGE_BYTES);
    const written =
      (Math.floor(position / PAGE_BYTES) + randomBelow(random, pages + 1)) * PAGE_BYTES;
    const length = Math.min(bytes.length, written - position);
    if (length > 0) this.write(bytes.subarray(0, length), position);
  }

  /** Simulates a power loss. Each change is lost, complete or torn, independent of earlier ones. */
  losePower(random: Random, tearing: TornWriteUnit): void {
    for (const change of this.#unsynced) {
      if (change.kind === "write") applyTornWrite(this.#disk, change, { random, tearing });
      else if (randomBelow(random, 2) === 0) apply(this.#disk, change);
    }
    this.#unsynced = [];
    this.#cache = this.#disk.copy();
  }

  /** Flips a random bit of the written data. Returns its position; undefined if the file is empty. */
  flipBit(random: Random): number | undefined {
    const { end } = this.#disk;
    if (end === 0 || this.#cache.end < end) return undefined;
    const bit = randomBelow(random, end * 8);
    this.#cache.flipBit(bit);
    this.#disk.flipBit(bit);
    return bit;
  }

  /** Cuts off a part of the written data. Returns the new length; undefined if the file is empty. */
  truncateRandomly(random: Random): number | undefined {
    const end = Math.min(this.#disk.end, this.#cache.end);
    if (end === 0) return undefined;
    const length = randomBelow(random, end);
    this.truncate(length);
    this.sync();
    return length;
  }

  copy(): SimulatedFile {
    const copy = new SimulatedFile();
    copy.#cache = this.#cache.copy();
    copy.#disk = this.#cache.copy(); // The code that restores a copy syncs it.
    return copy;
  }

  #change(change: Change): void {
    apply(this.#cache, change);
    this.#unsynced.push(change);
  }
}

function apply(bytes: SparseBytes, change: Change): void {
  switch (change.kind) {
    case "write":
      return bytes.write(change.bytes, change.position);
    case "zeros":
      return bytes.zero(change.position, change.length);
    case "truncate":
      return bytes.truncate(change.length);
  }
}

function startOf(change: Change): number {
  return change.kind === "truncate" ? change.length : change.position;
}

function endOf(change: Change): number {
  switch (change.kind) {
    case "write":
      return change.position + change.bytes.length;
    case "zeros":
      return change.position + change.length;
    case "truncate":
      return Number.POSITIVE_INFINITY;
  }
}

/**
 * Simulates what a power loss leaves of a write: nothing, everything, a prefix, or some sectors.
 */
function applyTornWrite(
  disk: SparseBytes,
  { bytes, position }: { readonly bytes: Uint8Array; readonly position: number },
  { random, tearing }: { readonly random: Random; readonly tearing: TornWriteUnit },
): void {
  const end = position + bytes.length;
  const outcome = randomBelow(random, 4);
  if (outcome === 0) return;
  if (outcome === 1) return disk.write(bytes, position);
  if (outcome === 2 || tearing === "bytes") {
    const cut = position + randomBelow(random, bytes.length + 1);
    const to = tearing === "bytes" ? cut : Math.floor(cut / SECTOR_BYTES) * SECTOR_BYTES;
    if (to > position) disk.write(bytes.subarray(0, to - position), position);
    return;
  }
  for (let from = position; from < end;) {
    const to = Math.min(end, (Math.floor(from / SECTOR_BYTES) + 1) * SECTOR_BYTES);
    if (randomBelow(random, 2) === 0)
      disk.write(bytes.subarray(from - position, to - position), from);
    from = to;
  }
}
