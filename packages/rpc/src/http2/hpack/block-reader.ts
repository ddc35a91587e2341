/**
 * Reads HPACK's two primitives, integers and strings (RFC 7541 §5), from one header block. Never
 * reads beyond the block, and throws only `HpackError`.
 */
import { HpackError } from "./hpack-error.ts";
import { huffmanDecode } from "./huffman.ts";

/**
 * Maximum number of octets after the prefix. Four octets hold 28 bits, far more than any size in a
 * header block. §5.1 requires limits on both the value and the octet count; otherwise a run of 0x80
 * would never end.
 */
const INTEGER_OCTETS_MAX = 4;
const HUFFMAN = 0x80;
/**
 * Number of arguments that every JavaScript engine can pass in one call without overflowing the
 * stack.
 */
const CHARACTERS_AT_ONCE = 4_096;

export class BlockReader {
  readonly #bytes: Uint8Array;
  #offset = 0;

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes;
  }

  get isAtEnd(): boolean {
    return this.#offset >= this.#bytes.length;
  }

  /**
   * Returns the next octet without consuming it. It holds the representation's pattern and the
   * start of its integer.
   */
  peek(): number {
    const byte = this.#bytes[this.#offset];
    if (byte === undefined) throw new HpackError("Cannot read a header block: it ends in a field");
    return byte;
  }

  /** Reads an integer. The last `prefixBits` bits of the next octet are its first part (§5.1). */
  readInteger(prefixBits: number): number {
    const limit = (1 << prefixBits) - 1;
    const prefix = this.peek() & limit;
    this.#offset++;
    if (prefix < limit) return prefix;
    let value = limit;
    for (let i = 0; i < INTEGER_OCTETS_MAX; i++) {
      const byte = this.peek();
      this.#offset++;
      value += (byte & 0x7f) << (7 * i);
      if (byte < 0x80) return value;
    }
    throw new HpackError(
      `Cannot read an integer of a header block: more than ${INTEGER_OCTETS_MAX} octets`,
    );
  }

  /** Reads a string literal (§5.2), with one character per octet. */
  readString(): string {
    const isHuffman = (this.peek() & HUFFMAN) !== 0;
    const length = this.readInteger(7);
    const start = this.#offset;
    const end = start + length;
    if (end > this.#bytes.length) {
      throw new HpackError(
        `Cannot read a string of ${length} octets: the block has ${this.#bytes.length - start}`,
      );
    }
    this.#offset = end;
    return isHuffman ? huffmanDecode(this.#bytes, start, end) : this.#readLatin1(start, end);
  }

  #readLatin1(start: number, end: number): string {
    let text = "";
    for (let i = start; i < end; i += CHARACTERS_AT_ONCE) {
      text += String.fromCharCode(
        ...this.#bytes.subarray(i, Math.min(end, i + CHARACTERS_AT_ONCE)),
      );
    }
    return text;
  }
}
