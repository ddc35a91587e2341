/**
 * A call with a stream of requests, of responses, or of both. Responses are read from the handler
 * as fast as the client reads them, or arrive through an outbox. If too many requests are unread,
 * the stream's window stays closed.
 */
import type { ServerCall } from "../../handler.ts";
import { Outbox } from "../../outbox.ts";
import { RpcError, StatusCode } from "../../status.ts";
import { toRpcError } from "../../to-rpc-error.ts";
import { type CallHost, type CallRequest, OpenServerCall } from "./server-call.ts";
import { RequestQueue } from "./request-queue.ts";
import { ResponsePump } from "./response-pump.ts";
import { incompleteRequestError, tooManyRequestMessagesError } from "./unary-call.ts";

/** Maximum bytes of unread requests before the client must wait. */
const UNREAD_BYTES_MAX = 64 * 1024;

type AnyHandler = (requests: unknown, call: ServerCall) => unknown;

export class StreamCall extends OpenServerCall {
  /** Undefined if the method has a single request. */
  readonly #requests: RequestQueue<unknown> | undefined;
  /** Bytes that are returned to the client's window when the handler has caught up. */
  #heldBytes = 0;
  #hasStarted = false;
  #outbox: Outbox<unknown> | undefined;
  #pump: ResponsePump | undefined;

  constructor(host: CallHost, streamId: number, request: CallRequest) {
    super(host, streamId, request);
    const { kind, request: type } = request.method;
    if (kind !== "server-stream")
      this.#requests = new RequestQueue(type, () => this.#releaseWindow());
  }

  /** Starts the call. Must be called once, right after its creation. */
  start(): void {
    this.startDeadlineTimer();
    // A call with a single request starts when the request arrives.
    if (this.#requests === undefined) return;
    if (this.request.method.kind === "duplex") this.#runStreamingHandler(this.#requests);
    else this.#runUnaryHandler(this.#requests);
  }

  onData(bytes: Uint8Array): void {
    try {
      for (const message of this.read(bytes)) this.#receive(message);
    } catch (error) {
      return this.stop(toRpcError(error));
    }
    this.#heldBytes += bytes.length;
    this.#releaseWindow();
  }

  onEnd(): void {
    if (this.isOver) return;
    const isShort = this.isWithinMessage || (this.#requests === undefined && !this.#hasStarted);
    if (isShort) return this.stop(incompleteRequestError());
    this.#requests?.end();
  }

  onWritable(): void {
    this.#outbox?.resume();
    this.#pump?.resume();
  }

  onShutdown(): void {
    this.stop(new RpcError(StatusCode.unavailable, "the server is shutting down"));
  }

  protected onInterrupted(error: RpcError): void {
    this.#requests?.fail(error);
    this.#outbox?.close(error);
    this.#pump?.stop();
  }

  #receive(message: Uint8Array): void {
    if (this.#requests !== undefined) return this.#requests.push(message);
    if (this.#hasStarted) throw tooManyRequestMessagesError(this.request.method.path);
    this.#runStreamingHandler(this.request.method.request.decode(message));
  }

  /** Calls a handler with one response. Never throws. */
  #runUnaryHandler(requests: unknown): void {
    // The type follows from `method.kind`; see CallRequest.
    const answered = (async () => (this.request.handler as AnyHandler)(requests, this))();
    answered.then(
      (response) => {
        try {
          this.answer(response);
        } catch (error) {
          this.fail(error);
        }
      },
      (error: unknown) => this.fail(error),
    );
  }

  /** Calls a handler with a stream of responses. Never throws. */
  #runStreamingHandler(requests: unknown): void {
    this.#hasStarted = true;
    try {
      // The type follows from `method.kind`; see CallRequest.
      const responses = (this.request.handler as AnyHandler)(
        requests,
        this,
      ) as AsyncIterable<unknown>;
      if (responses instanceof Outbox) return this.#attach(responses);
      this.#pump = new ResponsePump(responses, {
        send: (response) => this.#sendOne(response),
        end: () => this.succeed(),
        fail: (error) => this.fail(error),
      });
      this.#pump.resume();
    } catch (error) {
      this.fail(error);
    }
  }

  /** Sends the responses of an outbox directly, without promises between it and the connection. */
  #attach(outbox: Outbox<unknown>): void {
    this.#outbox = outbox;
    outbox.attach({
      send: (messages) => {
        try {
          return this.sendMessages(messages);
        } catch (error) {
          // A message that cannot be encoded ends the call. The code that sent the message gets no
          // exception.
          this.stop(toRpcError(error));
          return true;
        }
      },
      end: () => this.succeed(),
      fail: (error) => this.fail(error),
    });
  }

  #sendOne(response: unknown): boolean {
    try {
      return this.sendMessage(response);
    } catch (error) {
      this.stop(toRpcError(error)); // The response cannot be encoded.
      return false;
    }
  }

  #releaseWindow(): void {
    const unreadBytes = this.#requests?.unreadBytes ?? 0;
    if (this.#heldBytes === 0 || unreadBytes > UNREAD_BYTES_MAX || this.isOver) return;
    this.host.connection.consume(this.streamId, this.#heldBytes);
    this.#heldBytes = 0;
    this.host.wake();
  }
}
