/** A call with one request and one response. */
import { type Consumer, Deferred, isPromise } from "@sagong/base";
import type { ServerCall } from "../../handler.ts";
import { RpcError, StatusCode } from "../../status.ts";
import { onlyMessageOf } from "../grpc/message-reader.ts";
import { OpenServerCall } from "./server-call.ts";

export class UnaryCall extends OpenServerCall implements Consumer<unknown> {
  #message: Uint8Array | undefined;

  override get encodedRequest(): Uint8Array | undefined {
    return this.#message;
  }

  onData(bytes: Uint8Array, isLast: boolean): void {
    // Most requests are a single message that arrives in one piece. The code below handles the
    // others.
    if (isLast && this.#message === undefined && !this.isWithinMessage) {
      this.#message = onlyMessageOf(bytes, this.host.requestBytesMax);
      if (this.#message !== undefined) return this.#consume(bytes);
    }
    try {
      for (const message of this.read(bytes)) {
        if (this.#message) throw tooManyRequestMessagesError(this.request.method.path);
        // A message that waits for the end of the request is copied, so that it does not keep the
        // whole chunk in memory.
        this.#message = isLast ? message : new Uint8Array(message);
      }
      this.#consume(bytes);
    } catch (error) {
      this.fail(error);
    }
  }

  onEnd(): void {
    if (this.isOver) return;
    try {
      if (this.#message === undefined || this.isWithinMessage) throw incompleteRequestError();
      // The type follows from `method.kind`; see CallRequest.
      const handler = this.request.handler as (request: unknown, call: ServerCall) => unknown;
      const result = handler(this.request.method.request.decode(this.#message), this);
      if (result instanceof Deferred) {
        if (!result.isSettled) this.startDeadlineTimer();
        return result.consume(this);
      }
      if (!isPromise(result)) return this.answer(result);
      this.startDeadlineTimer();
      void result.then(
        (response) => this.resolved(response),
        (error: unknown) => this.rejected(error),
      );
    } catch (error) {
      this.fail(error);
    }
  }

  onWritable(): void {}

  onShutdown(): void {}

  protected onInterrupted(): void {}

  /** Called with the handler's response. */
  resolved(response: unknown): void {
    try {
      this.answer(response);
    } catch (error) {
      this.fail(error);
    }
  }

  rejected(error: unknown): void {
    this.fail(error);
  }

  #consume(bytes: Uint8Array): void {
    this.host.connection.consume(this.streamId, bytes.length);
  }
}

export function incompleteRequestError(): RpcError {
  return new RpcError(StatusCode.internal, "Cannot read the request: it ends within a message");
}

export function tooManyRequestMessagesError(path: string): RpcError {
  return new RpcError(StatusCode.unimplemented, `Cannot call ${path}: more than one request`);
}
