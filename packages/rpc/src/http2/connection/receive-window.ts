/** A flow-control window that this side grants to the peer (RFC 9113 §5.2, §6.9). */
export class ReceiveWindow {
  readonly #knownSize: number;
  #available: number;
  #consumed = 0;

  /** `knownSize` is smaller than `size` while the peer may not yet know about the larger window. */
  constructor(size: number, knownSize: number = size) {
    this.#knownSize = knownSize;
    this.#available = size;
  }

  /** Counts received data. Returns false if the peer has sent more than it was granted. */
  take(bytes: number): boolean {
    this.#available -= bytes;
    return this.#available >= 0;
  }

  /**
   * Counts consumed data. Returns the increment to send, or 0. Small increments are collected up to
   * half the window, as RFC 9113 §6.9.1 recommends.
   */
  consume(bytes: number): number {
    this.#consumed += bytes;
    if (this.#consumed < this.#knownSize / 2) return 0;
    const increment = this.#consumed;
    this.#consumed = 0;
    this.#available += increment;
    return increment;
  }
}
