/**
 * A buffer with many similar values. A value is a sequence of literals, and of copies of earlier
 * bytes in the same slab. Each value can be read alone. Written bytes never change. Pure.
 *
 *   literal   1 bit: 0   15 bits: length   the bytes
 *   copy      1 bit: 1   13 bits: length   18 bits: position in the slab
 */

const POSITION_BITS = 18;
export const SLAB_BYTES: number = 2 ** POSITION_BITS;
const [LITERAL_HEADER_BYTES, COPY_BYTES] = [2, 4];
const COPY_FLAG = 1 << 31;
const MAX_LITERAL_BYTES = 2 ** 15 - 1;
const MAX_COPY_BYTES = 2 ** 13 - 1;
/** A copy is longer than its own header and that of the next literal, so it always saves space. */
const MIN_COPY_BYTES = 12;
const HASH_BITS = 15;
/** Below this length, a loop is faster than a call of `set`. */
const SHORT_BYTES = 32;

/** Returns the value that was appended at `start`. */
export function readFromSlab(slab: DataView, start: number, length: number): Uint8Array {
  const value = new Uint8Array(length);
  const { buffer } = slab;
  for (let at = start, filled = 0; filled < length;) {
    const isCopy = slab.getInt8(at) < 0;
    const count = isCopy
      ? (slab.getInt32(at) >> POSITION_BITS) & MAX_COPY_BYTES
      : slab.getInt16(at);
    const from = isCopy ? slab.getInt32(at) & (SLAB_BYTES - 1) : at + LITERAL_HEADER_BYTES;
    if (count >= SHORT_BYTES) value.set(new Uint8Array(buffer, from, count), filled);
    else for (let i = 0; i < count; i++) value[filled + i] = slab.getUint8(from + i);
    filled += count;
    at = isCopy ? at + COPY_BYTES : from + count;
  }
  return value;
}

/** The space that a value needs if nothing of it can be copied. */
export function worstCaseBytes({ length }: Uint8Array): number {
  return length + LITERAL_HEADER_BYTES * Math.ceil(length / MAX_LITERAL_BYTES);
}

export class SlabWriter {
  readonly slab: DataView;
  /** Positions in literals, by the hash of the bytes that begin there. */
  readonly #positions = new Int32Array(2 ** HASH_BITS);
  #end = 0;

  /** A slab above `SLAB_BYTES` may get only one value. */
  constructor(bytes: number) {
    this.slab = new DataView(new ArrayBuffer(bytes));
  }

  /** The position of the next value. */
  get end(): number {
    return this.#end;
  }

  /** The slab must have room for the value's `worstCaseBytes`. */
  append(value: Uint8Array): void {
    const view = new DataView(value.buffer, value.byteOffset, value.length);
    const start = this.#end;
    let written = 0;
    for (let at = 0; start > 0 && at + MIN_COPY_BYTES <= value.length;) {
      const from = this.#positions[hashAt(view, at)] ?? 0;
      const limit = Math.min(MAX_COPY_BYTES, value.length - at, this.#end - from);
      const count = this.#countEqualBytes(view, at, from, limit);
      if (count < MIN_COPY_BYTES) {
        at++;
        continue;
      }
      this.#appendLiterals(value, written, at);
      this.slab.setInt32(this.#end, COPY_FLAG | (count << POSITION_BITS) | from);
      this.#end += COPY_BYTES;
      at += count;
      written = at;
    }
    this.#appendLiterals(value, written, value.length);
  }

  #countEqualBytes(value: DataView, at: number, from: number, limit: number): number {
    const { slab } = this;
    let n = 0;
    while (n + 4 <= limit && value.getInt32(at + n, true) === slab.getInt32(from + n, true)) n += 4;
    while (n < limit && value.getUint8(at + n) === slab.getUint8(from + n)) n++;
    return n;
  }

  #appendLiterals(value: Uint8Array, from: number, to: number): void {
    const { slab } = this;
    for (let at = from; at < to; at += MAX_LITERAL_BYTES) {
      const count = Math.min(MAX_LITERAL_BYTES, to - at);
      const start = this.#end + LITERAL_HEADER_BYTES;
      slab.setInt16(this.#end, count);
      for (let i = 0; i < count; i++) slab.setUint8(start + i, value[at + i] ?? 0);
      this.#end = start + count;
      for (let i = this.#end - MIN_COPY_BYTES; i >= start; i--)
        this.#positions[hashAt(slab, i)] = i;
    }
  }
}

/** Hashes `MIN_COPY_BYTES` bytes. */
function hashAt(view: DataView, at: number): number {
  let hash = 0;
  for (let i = 0; i < MIN_COPY_BYTES; i += 4)
    hash = Math.imul(hash ^ view.getInt32(at + i, true), 0x9e3779b1);
  return hash >>> (32 - HASH_BITS);
}
