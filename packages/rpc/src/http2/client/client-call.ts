/**
 * One call of a channel: its start, its wait for a connection, and its end. This class creates no
 * promise, timer or closure of its own. Subclasses for the kinds of calls add what they need.
 *
 *     begin ──▶ waiting ──start──▶ on a stream ──▶ over
 *                  ▲                   │
 *                  └── never processed ┘ once
 *
 * K1. A call ends once. Later events have no effect.
 * K2. A call is only sent a second time if the server has certainly not processed it (RFC 9113
 * §8.7).
 */
import { setMaxListeners } from "node:events";
import { errorText } from "@sagong/base";
import type { CallOptions } from "../../channel.ts";
import type { EncodedMessage } from "../../message/encoded-message.ts";
import type { MessageType } from "../../message/message-type.ts";
import type { AnyMethod } from "../../message/method.ts";
import { RpcError, StatusCode } from "../../status.ts";
import { toRpcError } from "../../to-rpc-error.ts";
import { encodeMessageParts } from "../grpc/message-writer.ts";
import { MessageReader, onlyMessageOf } from "../grpc/message-reader.ts";
import type { HeaderField } from "../hpack/header-field.ts";
import type { ClientSocket } from "./client-socket.ts";
import { DeadlineHolder, type DeadlineTimer } from "../deadline-timer.ts";
import { inflate } from "../inflate.ts";
import type { RequestFields } from "./request-fields.ts";
import { errorOfReset, parseResponseEnd, parseResponseHead } from "./response-fields.ts";

/** The parts of a channel that its calls share. */
export interface CallHost {
  readonly deadlines: DeadlineTimer;
  readonly fields: RequestFields;
  readonly responseBytesMax: number;
  monotonicMs(): number;
  /** Starts the call on a connection, now or when one is available; or ends it. */
  submit(call: ClientCall): void;
  /** Removes a waiting call that has ended. */
  forget(call: ClientCall): void;
}

/** A stream that the server did not process is retried once (gRPC A6, "transparent retries"). */
const ATTEMPTS_MAX = 2;

export abstract class ClientCall extends DeadlineHolder {
  protected readonly host: CallHost;
  protected readonly method: AnyMethod;
  protected link: ClientSocket | undefined;
  protected streamId = 0;
  readonly #options: CallOptions;
  #ownFields: readonly HeaderField[] | undefined;
  #deadlineMs = 0;
  #attempts = 0;
  #isOver = false;
  #reader: MessageReader | undefined;
  #hasHead = false;
  #isGzip = false;

  constructor(host: CallHost, method: AnyMethod, options: CallOptions) {
    super();
    this.host = host;
    this.method = method;
    this.#options = options;
  }

  get isOver(): boolean {
    return this.#isOver;
  }

  /** Whether the response is collected as it arrives, instead of waiting for a reader. */
  get isReadAtOnce(): boolean {
    return this.method.kind === "unary" || this.method.kind === "client-stream";
  }

