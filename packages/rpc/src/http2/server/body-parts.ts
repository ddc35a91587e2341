/**
 * An ordered queue of received content that has not been read yet. Content is copied out of the
 * chunks that it arrived in. Small parts share an array; otherwise a window full of one-byte parts
 * would take 200 times its size in memory.
 */

/** Parts smaller than this are combined in arrays of this size. */
const SHARED_BYTES = 4_096;

export class BodyParts {
  readonly #parts: Uint8Array[] = [];
  /** The shared array of the last part, and its used length; undefined if the last part has its own array. */
  #tail: { readonly array: Uint8Array; length: number } | undefined;

  push(bytes: Uint8Array): void {
    if (bytes.length >= SHARED_BYTES) {
      this.#tail = undefined;
      this.#parts.push(new Uint8Array(bytes)); // A Buffer's slice() would not copy.
      return;
    }
    const tail = this.#tail;
    if (tail === undefined || tail.length + bytes.length > SHARED_BYTES) {
      this.#parts.push(new Uint8Array(bytes));
      this.#tail = undefined;
      if (this.#parts.length > 1) this.#moveToSharedBuffer(bytes);
      return;
    }
    tail.array.set(bytes, tail.length);
    tail.length += bytes.length;
    this.#parts[this.#parts.length - 1] = tail.array.subarray(0, tail.length);
  }

  /** Removes and returns the next part; undefined if there is none. */
  shift(): Uint8Array | undefined {
    const part = this.#parts.shift();
    if (this.#parts.length === 0) this.#tail = undefined;
    return part;
  }

  clear(): void {
    this.#parts.length = 0;
    this.#tail = undefined;
  }

  /** Moves the last part into a shared array, so that later parts can follow it. */
  #moveToSharedBuffer(bytes: Uint8Array): void {
    const array: Uint8Array = new Uint8Array(SHARED_BYTES);
    array.set(bytes);
    this.#tail = { array, length: bytes.length };
    this.#parts[this.#parts.length - 1] = array.subarray(0, bytes.length);
  }
}
