/** Adapts our handlers to grpc-js, with one function per kind of method. */
import type {
  sendUnaryData,
  ServerDuplexStream,
  ServerReadableStream,
  ServerUnaryCall,
  ServerWritableStream,
} from "@grpc/grpc-js";
import { isPromise } from "@sagong/base";
import type { PeerIdentity, ServerCall } from "../handler.ts";
import { Interruption } from "../interruption.ts";
import { subjectOf } from "../listener/peer-identity.ts";
import type { AnyMethod } from "../message/method.ts";
import { type Metadata, RpcError, StatusCode } from "../status.ts";
import { fromGrpcMetadata, toGrpcMetadata, toRpcError } from "./status-mapping.ts";

export interface HandlerContext {
  readonly method: AnyMethod;
  /** A function of the kind in `method.kind`. `implement()` has checked its type. */
  readonly handler: unknown;
  /** Aborted when the server closes. Streams then end. */
  readonly closing: AbortSignal;
}

type AnyCall =
  | ServerUnaryCall<Buffer, unknown>
  | ServerReadableStream<Buffer, unknown>
  | ServerWritableStream<Buffer, unknown>
  | ServerDuplexStream<Buffer, unknown>;

/** A call that creates its signal and metadata lazily, because most unary handlers need neither. */
class LazyServerCall implements ServerCall {
  readonly #call: AnyCall;
  #abort: AbortController | undefined;
  #metadata: Metadata | undefined;
  #identity: { readonly value: PeerIdentity | undefined } | undefined;

  constructor(call: AnyCall) {
    this.#call = call;
  }