  /** Submits the call. Must be called once, when the call is ready to start. */
  begin(): void {
    const { signal, timeoutMs } = this.#options;
    if (signal?.aborted) return this.finish(this.#cancelledError());
    try {
      this.#ownFields = this.host.fields.extraFieldsFor(this.#options);
    } catch (error) {
      return this.finish(toRpcError(error, StatusCode.internal));
    }
    if (timeoutMs !== undefined) {
      if (timeoutMs <= 0) return this.onDeadlineExpired();
      this.#deadlineMs = this.host.monotonicMs() + timeoutMs;
      this.host.deadlines.add(this, timeoutMs);
    }
    if (signal) {
      setMaxListeners(0, signal); // A signal may end any number of calls.
      // The call itself is the listener (`handleEvent`), which saves a closure.
      signal.addEventListener("abort", this);
    }
    this.host.submit(this);
  }

  /** Opens a stream on `link`, which must be able to open one. */
  start(link: ClientSocket, { hasWaited }: { readonly hasWaited: boolean }): void {
    const { timeoutMs } = this.#options;
    if (timeoutMs !== undefined && hasWaited) {
      const leftMs = this.#deadlineMs - this.host.monotonicMs();
      this.#ownFields = this.host.fields.extraFieldsFor({ ...this.#options, timeoutMs: leftMs });
    }
    this.#attempts++;
    this.link = link;
    this.streamId = link.open(
      this,
      this.host.fields.commonFieldsFor(this.method.path),
      this.#ownFields,
    );
    this.sendRequest(link);
  }

  /** Ends the call; successfully if there is no `error`. */
  finish(error?: RpcError): void {
    if (this.#isOver) return;
    this.#isOver = true;
    this.host.deadlines.remove(this);
    this.#options.signal?.removeEventListener("abort", this);
    if (this.link === undefined) this.host.forget(this);
    else this.link.release(this.streamId);
    this.ended(error);
  }

  // Events

  /** The signal was aborted. */
  handleEvent(): void {
    this.interrupt(this.#cancelledError());
  }

  onDeadlineExpired(): void {
    this.interrupt(new RpcError(StatusCode.deadlineExceeded, "Deadline exceeded"));
  }

  onResponse(fields: readonly HeaderField[], endStream: boolean): void {
    if (endStream) return this.onTrailers(fields);
    const { isGzip, error } = parseResponseHead(fields);
    if (error) return this.finish(error);
    this.#hasHead = true;
    this.#isGzip = isGzip;
  }

  /**
   * Handles received content. `consumed` gives the bytes back to the stream's flow-control window.
   */
  onData(data: Uint8Array): void {
    const { responseBytesMax: messageBytesMax } = this.host;
    try {
      if (this.#reader === undefined && !this.#isGzip) {
        const only = onlyMessageOf(data, messageBytesMax);
        if (only !== undefined) return this.receiveOne(only, data.length);
      }
      this.#reader ??= new MessageReader({
        messageBytesMax,
        inflate: this.#isGzip ? inflate : undefined,
      });
      this.receive(this.#reader.push(data), data.length);
    } catch (error) {
      this.finish(toRpcError(error, StatusCode.internal));
    }
  }

  /** The response ended without trailers. */
  onEnd(): void {
    const message = "The server ended its stream without a status";
    this.finish(new RpcError(StatusCode.internal, message));
  }

  onTrailers(fields: readonly HeaderField[]): void {
    const error = parseResponseEnd(fields);
    if (error === undefined && this.#reader?.isWithin) {
      const message = "Cannot read the response: it ends within a message";
      return this.finish(new RpcError(StatusCode.internal, message));
    }
    this.onResponseEnd(error);
  }

  onReset(errorCode: number): void {
    this.finish(errorOfReset(errorCode));
  }

  /** The stream is gone, and the server has not processed it. */
  onUnprocessed(message: string): void {
    this.link = undefined;
    if (this.#attempts < ATTEMPTS_MAX && !this.#hasHead && this.canSendAgain) {
      return this.host.submit(this);
    }
    this.finish(
      new RpcError(StatusCode.unavailable, `Cannot call ${this.method.path}: ${message}`),
    );
  }

  /** The connection is gone. */
  onLost(error: RpcError): void {
    this.link = undefined;
    this.finish(error);
  }

  /** The stream accepts data again. */
  onWritable(): void {}

  /** Ends the call from this side. */
  protected interrupt(error: RpcError): void {
    this.finish(error);
  }

  /** Sends the part of the request that is available. */
  protected abstract sendRequest(link: ClientSocket): void;
  /** Whether the whole request can be sent again. */
  protected abstract readonly canSendAgain: boolean;
  /** Handles messages that arrived in `bytes` of content. May throw. */
  protected abstract receive(messages: readonly Uint8Array[], bytes: number): void;
  /** Like `receive`, for a single message, which is the most frequent case. */
  protected abstract receiveOne(message: Uint8Array, bytes: number): void;
  /** The response has ended. Calls `finish`, at once or after all responses were read. */
  protected abstract onResponseEnd(error: RpcError | undefined): void;
  protected abstract ended(error: RpcError | undefined): void;

  /** Encodes a request. Throws `RpcError`. */
  protected encode(request: unknown): readonly Uint8Array[] {
    // The channel's signatures guarantee that the request has this type.
    const type = this.method.request as MessageType<unknown>;
    return encodeRequest(type, request);
  }

  protected releaseWindow(bytes: number): void {
    this.link?.consume(this.streamId, bytes);
  }

  #cancelledError(): RpcError {
    const cause: unknown = this.#options.signal?.reason;
    return new RpcError(StatusCode.cancelled, "the call was cancelled", { cause });
  }
}

function encodeRequest<T>(
  type: MessageType<T>,
  request: T | EncodedMessage,
): readonly Uint8Array[] {
  try {
    return encodeMessageParts(type, request);
  } catch (error) {
    throw new RpcError(StatusCode.internal, `Cannot encode a request: ${errorText(error)}`, {
      cause: error,
    });
  }
}
