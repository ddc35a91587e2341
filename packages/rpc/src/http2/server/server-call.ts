/**
 * One gRPC call on a stream of a connection: the interface for its handler, and the sending of its
 * response. A unary call only creates a timer, signal or stream if its handler requests one or
 * responds later.
 *
 * A call ends once: with its last message and ok, with an error, or by the client. After that the
 * handler has no effect on it.
 */
import { gzipSync } from "node:zlib";
import type { CallConnection, PeerIdentity, ServerCall } from "../../handler.ts";
import { EncodedMessage } from "../../message/encoded-message.ts";
import type { AnyMethod } from "../../message/method.ts";
import { type Metadata, RpcError, StatusCode } from "../../status.ts";
import { toRpcError } from "../../to-rpc-error.ts";
import { DeadlineHolder, type DeadlineTimer } from "../deadline-timer.ts";
import { inflate } from "../inflate.ts";
import type { StreamEnding } from "../connection/stream.ts";
import { MessageReader } from "../grpc/message-reader.ts";
import { encodeMessageParts, encodeBatchParts, type Deflate } from "../grpc/message-writer.ts";
import { GZIP, metadataOf, type RequestHead } from "./request-head.ts";
import {
  errorTrailers,
  GZIP_RESPONSE_HEAD,
  OK_TRAILERS,
  RESPONSE_HEAD,
  trailersOnly,
} from "./response-fields.ts";
import type { HeaderField } from "../hpack/header-field.ts";
import type { LargeRequests } from "./large-requests.ts";
import type { ReceiveBudget } from "./receive-budget.ts";
import type { StreamHost, StreamHandler } from "./stream-user.ts";

const OK_ENDING: StreamEnding = { kind: "trailers", fields: OK_TRAILERS, isShared: true };
/** The fastest gzip level, because compression blocks all other work. */
const GZIP_LEVEL = 1;

/** The data that all calls of one connection share. */
export interface CallHost extends StreamHost, CallConnection {
  readonly requestBytesMax: number;
  readonly deadlines: DeadlineTimer;
  readonly budget: ReceiveBudget;
  readonly largeRequests: LargeRequests;
  /** Whether responses are compressed for clients that support it. */
  readonly compresses: boolean;
  /** See `ServerCall`. */
  admit(): void;
  /**
   * Calls the `then` callback when the socket has accepted all data of an ended stream. If that
   * never happens, the callback is not called.
   */
  whenSent(streamId: number, then: () => void): void;
  /** See `ServerCall`. */
  whenClosed(streamId: number, then: () => void): void;
}

/** The data that calls with the same header fields share: clients often repeat a request's fields. */
export interface CallRequest {
  readonly head: RequestHead;
  readonly fields: readonly HeaderField[];
  readonly method: AnyMethod;
  /** A function of the kind in `method.kind`. `implement()` has checked its type. */
  readonly handler: unknown;
}

export abstract class OpenServerCall extends DeadlineHolder implements ServerCall, StreamHandler {
  protected readonly host: CallHost;
  protected readonly streamId: number;
  protected readonly request: CallRequest;
  #abort: AbortController | undefined;
  #metadata: Metadata | undefined;
  #hasHead = false;
  /** The error that ended the call, unless the handler's response ended it. */
  #error: RpcError | undefined;
  #isOver = false;
  #reader: MessageReader | undefined;
  /** Bytes taken from the budget for the reader's incomplete message. */
  #takenBytes = 0;
  /** Whether `largeRequests` counts the call. */
  #isArriving = false;

  constructor(host: CallHost, streamId: number, request: CallRequest) {
    super();
    this.host = host;
    this.streamId = streamId;
    this.request = request;
  }

