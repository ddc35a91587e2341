/**
 * Reads protobuf's encoding (protobuf.dev, "Encoding"). 64-bit fields are read as numbers: exact up
 * to 2^53, and rounded to the nearest double above, so that comparisons stay correct. Fields that
 * the generator's table marks as random ids are read as bigints.
 *
 * Invariant: position <= the length. Every read beyond the end throws.
 */
import { decodeUtf8 } from "@sagong/base";
import { MessageDecodeError } from "./decode-error.ts";
import type { Uint64Halves } from "./halves.ts";
import type { MessageType } from "./message-type.ts";

/** Maximum nesting depth. Without a limit, a sender could overflow our stack. */
const MAX_DEPTH = 100;
const TWO_32 = 2 ** 32;
/**
 * Number of recent bigints that are cached by their 32-bit halves, one per slot. Must be a power of
 * two. Creating a bigint costs more than decoding the rest of a short message, and cluster and
 * member ids repeat.
 */
const KNOWN_BIGS = 16;
const knownBigs: (Uint64Halves | undefined)[] = Array.from({ length: KNOWN_BIGS });

export class Reader {
  readonly #bytes: Uint8Array;
  #end: number;
  #depth = 0;
  position = 0;
  /** The two halves of the last varint, unsigned. */
  #low = 0;
  #high = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
    this.#end = bytes.length;
  }

  /** Number of bytes that are left to read. */
  get remaining(): number {
    return this.#end - this.position;
  }

  /** Reads the field number and the wire type, as `(field << 3) | type`. */
  tag(): number {
    const tag = this.length();
    if (tag >>> 3 === 0) throw new MessageDecodeError("field number 0");
    return tag;
  }

  uint32(): number {
    const first = this.#bytes[this.position];
    if (first !== undefined && first < 0x80 && this.position < this.#end) {
      this.position++;
      return first;
    }
    this.#varint();
    return this.#low;
  }

  /** Reads a length or a tag. Unlike a field's value, these are not cut to 32 bits. */
  length(): number {
    // One byte is by far the most frequent case.
    const first = this.#bytes[this.position];
    if (first !== undefined && first < 0x80 && this.position < this.#end) {
      this.position++;
      return first;
    }
    this.#varint();
    if (this.#high !== 0) throw new MessageDecodeError("a length or tag of more than 32 bits");
    return this.#low;
  }

  int32(): number {
    return this.uint32() | 0;
  }

  bool(): boolean {
    this.#varint();
    return this.#low !== 0 || this.#high !== 0;
  }

  /** Reads a signed number, exact up to 2^53 in both directions. */
  int64(): number {
    this.#varint();
    return (this.#high | 0) * TWO_32 + this.#low;
  }

  /** Reads a signed number with all digits: as a bigint if a number would be rounded. */
  int64Exact(): number | bigint {
    const value = this.int64();
    return Number.isSafeInteger(value) ? value : this.#toSignedBigInt();
  }

  uint64(): number {
    this.#varint();
    return this.#high * TWO_32 + this.#low;
  }

  int64Big(): bigint {
    this.#varint();
    return this.#toSignedBigInt();
  }

  uint64Big(): bigint {
    this.#varint();
    const slot = (this.#low ^ this.#high) & (KNOWN_BIGS - 1);
    const known = knownBigs[slot];
    if (known?.low === this.#low && known.high === this.#high) return known.value;
    const value = (BigInt(this.#high) << 32n) | BigInt(this.#low);
    knownBigs[slot] = { value, low: this.#low, high: this.#high };
    return value;
  }

  double(): number {
    const start = this.#take(8);
    return new DataView(this.#bytes.buffer, this.#bytes.byteOffset + start, 8).getFloat64(0, true);
  }

  /** Reads bytes. The result is a view, not a copy. */
  bytes(): Uint8Array {
    const start = this.#take(this.length());
    return this.#bytes.subarray(start, this.position);
  }

  string(): string {
    return decodeUtf8(this.bytes());
  }

  /** Reads a message of `type` with its length. */
  message<T>(type: MessageType<T>): T {
    const end = this.#open();
    const outer = this.#end;
    this.#end = end;
    const message = type.read(this, end);
    this.#leaveLengthDelimited(end, outer);
    return message;
  }

  /** Calls `read` until the end of a packed field. */
  packed(read: () => void): void {
    const end = this.#open();
    const outer = this.#end;
    this.#end = end;
    while (this.position < end) read();
    this.#leaveLengthDelimited(end, outer);
  }

  /** Skips an unknown field. */
  skip(tag: number): void {
    switch (tag & 7) {
      case 0:
        this.#varint();
        return;
      case 1:
        this.#take(8);
        return;
      case 2:
        this.#take(this.length());
        return;
      case 5:
        this.#take(4);
        return;
      default:
        throw new MessageDecodeError(`wire type ${tag & 7} of field ${tag >>> 3}`);
    }
  }

  #toSignedBigInt(): bigint {
    return (BigInt(this.#high | 0) << 32n) | BigInt(this.#low);
  }

  #open(): number {
    const length = this.length();
    if (length > this.#end - this.position) {
      throw new MessageDecodeError(
        `a field of ${length} bytes, but only ${this.#end - this.position} are left`,
      );
    }
    if (++this.#depth > MAX_DEPTH) {
      throw new MessageDecodeError(`messages nested more than ${MAX_DEPTH} deep`);
    }
    return this.position + length;
  }

  #leaveLengthDelimited(end: number, outer: number): void {
    if (this.position !== end)
      throw new MessageDecodeError("a field that passes its message's end");
    this.#depth--;
    this.#end = outer;
  }

  #take(length: number): number {
    const start = this.position;
    if (length > this.#end - start) {
      throw new MessageDecodeError(
        `a field of ${length} bytes, but only ${this.#end - start} are left`,
      );
    }
    this.position = start + length;
    return start;
  }

  #varint(): void {
    let low = 0;
    let high = 0;
    for (let shift = 0; shift < 70; shift += 7) {
      if (this.position >= this.#end) throw new MessageDecodeError("a number that does not end");
      // The check above ensures that the position is below the end.
      const byte = this.#bytes[this.position++] as number;
      const bits = byte & 0x7f;
      if (shift < 28) low |= bits << shift;
      else if (shift === 28) {
        low |= bits << 28;
        high = bits >>> 4;
      } else high |= bits << (shift - 32);
      if (byte < 0x80) {
        this.#low = low >>> 0;
        this.#high = high >>> 0;
        return;
      }
    }
    throw new MessageDecodeError("a number of more than ten bytes");
  }
}
