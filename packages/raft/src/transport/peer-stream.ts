/**
 * One stream of raft messages to a peer, on a connection of its own. Messages leave in order and in
 * batches, one per turn.
 *
 * `flush` passes messages directly to the stream as long as the stream has accepted the earlier
 * ones. Both the bytes that the stream has not accepted (`UNTAKEN_BYTES_MAX`) and the queue behind
 * it are limited. Sending never waits.
 */
import type { Channel, DuplexCall } from "@sagong/rpc";
import type { Message } from "../core/message.ts";
import { type ExchangeAck, type MessageBatch, PeerService } from "../gen/raft.ts";
import { encodeMessages } from "./message-codec.ts";
import { OutgoingQueue } from "./outgoing-queue.ts";

/** Maximum bytes of one batch. A single append may be as large (`maxAppendBytes`). */
const BATCH_BYTES_MAX = 1_048_576;
/** Maximum bytes that may wait for the stream's flow control. */
const UNTAKEN_BYTES_MAX = 1_048_576;

export class PeerStream {
  readonly channel: Channel;
  /** Total bytes of messages that were sent, for metrics. */
  sentBytes = 0;
  readonly #queue = new OutgoingQueue();
  #call: DuplexCall<MessageBatch, ExchangeAck> | undefined;
  #untakenBytes = 0;

  constructor(channel: Channel) {
    this.channel = channel;
  }

  /** Starts a call with the handshake `hello`, and returns the peer's answers. */
  open(hello: MessageBatch, signal: AbortSignal): AsyncIterable<ExchangeAck> {
    const call = this.channel.duplex(PeerService.methods.exchange, { signal });
    this.#call = call;
    call.send(hello).catch(() => {}); // The responses then end, too, with the reason.
    return call.responses;
  }

  /** Queues a message. Returns false, and drops the message, if the queue is full. */
  push(message: Message): boolean {
    return this.#queue.push(message);
  }

  flush(): void {
    const call = this.#call;
    if (!call) return;
    while (!this.#queue.isEmpty && this.#untakenBytes < UNTAKEN_BYTES_MAX) {
      this.#sendBatch(call, this.#queue.take(BATCH_BYTES_MAX));
    }
  }

  /** Ends the call, and drops the queued messages. */
  cancel(): void {
    this.#call?.cancel();
    this.#call = undefined;
    this.#queue.clear();
    this.#untakenBytes = 0;
  }

  #sendBatch(call: DuplexCall<MessageBatch, ExchangeAck>, messages: readonly Message[]): void {
    const batch = encodeMessages(messages);
    this.#untakenBytes += batch.byteLength;
    this.sentBytes += batch.byteLength;
    call.send(batch).then(
      () => {
        if (call !== this.#call) return;
        this.#untakenBytes -= batch.byteLength;
        this.flush();
      },
      () => call.cancel(), // The stream has ended. Its reader gets the reason.
    );
  }
}