  get signal(): AbortSignal {
    this.#abort ??= new AbortController();
    if (this.#error && !this.#abort.signal.aborted) this.#abort.abort(this.#error);
    return this.#abort.signal;
  }

  get metadata(): Metadata {
    this.#metadata ??= metadataOf(this.request.fields);
    return this.#metadata;
  }

  get encodedRequest(): Uint8Array | undefined {
    return undefined;
  }

  get peer(): string {
    return this.host.peer;
  }

  get peerIdentity(): PeerIdentity | undefined {
    return this.host.peerIdentity;
  }

  admit(): void {
    this.host.admit();
  }

  get connection(): CallConnection {
    return this.host;
  }

  whenClosed(then: () => void): void {
    this.host.whenClosed(this.streamId, then);
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  abstract onData(bytes: Uint8Array, isLast: boolean): void;
  abstract onEnd(): void;
  abstract onWritable(): void;
  abstract onShutdown(): void;
  /** Called when something other than the handler has ended the call. */
  protected abstract onInterrupted(error: RpcError): void;

  onCancel(error: RpcError): void {
    if (this.#isOver) return;
    this.#finish();
    this.#interrupt(error);
  }

  onDeadlineExpired(): void {
    this.stop(new RpcError(StatusCode.deadlineExceeded, "Deadline exceeded"));
  }

  /** Returns the messages that `bytes` complete. Throws `RpcError`. */
  protected read(bytes: Uint8Array): readonly Uint8Array[] {
    this.#reader ??= new MessageReader({
      messageBytesMax: this.host.requestBytesMax,
      inflate: this.request.head.encoding === GZIP ? inflate : undefined,
    });
    this.#reader.messageBytesMax = this.host.requestBytesMax;
    const messages = this.#reader.push(bytes);
    const { heldBytes } = this.#reader;
    if (heldBytes !== this.#takenBytes) {
      this.host.budget.take(heldBytes - this.#takenBytes);
      this.#takenBytes = heldBytes;
    }
    if (this.request.method.kind === "unary") this.#setArriving(this.#reader.announcedBytes);
    return messages;
  }

  /** Whether a message has begun and is not complete. */
  protected get isWithinMessage(): boolean {
    return this.#reader?.isWithin ?? false;
  }

  /** Ends the call with `error`, and tells the handler. */
  protected stop(error: RpcError): void {
    if (this.#isOver) return;
    this.fail(error);
    this.#interrupt(error);
  }

  /** Sends the whole response of a call that has sent nothing yet. */
  protected answer(response: unknown): void {
    if (this.#isOver) return;
    // Encode first: if this fails, the client must get an error and not half a response.
    const content = encodeMessageParts(this.request.method.response, response, this.#deflate());
    this.#finish();
    this.host.connection.answer(this.streamId, this.#head(), { content, ending: OK_ENDING });
    if (response instanceof EncodedMessage && response.onSent) {
      this.host.whenSent(this.streamId, response.onSent);
    }
    this.host.wake();
  }

  /** Sends a message. Returns false if the handler should wait for `writable`. */
  protected sendMessage(response: unknown): boolean {
    if (this.#isOver) return true;
    return this.#send(encodeMessageParts(this.request.method.response, response, this.#deflate()));
  }

  /** Like `sendMessage`, for several messages at once. */
  protected sendMessages(responses: readonly unknown[]): boolean {
    if (this.#isOver) return true;
    return this.#send(encodeBatchParts(this.request.method.response, responses, this.#deflate()));
  }

  /** Ends the call with ok. */
  protected succeed(): void {
    if (this.#isOver) return;
    this.#finish();
    const { connection } = this.host;
    if (this.#hasHead) connection.endWithTrailers(this.streamId, OK_TRAILERS, { isShared: true });
    else
      connection.sendResponseHead(this.streamId, [...this.#head(), ...OK_TRAILERS], {
        endStream: true,
      });
    this.host.wake();
  }

  /** Ends the call with an error of its handler. */
  protected fail(cause: unknown): void {
    if (this.#isOver) return;
    this.#finish();
    const error = toRpcError(cause);
    const { connection } = this.host;
    if (this.#hasHead) {
      connection.endWithTrailers(this.streamId, errorTrailers(error), { isShared: false });
    } else {
      connection.sendResponseHead(this.streamId, trailersOnly(error), { endStream: true });
    }
    this.host.wake();
  }

  /** Starts the deadline timer, because the response may come too late. */
  protected startDeadlineTimer(): void {
    const { timeoutMs } = this.request.head;
    if (timeoutMs !== undefined && !this.#isOver) this.host.deadlines.add(this, timeoutMs);
  }

  #setArriving(announcedBytes: number): void {
    if (announcedBytes > 0 === this.#isArriving) return;
    this.#isArriving = !this.#isArriving;
    if (this.#isArriving) this.host.largeRequests.add(this.streamId, announcedBytes);
    else this.host.largeRequests.delete(this.streamId);
  }

  #isCompressing(): boolean {
    return this.host.compresses && this.request.head.acceptsGzip;
  }

  #head(): readonly HeaderField[] {
    return this.#isCompressing() ? GZIP_RESPONSE_HEAD : RESPONSE_HEAD;
  }

  #deflate(): Deflate | undefined {
    return this.#isCompressing() ? deflate : undefined;
  }

  #send(parts: readonly Uint8Array[]): boolean {
    const { connection } = this.host;
    if (!this.#hasHead) {
      this.#hasHead = true;
      connection.sendResponseHead(this.streamId, this.#head(), {
        endStream: false,
        isShared: true,
      });
    }
    let takesMore = true;
    for (const part of parts) takesMore = connection.send(this.streamId, part);
    this.host.wake();
    return takesMore;
  }

  #interrupt(error: RpcError): void {
    this.#error = error;
    this.#abort?.abort(error);
    this.onInterrupted(error);
  }

  #finish(): void {
    this.#isOver = true;
    this.host.deadlines.remove(this);
    if (this.#takenBytes > 0) this.host.budget.take(-this.#takenBytes);
    this.#setArriving(0);
    this.#reader = undefined;
    this.host.ended(this.streamId);
  }
}

function deflate(message: Uint8Array): Uint8Array {
  return gzipSync(message, { level: GZIP_LEVEL });
}
