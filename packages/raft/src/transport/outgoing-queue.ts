/**
 * Messages to one peer that its stream has not accepted yet, limited by number and by bytes. Small
 * urgent messages (heartbeats, votes, reads) go before large ones (appends, proposals), so that a
 * heartbeat does not wait behind megabytes. The order is kept within each of the two groups; raft
 * needs no order between them.
 */
import type { Message } from "../core/message.js";

/** Maximum number of messages, as in etcd's buffer for one stream. */
const MESSAGES_MAX = 4_096;
/**
 * Maximum bytes of data. Larger than the window for appends (`maxInflightBytes`), so that appends
 * are not dropped here.
 */
const BYTES_MAX = 16_777_216;

export class OutgoingQueue {
  #urgent: Message[] = [];
  #bulk: Message[] = [];
  #bulkBytes = 0;

  get isEmpty(): boolean {
    return this.#urgent.length === 0 && this.#bulk.length === 0;
  }

  /**
   * Adds a message. Returns false, and drops the message, if the queue is full. A single large
   * message is always accepted.
   */
  push(message: Message): boolean {
    const bytes = dataBytesOf(message);
    if (this.#urgent.length + this.#bulk.length >= MESSAGES_MAX) return false;
    if (this.#bulkBytes > 0 && this.#bulkBytes + bytes > BYTES_MAX) return false;
    if (isUrgent(message)) this.#urgent.push(message);
    else this.#bulk.push(message);
    this.#bulkBytes += bytes;
    return true;
  }

  /** Removes and returns the next messages: first all urgent ones, then others up to `bytesMax`, but at least one. */
  take(bytesMax: number): Message[] {
    const messages = this.#urgent;
    this.#urgent = [];
    let bytes = 0;
    let count = 0;
    for (const message of this.#bulk) {
      const weight = dataBytesOf(message);
      if (bytes + weight > bytesMax && messages.length > 0) break;
      bytes += weight;
      count++;
      messages.push(message);
    }
    this.#bulk = count === this.#bulk.length ? [] : this.#bulk.slice(count);
    this.#bulkBytes -= bytes;
    return messages;
  }

  /** Removes and returns only the urgent messages. */
  takeUrgent(): Message[] {
    const messages = this.#urgent;
    this.#urgent = [];
    return messages;
  }

  clear(): void {
    this.#urgent = [];
    this.#bulk = [];
    this.#bulkBytes = 0;
  }
}

function isUrgent({ kind }: Message): boolean {
  switch (kind) {
    case "append":
    case "append-response":
    // The commit index is only valid for a log that has the earlier appends.
    case "commit":
    case "propose":
    case "snapshot":
      return false;
    default:
      return true;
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
