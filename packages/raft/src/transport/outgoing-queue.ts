/** Messages that a peer's stream has not accepted yet, limited by number and by bytes. */
import type { Message } from "../core/message.ts";

/** Maximum number of messages, as in etcd's buffer for one stream. */
const MESSAGES_MAX = 4_096;
/**
 * Maximum bytes of data. Larger than the window for appends (`maxInflightBytes`), so that appends
 * are not dropped here.
 */
const BYTES_MAX = 16_777_216;

export class OutgoingQueue {
  #messages: Message[] = [];
  #bytes = 0;

  get isEmpty(): boolean {
    return this.#messages.length === 0;
  }

  /**
   * Adds a message. Returns false, and drops the message, if the queue is full. A single large
   * message is always accepted.
   */
  push(message: Message): boolean {
    const bytes = dataBytesOf(message);
    if (this.#messages.length >= MESSAGES_MAX) return false;
    if (this.#bytes > 0 && this.#bytes + bytes > BYTES_MAX) return false;
    this.#messages.push(message);
    this.#bytes += bytes;
    return true;
  }

  /** Removes and returns the next messages, up to `bytesMax`, but at least one. */
  take(bytesMax: number): Message[] {
    const messages = this.#messages;
    let bytes = 0;
    let count = 0;
    for (const message of messages) {
      const weight = dataBytesOf(message);
      if (bytes + weight > bytesMax && count > 0) break;
      bytes += weight;
      count++;
    }
    this.#messages = messages.splice(count);
    this.#bytes -= bytes;
    return messages;
  }

  clear(): void {
    this.#messages = [];
    this.#bytes = 0;
  }
}

/**
 * Returns a message's data size in bytes. Other fields are bounded by the limit on the message
 * count.
 */
function dataBytesOf(message: Message): number {
  let bytes = 0;
  if (message.kind === "append") for (const { data } of message.entries) bytes += data.length;
  else if (message.kind === "propose") for (const data of message.data) bytes += data.length;
  return bytes;
}
