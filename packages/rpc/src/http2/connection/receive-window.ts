/** A flow-control window that this side grants to the peer (RFC 9113 §5.2, §6.9). */
export class ReceiveWindow {
  /** The bytes by which the window has grown. */
  addedBytes = 0;
  /** Consumed bytes are returned in steps of this size, as RFC 9113 §6.9.1 recommends. */
  stepBytes: number;
  #available: number;
  #consumed = 0;

  /** `knownSize` is smaller than `size` while the peer may not yet know about the larger window. */
  constructor(size: number, knownSize: number = size) {
    this.stepBytes = knownSize / 2;
    this.#available = size;
  }

  /** Enlarges the window. The caller must tell the peer. */
  grow(bytes: number): void {
    this.addedBytes += bytes;
    this.#available += bytes;
  }

  /** Counts received data. Returns false if the peer has sent more than it was granted. */
  take(bytes: number): boolean {
    this.#available -= bytes;
    return this.#available >= 0;
  }

  /** Counts consumed data. Returns the increment to send, or 0. */
  consume(bytes: number): number {
    this.#consumed += bytes;
    if (this.#consumed < this.stepBytes) return 0;
    const increment = this.#consumed;
    this.#consumed = 0;
    this.#available += increment;
    return increment;
  }
}
