/**
 * Reusable memory for encoding messages when only the latest message is needed. It grows on demand,
 * so a lightly loaded member needs little memory.
 */
export class EncodeBuffer {
  readonly #bytesMax: number;
  #bytes: Uint8Array = new Uint8Array(0);

  /** The memory never grows beyond `bytesMax`. */
  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax;
  }

  /**
   * Returns at least `bytes` bytes, valid until the next call. Returns undefined if that is more
   * than the maximum.
   */
  reserve(bytes: number): Uint8Array | undefined {
    if (bytes > this.#bytesMax) return undefined;
    if (bytes > this.#bytes.length) {
      this.#bytes = new Uint8Array(Math.min(2 * bytes, this.#bytesMax));
    }
    return this.#bytes;
  }
}
