/**
 * Queues one call's responses as bytes until the caller reads them. While the queue is over its
 * limit, the stream's window stays closed, so the server has to wait.
 */
import { Fifo } from "../fifo.ts";

/** Maximum bytes of unread responses before the server must wait. */
const UNREAD_BYTES_MAX = 64 * 1024;
/** Overhead per waiting message. Without it, any number of empty messages could wait. */
const MESSAGE_OVERHEAD_BYTES = 128;

export class ResponseQueue {
  readonly #consumed: (bytes: number) => void;
  readonly #messages = new Fifo<Uint8Array>();
  #unreadBytes = 0;
  /** Bytes that are returned to the stream's window when the reader has caught up. */
  #heldBytes = 0;

  /** `consumed` returns bytes to the stream's window. */
  constructor(consumed: (bytes: number) => void) {
    this.#consumed = consumed;
  }

  /** Adds messages that arrived in `bytes` of content. */
  push(messages: readonly Uint8Array[], bytes: number): void {
    for (const message of messages) {
      this.#messages.push(message);
      this.#unreadBytes += message.length + MESSAGE_OVERHEAD_BYTES;
    }
    this.#heldBytes += bytes;
    this.#releaseWindow();
  }

  /** Removes and returns the next message; undefined if there is none. */
  shift(): Uint8Array | undefined {
    const message = this.#messages.shift();
    if (message === undefined) return undefined;
    this.#unreadBytes -= message.length + MESSAGE_OVERHEAD_BYTES;
    this.#releaseWindow();
    return message;
  }

  /** Drops all waiting messages, which are no longer needed. */
  clear(): void {
    this.#messages.clear();
    this.#unreadBytes = 0;
    this.#heldBytes = 0;
  }

  #releaseWindow(): void {
    if (this.#heldBytes === 0 || this.#unreadBytes > UNREAD_BYTES_MAX) return;
    const bytes = this.#heldBytes;
    this.#heldBytes = 0;
    this.#consumed(bytes);
  }
}