  get signal(): AbortSignal {
    if (this.#abort) return this.#abort.signal;
    const abort = new AbortController();
    this.#abort = abort;
    const cancelled = (): void =>
      abort.abort(new RpcError(StatusCode.cancelled, "the client cancelled the call"));
    if (this.#call.cancelled) cancelled();
    // All kinds of calls emit this event, but TypeScript cannot call their union of signatures.
    (this.#call as NodeJS.EventEmitter).on("cancelled", cancelled);
    return abort.signal;
  }

  get metadata(): Metadata {
    this.#metadata ??= fromGrpcMetadata(this.#call.metadata);
    return this.#metadata;
  }

  get peer(): string {
    return this.#call.getPeer();
  }

  get peerIdentity(): PeerIdentity | undefined {
    this.#identity ??= { value: subjectOf(this.#call.getAuthContext().sslPeerCertificate) };
    return this.#identity.value;
  }
}

type UnaryCall = ServerUnaryCall<Buffer, unknown>;

export function adaptUnary(
  context: HandlerContext,
): (call: UnaryCall, callback: sendUnaryData<unknown>) => void {
  // The type follows from `method.kind`; see HandlerContext.
  const handler = context.handler as (request: unknown, call: ServerCall) => unknown;
  return (call: UnaryCall, callback: sendUnaryData<unknown>): void => {
    const fail = (error: unknown): void => {
      const { code, message, trailers } = toRpcError(error);
      callback({ code, details: message, metadata: toGrpcMetadata(trailers) });
    };
    try {
      const request = context.method.request.decode(call.request);
      const result = handler(request, new LazyServerCall(call));
      if (isPromise(result)) void result.then((response) => callback(null, response), fail);
      else callback(null, result);
    } catch (error) {
      fail(error);
    }
  };
}

export function adaptServerStream(
  context: HandlerContext,
): (call: ServerWritableStream<Buffer, unknown>) => void {
  // The type follows from `method.kind`; see HandlerContext.
  const handler = context.handler as (request: unknown, call: ServerCall) => AsyncIterable<unknown>;
  return (call): void => {
    const serverCall = new LazyServerCall(call);
    const start = (): AsyncIterable<unknown> =>
      handler(context.method.request.decode(call.request), serverCall);
    void respond(call, start, { serverCall, context });
  };
}

export function adaptClientStream(
  context: HandlerContext,
): (call: ServerReadableStream<Buffer, unknown>, callback: sendUnaryData<unknown>) => void {
  // The type follows from `method.kind`; see HandlerContext.
  const handler = context.handler as (
    requests: AsyncIterable<unknown>,
    call: ServerCall,
  ) => Promise<unknown>;
  return (call, callback): void => {
    const serverCall = new LazyServerCall(call);
    const ended = new Interruption();
    const stop = (): void => ended.interrupt(shutdownError());
    if (context.closing.aborted) stop();
    context.closing.addEventListener("abort", stop);
    const answered = (async () => handler(requestsOf(call, context), serverCall))();
    void ended
      .waitFor(answered)
      .then(
        (response) => callback(null, response),
        (error: unknown) => {
          const { code, message, trailers } = toRpcError(error);
          callback({ code, details: message, metadata: toGrpcMetadata(trailers) });
        },
      )
      .finally(() => context.closing.removeEventListener("abort", stop));
  };
}

export function adaptDuplex(
  context: HandlerContext,
): (call: ServerDuplexStream<Buffer, unknown>) => void {
  // The type follows from `method.kind`; see HandlerContext.
  const handler = context.handler as (
    requests: AsyncIterable<unknown>,
    call: ServerCall,
  ) => AsyncIterable<unknown>;
  return (call): void => {
    const serverCall = new LazyServerCall(call);
    const start = (): AsyncIterable<unknown> => handler(requestsOf(call, context), serverCall);
    void respond(call, start, { serverCall, context });
  };
}

/** Writes the handler's responses as fast as the client reads them. Never rejects. */
async function respond(
  call: ServerWritableStream<Buffer, unknown> | ServerDuplexStream<Buffer, unknown>,
  start: () => AsyncIterable<unknown>,
  { serverCall, context }: { serverCall: ServerCall; context: HandlerContext },
): Promise<void> {
  const { signal } = serverCall;
  const { closing } = context;
  const ended = new Interruption();
  const stop = (): void => ended.interrupt(shutdownError());
  if (signal.aborted || closing.aborted) stop();
  signal.addEventListener("abort", stop);
  closing.addEventListener("abort", stop);
  let iterator: AsyncIterator<unknown> | undefined;
  try {
    iterator = start()[Symbol.asyncIterator]();
    for (;;) {
      const next = await ended.waitFor(iterator.next());
      if (next.done) break;
      if (!call.write(next.value)) await ended.waitFor(waitForDrain(call));
    }
    call.end();
  } catch (error) {
    // Tell the handler to clean up. It may still be in an `await`, and finish later. A handler that
    // threw has already ended.
    void iterator?.return?.().catch(() => {});
    if (signal.aborted) return;
    const { code, message, trailers } = toRpcError(error);
    call.emit("error", { code, details: message, metadata: toGrpcMetadata(trailers) });
  } finally {
    signal.removeEventListener("abort", stop);
    closing.removeEventListener("abort", stop);
  }
}

function waitForDrain(call: {
  once(event: "drain", listener: () => void): unknown;
}): Promise<void> {
  return new Promise((resolve) => void call.once("drain", () => resolve()));
}

/** The requests of a stream. Ends when the client half-closes, and throws when the client disconnects. */
async function* requestsOf(
  call: ServerReadableStream<Buffer, unknown> | ServerDuplexStream<Buffer, unknown>,
  { method }: HandlerContext,
): AsyncGenerator<unknown> {
  try {
    // A plain iteration would destroy the stream at the client's half-close, including the
    // responses.
    for await (const bytes of call.iterator({ destroyOnReturn: false })) {
      yield method.request.decode(bytes);
    }
  } catch (error) {
    if (call.cancelled) throw new RpcError(StatusCode.cancelled, "the client cancelled the call");
    throw toRpcError(error);
  }
}

function shutdownError(): RpcError {
  return new RpcError(StatusCode.unavailable, "the server is shutting down");
}
