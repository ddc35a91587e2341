/**
 * Calls with one response: unary calls, and calls with a stream of requests. The response is
 * decoded after the server has reported success.
 */
import { EMPTY_BYTES } from "@sagong/base";
import type { CallOptions } from "../../channel.ts";
import type { AnyMethod } from "../../message/method.ts";
import { RpcError, StatusCode } from "../../status.ts";
import { toRpcError } from "../../to-rpc-error.ts";
import type { HeaderField } from "../hpack/header-field.ts";
import { Interruption } from "../../interruption.ts";
import { type CallHost, ClientCall } from "./client-call.ts";
import type { ClientSocket } from "./client-socket.ts";
import { callEndedError, RequestSender } from "./request-sender.ts";

export interface PromiseCallbacks {
  readonly resolve: (response: unknown) => void;
  readonly reject: (error: RpcError) => void;
}

/** A call that settles with its only response. */
abstract class OneResponseCall extends ClientCall {
  #message: Uint8Array | undefined;

  protected receive(messages: readonly Uint8Array[], bytes: number): void {
    for (const message of messages) this.#take(message);
    this.releaseWindow(bytes);
  }

  protected receiveOne(message: Uint8Array, bytes: number): void {
    this.#take(message);
    this.releaseWindow(bytes);
  }

  protected onResponseEnd(error: RpcError | undefined): void {
    if (error !== undefined) return this.finish(error);
    if (this.#message === undefined) {
      return this.finish(new RpcError(StatusCode.internal, "The server sent no response"));
    }
    this.finish();
  }

  protected response(): unknown {
    return this.method.response.decode(this.#message ?? EMPTY_BYTES);
  }

  #take(message: Uint8Array): void {
    if (this.#message !== undefined) {
      throw new RpcError(StatusCode.internal, "The server sent more than one response");
    }
    this.#message = message;
  }
}

export class UnaryCall extends OneResponseCall {
  readonly #resolve: (response: unknown) => void;
  readonly #reject: (error: RpcError) => void;
  #request: readonly Uint8Array[] = [];

  constructor(host: CallHost, method: AnyMethod, options: CallOptions, settle: PromiseCallbacks) {
    super(host, method, options);
    this.#resolve = settle.resolve;
    this.#reject = settle.reject;
  }

  /** Starts the call. */
  call(request: unknown): void {
    try {
      this.#request = this.encode(request);
    } catch (error) {
      return this.finish(toRpcError(error, StatusCode.internal));
    }
    this.begin();
  }

  protected get canSendAgain(): boolean {
    return true;
  }

  protected sendRequest(link: ClientSocket): void {
    link.sendAndEnd(this.streamId, this.#request);
  }

  protected ended(error: RpcError | undefined): void {
    if (error !== undefined) return this.#reject(error);
    try {
      this.#resolve(this.response());
    } catch (cause) {
      this.#reject(toRpcError(cause));
    }
  }
}

export class ClientStreamCall extends OneResponseCall {
  readonly #settle: PromiseCallbacks;
  readonly #sender = new RequestSender();
  readonly #interruption = new Interruption();

  constructor(host: CallHost, method: AnyMethod, options: CallOptions, settle: PromiseCallbacks) {
    super(host, method, options);
    this.#settle = settle;
  }

  /** Starts the call. */
  call(requests: AsyncIterable<unknown>): void {
    this.begin();
    if (!this.isOver) void this.#send(requests);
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

  protected ended(error: RpcError | undefined): void {
    this.#interruption.interrupt(undefined);
    this.#sender.fail(error ?? callEndedError());
    if (error !== undefined) return this.#settle.reject(error);
    try {
      this.#settle.resolve(this.response());
    } catch (cause) {
      this.#settle.reject(toRpcError(cause));
    }
  }

  /** Sends the requests. Never rejects. */
  async #send(requests: AsyncIterable<unknown>): Promise<void> {
    let iterator: AsyncIterator<unknown> | undefined;
    try {
      iterator = requests[Symbol.asyncIterator]();
      for (;;) {
        const next = await this.#interruption.waitFor(iterator.next());
        if (next.done) break;
        await this.#sender.send(this.encode(next.value));
      }
      this.#sender.end();
    } catch (error) {
      // If the call is already over, its end caused this error.
      if (!this.isOver) this.finish(toRpcError(error, StatusCode.unknown));
      void iterator?.return?.().catch(() => {}); // Errors from the iterator no longer matter.
    }
  }
}
