/**
 * Collects the writes of many connections until the event loop has read from all of them. Each
 * write wakes the receiving process. With a batch, the receiver finds several messages at once, and
 * this process is interrupted less often. A single message is not delayed, because the loop does
 * not wait.
 */
import type { SocketWriter } from "@sagong/base/real";

/** Bodies up to this size are copied into one string together with the head. */
const COPIED_BYTES = 8 * 1024;

export interface BatchedWriter {
  /** Writes the pending message. Called once for each `addToWriteBatch`. */
  flush(): void;
}

let waiting: BatchedWriter[] = [];

export function addToWriteBatch(writer: BatchedWriter): void {
  if (waiting.push(writer) === 1) setImmediate(flushAll);
}

/** Writes a head and a complete body with one system call. */
export function writeMessage(writer: SocketWriter, head: string, body: Buffer): void {
  if (body.length > COPIED_BYTES) writer.write([Buffer.from(head, "latin1"), body]);
  else writer.writeLatin1(body.length === 0 ? head : head + body.toString("latin1"));
}

function flushAll(): void {
  const writers = waiting;
  waiting = [];
  for (const writer of writers) writer.flush();
}
