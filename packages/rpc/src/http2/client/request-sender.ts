/**
 * The stream of requests of one call. Requests wait here until the call has a stream, and senders
 * wait while the windows or the socket are full. Sent requests are kept until the server answers,
 * up to a small limit. They can then be sent again if the server did not process the stream.
 */
import { RpcError, StatusCode } from "../../status.ts";
import type { ClientSocket } from "./client-socket.ts";

/** Maximum bytes of sent requests to keep. Above this limit the call is not retried. */
const KEPT_BYTES_MAX = 64 * 1024;
/** Maximum bytes that wait. Stops senders that do not wait for their sends. */
const WAITING_BYTES_MAX = 16 * 1024 * 1024;

const SENT: Promise<void> = Promise.resolve();

interface SendWaiter {
  readonly resolve: () => void;
  readonly reject: (error: RpcError) => void;
}

export class RequestSender {
  #link: ClientSocket | undefined;
  #streamId = 0;
  /** All requests that were sent or wait for a stream; undefined if they are no longer kept. */
  #kept: Uint8Array[] | undefined = [];
  #keptBytes = 0;
  #waiting: SendWaiter[] = [];
  #waitingBytes = 0;
  #isEnded = false;
  #error: RpcError | undefined;

  /** Whether everything that was sent can be sent again. */
  get canSendAgain(): boolean {
    return this.#kept !== undefined;
  }

  /** Resolves when the connection accepts more. Rejects with the error of `fail`. */
  send(parts: readonly Uint8Array[]): Promise<void> {
    if (this.#error !== undefined) return Promise.reject(this.#error);
    if (this.#isEnded) return Promise.reject(sendError("the requests have ended"));
    if (this.#waitingBytes > WAITING_BYTES_MAX) {
      return Promise.reject(
        sendError(
          `${this.#waitingBytes} bytes are already waiting to be sent; wait for earlier requests first`,
        ),
      );
    }
    let bytes = 0;
    for (const part of parts) bytes += part.length;
    this.#bufferForReplay(parts, bytes);
    if (this.#link !== undefined && this.#link.send(this.#streamId, parts)) return SENT;
    this.#waitingBytes += bytes;
    return new Promise((resolve, reject) => void this.#waiting.push({ resolve, reject }));
  }

  /** Ends the requests. Has no effect the second time. */
  end(): void {
    if (this.#isEnded || this.#error !== undefined) return;
    this.#isEnded = true;
    this.#link?.end(this.#streamId);
  }

  /** Sends all requests so far on the call's new stream. */
  start(link: ClientSocket, streamId: number): void {
    this.#link = link;
    this.#streamId = streamId;
    const parts = this.#kept ?? []; // The requests are kept for as long as the call can be started.
    const takesMore = parts.length === 0 || link.send(streamId, parts);
    if (this.#keptBytes > KEPT_BYTES_MAX) this.#kept = undefined;
    if (this.#isEnded) link.end(streamId);
    if (takesMore) this.onWritable();
  }

  /** The current stream is gone, and another one will follow. */
  stop(): void {
    this.#link = undefined;
  }

  /** Drops the kept requests. The server has answered, so nothing will be sent again. */
  clearReplayBuffer(): void {
    this.#kept = undefined;
  }

  onWritable(): void {
    const waiting = this.#waiting;
    this.#waiting = [];
    this.#waitingBytes = 0;
    for (const { resolve } of waiting) resolve();
  }

  /** Rejects all waiting sends, because the call has ended. */
  fail(error: RpcError): void {
    this.#error = error;
    this.#kept = undefined;
    const waiting = this.#waiting;
    this.#waiting = [];
    for (const { reject } of waiting) reject(error);
  }

  #bufferForReplay(parts: readonly Uint8Array[], bytes: number): void {
    if (this.#kept === undefined) return;
    // Before the call has a stream, all requests are kept. WAITING_BYTES_MAX limits them.
    if (this.#link !== undefined && this.#keptBytes + bytes > KEPT_BYTES_MAX) {
      this.#kept = undefined;
      return;
    }
    for (const part of parts) this.#kept.push(part);
    this.#keptBytes += bytes;
  }
}

/** The error for a sender whose call has ended successfully in the meantime. */
export function callEndedError(): RpcError {
  return new RpcError(StatusCode.unavailable, "the call has ended");
}

function sendError(reason: string): RpcError {
  return new RpcError(StatusCode.internal, `Cannot send a request: ${reason}`);
}
