/**
 * Limits the memory for incomplete requests, per connection and in total. Flow-control windows do
 * not limit it: a message may be larger than a window, so its first part is returned to the window
 * before the message is complete. Without this budget a client could start thousands of large
 * messages and finish none.
 */
import { RpcError, StatusCode } from "../../status.ts";

export class ReceiveBudget {
  #bytesMax: number;
  #parent: ReceiveBudget | undefined;
  #bytes = 0;

  /** All bytes are also taken from `parent`. */
  constructor(bytesMax: number, parent?: ReceiveBudget) {
    this.#bytesMax = bytesMax;
    this.#parent = parent;
  }

  get heldBytes(): number {
    return this.#bytes;
  }

  /**
   * Moves the bytes taken so far, and all later bytes, to a new parent and limit. Throws like
   * `take`.
   */
  moveTo(parent: ReceiveBudget, bytesMax: number): void {
    parent.take(this.#bytes);
    this.#parent?.take(-this.#bytes);
    this.#parent = parent;
    this.#bytesMax = bytesMax;
  }

  /**
   * Takes `bytes` from the budget. A negative value gives bytes back. Throws `RpcError` if the
   * limit is exceeded.
   */
  take(bytes: number): void {
    if (this.#bytes + bytes > this.#bytesMax) {
      throw new RpcError(
        StatusCode.resourceExhausted,
        `Cannot receive the request: ${this.#bytes} bytes of unfinished requests are buffered, expected at most ${this.#bytesMax}`,
      );
    }
    this.#parent?.take(bytes);
    this.#bytes += bytes;
  }
}
