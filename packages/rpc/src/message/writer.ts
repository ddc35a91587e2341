/**
 * Writes protobuf's encoding into one growing array. A nested message is written in place. One byte
 * is reserved for its length, and the message is moved in the rare case that the length needs more
 * bytes.
 *
 * Small messages are cut from a shared slab. Allocating and collecting a separate array buffer for
 * each message would cost more than all the writing (a sixth of the time of a store put).
 */
import { encodeUtf8, uninitializedBytes } from "@sagong/base";
import { type Uint64Halves, halvesOf } from "./halves.ts";
import type { MessageType } from "./message-type.ts";

const SLAB_BYTES = 65_536;
/**
 * A slab is replaced when it has less free space than this. Most messages fit into this many bytes.
 */
const SLAB_LEFT_MIN_BYTES = 1_024;
/** Number of cached ids: three members, each as sender or receiver, and the cluster. */
const KNOWN_BIGS = 4;
const TWO_32 = 2 ** 32;
const TWO_63 = 2 ** 63;

export class Writer {
  // Shared by all writers, one at a time. Bytes that were cut from it are never written again.
  static #slab: Uint8Array = new Uint8Array(0);
  static #slabUsed = 0;
  static #isLent = false;
  // A cache of the last bigints: splitting one costs more than the rest of a short message, and the
  // ids of the cluster and its members repeat.
  static readonly #knownBigs: Uint64Halves[] = Array.from({ length: KNOWN_BIGS }, () =>
    halvesOf(0n),
  );
  static #nextBig = 0;

  #bytes: Uint8Array;
  /** The written bytes are `#bytes[#start, #length)`. */
  #start = 0;
  #length = 0;
  #hasSlab: boolean;

  /**
   * `expectedBytes` is the approximate size of a large message; it avoids moving the message as it
   * grows. `scratch` is memory from the caller, and is used if it is large enough. The result is
   * then only valid until the caller reuses that memory.
   */
  constructor(expectedBytes = 0, scratch?: Uint8Array) {
    if (scratch !== undefined && expectedBytes <= scratch.length) {
      this.#hasSlab = false;
      this.#bytes = scratch;
      return;
    }
    this.#hasSlab = !Writer.#isLent && expectedBytes <= SLAB_LEFT_MIN_BYTES;
    if (!this.#hasSlab) {
      this.#bytes = new Uint8Array(Math.max(expectedBytes, SLAB_LEFT_MIN_BYTES));
      return;
    }
    Writer.#isLent = true;
    if (Writer.#slab.length - Writer.#slabUsed < SLAB_LEFT_MIN_BYTES) {
      Writer.#slab = new Uint8Array(SLAB_BYTES);
      Writer.#slabUsed = 0;
    }
    this.#bytes = Writer.#slab;
    this.#start = this.#length = Writer.#slabUsed;
  }

  /** Returns a view of exactly the written bytes. The writer must not be used after that. */
  finish(): Uint8Array {
    if (this.#hasSlab) {
      Writer.#slabUsed = this.#length;
      this.#returnSlab();
    }
    return this.#bytes.subarray(this.#start, this.#length);
  }

  /** Discards the written bytes: nothing is cut from the slab. */
  abandon(): void {
    if (this.#hasSlab) this.#returnSlab();
  }

  /** Writes `bytes` zeros, which the owner of the result can overwrite. */
  skip(bytes: number): void {
    this.#reserve(bytes);
    // A loop, because `fill` takes five times as long for a few bytes.
    for (const end = this.#length + bytes; this.#length < end;) this.#bytes[this.#length++] = 0;
  }

  /** Writes an unsigned 32-bit varint. Also used for tags. */
  uint32(value: number): void {
    this.#reserve(5);
    let rest = value >>> 0;
    while (rest > 0x7f) {
      this.#bytes[this.#length++] = (rest & 0x7f) | 0x80;
      rest >>>= 7;
    }
    this.#bytes[this.#length++] = rest;
  }

  int32(value: number): void {
    if (value >= 0) this.uint32(value);
    // Sign-extended to ten bytes, as protobuf requires.
    else this.#varint64(value >>> 0, 0xffffffff);
  }

  bool(value: boolean): void {
    this.#reserve(1);
    this.#bytes[this.#length++] = value ? 1 : 0;
  }

  /** Writes an integer between -2^63 and 2^63 - 1. A value that was rounded up to 2^63 is written as 2^63 - 1. */
  int64(value: number): void {
    if (value >= 0 && value < TWO_32) return this.uint32(value);
    if (value >= TWO_63) return this.#varint64(0xffffffff, 0x7fffffff);
    const high = Math.floor(value / TWO_32);
    this.#varint64(value - high * TWO_32, high >>> 0);
  }

  uint64(value: number): void {
    if (value < TWO_32) return this.uint32(value);
    if (value >= 2 * TWO_63) return this.#varint64(0xffffffff, 0xffffffff);
    const high = Math.floor(value / TWO_32);
    this.#varint64((value - high * TWO_32) >>> 0, high);
  }

  int64Big(value: bigint): void {
    this.uint64Big(BigInt.asUintN(64, value));
  }

  uint64Big(value: bigint): void {
    if (value === 0n) return this.uint32(0);
    for (const known of Writer.#knownBigs) {
      if (known.value === value) return this.#varint64(known.low, known.high);
    }
    const halves = halvesOf(value);
    Writer.#knownBigs[Writer.#nextBig] = halves;
    Writer.#nextBig = (Writer.#nextBig + 1) % KNOWN_BIGS;
    this.#varint64(halves.low, halves.high);
  }

  double(value: number): void {
    this.#reserve(8);
    new DataView(this.#bytes.buffer, this.#bytes.byteOffset).setFloat64(this.#length, value, true);
    this.#length += 8;
  }

  bytes(value: Uint8Array): void {
    this.uint32(value.length);
    this.raw(value);
  }

  /** Writes bytes without their length. */
  raw(value: Uint8Array): void {
    this.#reserve(value.length);
    this.#bytes.set(value, this.#length);
    this.#length += value.length;
  }

  string(value: string): void {
    this.bytes(encodeUtf8(value));
  }

  message<T>(type: MessageType<T>, value: T): void {
    this.#reserve(1);
    const before = ++this.#length - this.#start;
    type.write(value, this);
    this.#insertLengthPrefix(before);
  }

  /** Writes a packed field. `write` writes its values without tags. */
  packed(write: () => void): void {
    this.#reserve(1);
    const before = ++this.#length - this.#start;
    write();
    this.#insertLengthPrefix(before);
  }

  /** Inserts the length prefix for everything that was written after the first `before` bytes. */
  #insertLengthPrefix(before: number): void {
    const length = this.#length - this.#start - before;
    if (length < 0x80) {
      this.#bytes[this.#start + before - 1] = length;
      return;
    }
    const extra = length < 0x4000 ? 1 : length < 0x200000 ? 2 : length < 0x10000000 ? 3 : 4;
    this.#reserve(extra);
    const start = this.#start + before;
    this.#bytes.copyWithin(start + extra, start, this.#length);
    this.#length = start - 1;
    this.uint32(length);
    this.#length = start + extra + length;
  }

  #varint64(low: number, high: number): void {
    this.#reserve(10);
    const bytes = this.#bytes;
    let at = this.#length;
    let lowRest = low >>> 0;
    let highRest = high >>> 0;
    while (highRest > 0 || lowRest > 0x7f) {
      bytes[at++] = (lowRest & 0x7f) | 0x80;
      lowRest = ((lowRest >>> 7) | (highRest << 25)) >>> 0;
      highRest >>>= 7;
    }
    bytes[at] = lowRest;
    this.#length = at + 1;
  }

  #reserve(more: number): void {
    if (this.#length + more > this.#bytes.length) this.#grow(more);
  }

  #grow(more: number): void {
    const written = this.#length - this.#start;
    // The fields behind a large value must not move it a second time.
    const grown = uninitializedBytes(Math.max(written + more + SLAB_LEFT_MIN_BYTES, written * 2));
    grown.set(this.#bytes.subarray(this.#start, this.#length));
    this.#bytes = grown;
    this.#start = 0;
    this.#length = written;
    // The slab is too small: use a separate array.
    if (this.#hasSlab) this.#returnSlab();
  }

  #returnSlab(): void {
    this.#hasSlab = false;
    Writer.#isLent = false;
  }
}
