/**
 * A 64-bit digest of a run, which is cheap enough to be updated with every event. Two runs with
 * different input almost certainly have different digests. It only has to find our own mistakes, so
 * it is not cryptographic.
 */
import { crc32c, hashText } from "@sagong/base";

const HIGH = 0x9e3779b1;
const LOW = 0x85ebca6b;

export class Digest {
  #a = 0x243f6a88;
  #b = 0x13198a2e | 0;
  readonly #float = new Float64Array(1);
  readonly #words = new Uint32Array(this.#float.buffer);

  /** Adds a 32-bit number. */
  addUint32(value: number): void {
    this.#a = Math.imul(this.#a ^ value, HIGH);
    this.#a ^= this.#a >>> 15;
    this.#b = Math.imul((this.#b + value) | 0, LOW) ^ (this.#a >>> 13);
  }

  /** Adds any number with all of its bits. */
  number(value: number): void {
    this.#float[0] = value;
    this.addUint32(this.#words[0] ?? 0);
    this.addUint32(this.#words[1] ?? 0);
  }

  bytes(bytes: Uint8Array): void {
    this.addUint32(crc32c(bytes));
    this.addUint32(bytes.length);
  }

  text(text: string): void {
    this.addUint32(hashText(text));
    this.addUint32(text.length);
  }

  /** The digest as sixteen hexadecimal digits. More data can still be added afterwards. */
  value(): string {
    return hex(this.#a) + hex(this.#b);
  }
}

function hex(word: number): string {
  return (word >>> 0).toString(16).padStart(8, "0");
}
