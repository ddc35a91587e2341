/**
 * Calls with a response stream. The call is also the iterator that the caller reads. Responses are
 * decoded when they are read. If the server ends the call, the caller can still read the responses
 * that have arrived. If the client ends the call, unread responses are dropped.
 */
import type { CallOptions, DuplexCall } from "../../channel.ts";
import type { AnyMethod } from "../../message/method.ts";
import { RpcError, StatusCode } from "../../status.ts";
import { toRpcError } from "../../to-rpc-error.ts";
import type { HeaderField } from "../hpack/header-field.ts";
import { type CallHost, ClientCall } from "./client-call.ts";
import type { ClientSocket } from "./client-socket.ts";
import { callEndedError, RequestSender } from "./request-sender.ts";
import { ResponseQueue } from "./response-queue.ts";

type Result = IteratorResult<unknown, undefined>;

interface PendingRead {
  readonly resolve: (result: Result | Promise<Result>) => void;
  readonly reject: (error: unknown) => void;
}

const DONE: Result = { done: true, value: undefined };

abstract class ResponseStreamCall extends ClientCall implements AsyncIterableIterator<unknown> {
  readonly #queue = new ResponseQueue((bytes) => this.releaseWindow(bytes));
  /** Waiting readers. There is only one if the stream is read by `for await`. */
  #readers: PendingRead[] = [];
  /** The call's result, kept for later reads. Set when the call is over. */
  #end: { readonly error: RpcError | undefined } | undefined;

  [Symbol.asyncIterator](): this {
    return this;
  }

  next(): Promise<Result> {
    const message = this.#queue.shift();
    if (message !== undefined) return this.#deliver(message);
    if (this.#end !== undefined) {
      const { error } = this.#end;
      this.#end = { error: undefined }; // An iterator that has thrown is done.
      return error === undefined ? Promise.resolve(DONE) : Promise.reject(error);
    }
    return new Promise((resolve, reject) => void this.#readers.push({ resolve, reject }));
  }

  /** Cancels the call, because the reader has left the loop. */
  return(): Promise<Result> {
    this.cancel();
    this.#end = { error: undefined };
    return Promise.resolve(DONE);
  }

  cancel(): void {
    this.interrupt(new RpcError(StatusCode.cancelled, "the call was cancelled"));
  }

  protected override interrupt(error: RpcError): void {
    this.#queue.clear();
    super.interrupt(error);
  }

  protected receive(messages: readonly Uint8Array[], bytes: number): void {
    this.#queue.push(messages, bytes);
    while (this.#readers.length > 0) {
      const message = this.#queue.shift();
      if (message === undefined) return;
      const [reader] = this.#readers.splice(0, 1);
      reader?.resolve(this.#deliver(message));
    }
  }

  protected receiveOne(message: Uint8Array, bytes: number): void {
    this.receive([message], bytes);
  }

  protected onResponseEnd(error: RpcError | undefined): void {
    this.finish(error);
  }

  protected ended(error: RpcError | undefined): void {
    this.#end = { error };
    const readers = this.#readers;
    this.#readers = [];
    for (const { resolve, reject } of readers) {
      if (this.#end.error === undefined) {
        resolve(DONE);
        continue;
      }
      reject(this.#end.error);
      this.#end = { error: undefined };
    }
  }

  /** Resolves with a decoded response, or rejects if it cannot be decoded. */
  #deliver(message: Uint8Array): Promise<Result> {
    try {
      return Promise.resolve({ done: false, value: this.method.response.decode(message) });
    } catch (error) {
      const failure = toRpcError(error, StatusCode.internal);
      this.interrupt(failure);
      this.#end = { error: undefined };
      return Promise.reject(failure);
    }
  }
}

/** A call with one request, which is sent when the first response is requested. */
export class ServerStreamCall extends ResponseStreamCall {
  readonly #request: unknown;
  #parts: readonly Uint8Array[] = [];
  #hasBegun = false;

  constructor(
    host: CallHost,
    method: AnyMethod,
    { request, ...options }: CallOptions & { readonly request: unknown },
  ) {
    super(host, method, options);
    this.#request = request;
  }

  override next(): Promise<Result> {
    if (!this.#hasBegun && !this.isOver) {
      this.#hasBegun = true;
      this.#encodeAndSubmit();
    }
    return super.next();
  }

  protected get canSendAgain(): boolean {
    return true;
  }

  protected sendRequest(link: ClientSocket): void {
    link.sendAndEnd(this.streamId, this.#parts);
  }

  #encodeAndSubmit(): void {
    try {
      this.#parts = this.encode(this.#request);
    } catch (error) {
      return this.finish(toRpcError(error, StatusCode.internal));
    }
    this.begin();
  }
}

export class DuplexStreamCall extends ResponseStreamCall implements DuplexCall<unknown, unknown> {
  readonly #sender = new RequestSender();

  constructor(host: CallHost, method: AnyMethod, options: CallOptions) {
    super(host, method, options);
  }

  get responses(): AsyncIterable<unknown> {
    return this;
  }

  send(request: unknown): Promise<void> {
    try {
      return this.#sender.send(this.encode(request));
    } catch (error) {
      return Promise.reject(toRpcError(error, StatusCode.internal));
    }
  }

  end(): void {
    this.#sender.end();
  }

  override onResponse(fields: readonly HeaderField[], endStream: boolean): void {
    this.#sender.clearReplayBuffer();
    super.onResponse(fields, endStream);
  }

  override onUnprocessed(message: string): void {
    this.#sender.stop();
    super.onUnprocessed(message);
  }

  override onWritable(): void {
    this.#sender.onWritable();
  }

  protected get canSendAgain(): boolean {
    return this.#sender.canSendAgain;
  }

  protected sendRequest(link: ClientSocket): void {
    this.#sender.start(link, this.streamId);
  }

  protected override ended(error: RpcError | undefined): void {
    this.#sender.fail(error ?? callEndedError());
    super.ended(error);
  }
}
