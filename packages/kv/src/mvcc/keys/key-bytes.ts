import { writeBinaryString } from "../binary-string.ts";

/** A loop copies this many bytes faster than a call of `set`. */
const LOOP_BYTES_MAX = 64;

/** The current key of a sorted series, as bytes. A step to the next key copies only the part that differs. */
export class KeyBytes {
  bytes: Uint8Array = new Uint8Array(128);
  length = 0;

  /**
   * Keeps the first `shared` bytes, and appends the source from `start` up to `end`. Returns the number
   * of leading bytes that the old and the new key have in common.
   */
  // oxlint-disable-next-line max-params -- an object for each entry would slow merges down
  setRest(shared: number, source: Uint8Array, start: number, end: number): number {
    const before = this.#resize(shared + end - start);
    const { bytes } = this;
    let common = shared;
    let at = start;
    for (; at < end && common < before && bytes[common] === source[at]; at++) common++;
    if (end - at > LOOP_BYTES_MAX) bytes.set(source.subarray(at, end), common);
    else for (let i = common; at < end; i++) bytes[i] = source[at++] as number; // The index is in range.
    return common;
  }

  setText(key: string): void {
    this.#resize(key.length);
    writeBinaryString(key, this.bytes, 0);
  }

  /** Returns the previous length. */
  #resize(length: number): number {
    const { bytes, length: before } = this;
    this.length = length;
    if (length <= bytes.length) return before;
    this.bytes = new Uint8Array(2 * length);
    this.bytes.set(bytes);
    return before;
  }
}
