/**
 * A channel to services in the same process, without sockets or framing. Messages are still encoded
 * and decoded, so that the two sides never share objects.
 */
import { setMaxListeners } from "node:events";
import type { CallOptions, Channel, DuplexCall } from "../channel.ts";
import type {
  ClientStreamHandler,
  DuplexHandler,
  ServerCall,
  ServerStreamHandler,
  ServiceImplementation,
  UnaryHandler,
} from "../handler.ts";
import { Interruption } from "../interruption.ts";
import { type EncodedMessage, encodeMessage } from "../message/encoded-message.ts";
import type { MessageType } from "../message/message-type.ts";
import type { AnyMethod, MethodDescriptor } from "../message/method.ts";
import { channelClosedError, RpcError, StatusCode } from "../status.ts";
import type { Clock, Timer } from "@sagong/base";
import { toRpcError } from "../to-rpc-error.ts";
import { Pipe } from "./pipe.ts";

/** Maximum number of requests of a duplex call that wait for the handler. */
const PIPE_MESSAGES = 16;

/**
 * The original caller, when a service makes calls of its own. The service's calls then have that
 * caller's rights.
 */
export type CallerInfo = Pick<ServerCall, "metadata" | "peer" | "isInProcess" | "peerIdentity">;

export interface LocalChannel extends Channel {
  /**
   * Returns a channel to the same services that acts on behalf of `caller`. Calls without metadata
   * use the caller's metadata.
   */
  actingFor(caller: CallerInfo): Channel;
}

export function createMemoryChannel(
  services: readonly ServiceImplementation[],
  { clock }: { readonly clock: Clock },
): LocalChannel {
  return new MemoryChannel(servedMethods(services), { clock, caller: IN_PROCESS });
}

const IN_PROCESS: CallerInfo = { metadata: {}, peer: "memory", isInProcess: true };

interface ServedMethod<Handler> {
  readonly handler: Handler;
  /** The server's method, because a client may use other types for the same messages. */
  readonly method: AnyMethod;
}

type ServedMethods = ReadonlyMap<string, ServedMethod<unknown>>;

function servedMethods(services: readonly ServiceImplementation[]): ServedMethods {
  const found = new Map<string, ServedMethod<unknown>>();
  for (const { descriptor, handlers } of services) {
    for (const [name, method] of Object.entries(descriptor.methods)) {
      const handler = handlers[name];
      if (handler !== undefined) found.set(method.path, { handler, method });
    }
  }
  return found;
}

interface OpenCall {
  readonly call: ServerCall;
  /** Never resolves. Rejects if the call is cancelled or times out, or if the channel closes. */
  readonly cut: Promise<never>;
  abort(error: RpcError): void;
  done(): void;
}

class MemoryChannel implements LocalChannel {
  readonly #served: ServedMethods;
  readonly #caller: CallerInfo;
  readonly #open = new Set<OpenCall>();
  readonly #clock: Clock;
  #closed = false;

  constructor(
    served: ServedMethods,
    { clock, caller }: { readonly clock: Clock; readonly caller: CallerInfo },
  ) {
    this.#served = served;
    this.#clock = clock;
    this.#caller = caller;
  }

  actingFor(caller: CallerInfo): Channel {
    return new MemoryChannel(this.#served, { clock: this.#clock, caller });
  }

  async unary<Request, Response>(
    method: MethodDescriptor<Request, Response, "unary">,
    request: Request | EncodedMessage,
    options: CallOptions = {},
  ): Promise<Response> {
    const { handler, method: own } = this.#find<UnaryHandler<Request, Response>>(method);
    const open = this.#openCall(options);
    try {
      open.call.signal.throwIfAborted();
      const received = copy(method.request, request, own.request);
      const answer = (async () => handler(received, open.call))();
      return copy(own.response, await Promise.race([answer, open.cut]), method.response);
    } catch (error) {
      throw toRpcError(error);
    } finally {
      open.done();
    }
  }

  async *serverStream<Request, Response>(
    method: MethodDescriptor<Request, Response, "server-stream">,
    request: Request | EncodedMessage,
    options: CallOptions = {},
  ): AsyncGenerator<Response> {
    const { handler, method: own } = this.#find<ServerStreamHandler<Request, Response>>(method);
    const open = this.#openCall(options);
    try {
      open.call.signal.throwIfAborted();
      const responses = handler(copy(method.request, request, own.request), open.call);
      yield* this.#streamResponses(responses, open, { from: own.response, to: method.response });
    } catch (error) {
      throw toRpcError(error);
    } finally {
      open.abort(new RpcError(StatusCode.cancelled, "the client cancelled the call"));
      open.done();
    }
  }

  async clientStream<Request, Response>(
    method: MethodDescriptor<Request, Response, "client-stream">,
    requests: AsyncIterable<Request | EncodedMessage>,
    options: CallOptions = {},
  ): Promise<Response> {
    const { handler, method: own } = this.#find<ClientStreamHandler<Request, Response>>(method);
    const open = this.#openCall(options);
    try {
      open.call.signal.throwIfAborted();
      const answer = handler(copyMessages(method.request, requests, own.request), open.call);
      return copy(own.response, await Promise.race([answer, open.cut]), method.response);
    } catch (error) {
      const failure = toRpcError(error);
      // The error comes from the request stream, or from the handler, which has then already ended.
      open.abort(failure);
      throw failure;
    } finally {
      open.done();
    }
  }

  duplex<Request, Response>(
    method: MethodDescriptor<Request, Response, "duplex">,
    options: CallOptions = {},
  ): DuplexCall<Request, Response> {
    const open = this.#openCall(options);
    const pipe = new Pipe<Request>(PIPE_MESSAGES);
    // If the method is missing, the error is reported through the response stream.
    const own = this.#served.get(method.path)?.method ?? method;
    const { signal } = open.call;
    if (signal.aborted) pipe.fail(signal.reason);
    signal.addEventListener("abort", () => pipe.fail(signal.reason));
    return {
      send: (request) => pipe.push(copy(method.request, request, own.request)),
      end: () => pipe.end(),
      cancel: () => open.abort(new RpcError(StatusCode.cancelled, "the call was cancelled")),
      responses: this.#duplexResponses(method, pipe, open),
    };
  }

  async *#duplexResponses<Request, Response>(
    method: MethodDescriptor<Request, Response, "duplex">,
    requests: Pipe<Request>,
    open: OpenCall,
  ): AsyncGenerator<Response> {
    try {
      open.call.signal.throwIfAborted();
      const { handler, method: own } = this.#find<DuplexHandler<Request, Response>>(method);
      const over = (): void =>
        requests.fail(new RpcError(StatusCode.unavailable, "the call has ended"));
      const types = { from: own.response, to: method.response };
      yield* this.#streamResponses(handler(requests, open.call), open, { ...types, over });
    } catch (error) {
      throw toRpcError(error);
    } finally {
      open.done();
    }
  }

  close(): Promise<void> {
    this.#closed = true;
    for (const open of this.#open) {
      open.abort(channelClosedError());
    }
    return Promise.resolve();
  }

  async *#streamResponses<Response>(
    responses: AsyncIterable<Response | EncodedMessage>,
    open: OpenCall,
    {
      from,
      to,
      over,
    }: {
      readonly from: MessageType<Response>;
      readonly to: MessageType<Response>;
      readonly over?: () => void;
    },
  ): AsyncGenerator<Response> {
    const iterator = responses[Symbol.asyncIterator]();
    const { signal } = open.call;
    const cut = new Interruption();
    const interrupt = (): void => cut.interrupt(signal.reason);
    if (signal.aborted) interrupt();
    signal.addEventListener("abort", interrupt);
    try {
      for (;;) {
        const next = await cut.waitFor(iterator.next());
        if (next.done) return over?.();
        yield copy(from, next.value, to);
      }
    } finally {
      signal.removeEventListener("abort", interrupt);
      // Has no effect after a normal end. The handler cleans up; it may still be in an `await`, and
      // finish later.
      open.abort(new RpcError(StatusCode.cancelled, "the client cancelled the call"));
      void iterator.return?.().catch(() => {});
    }
  }

  #find<Handler>(method: AnyMethod): ServedMethod<Handler> {
    const served = this.#served.get(method.path);
    if (served === undefined) {
      throw new RpcError(
        StatusCode.unimplemented,
        `The server does not implement the method ${method.path}`,
      );
    }
    // implement() has checked the handler against a descriptor of the same method.
    return served as ServedMethod<Handler>;
  }

  #openCall(options: CallOptions): OpenCall {
    const controller = new AbortController();
    const { promise: cut, reject } = Promise.withResolvers<never>();
    cut.catch(() => {}); // Only callers that wait for this promise need its error.
    let timer: Timer | undefined;
    const abort = (error: RpcError): void => {
      if (controller.signal.aborted) return;
      controller.abort(error);
      reject(error);
    };
    const cancelled = (): void =>
      abort(
        new RpcError(StatusCode.cancelled, "the call was cancelled", {
          cause: options.signal?.reason,
        }),
      );
    const done = (): void => {
      timer?.cancel();
      options.signal?.removeEventListener("abort", cancelled);
      this.#open.delete(open);
    };
    const { metadata, peer, isInProcess = false, peerIdentity } = this.#caller;
    const call = {
      signal: controller.signal,
      metadata: { ...metadata, ...options.metadata },
      peer,
      isInProcess,
      peerIdentity,
    };
    const open: OpenCall = { call, cut, abort, done };
    this.#open.add(open);
    if (options.timeoutMs !== undefined) {
      timer = this.#clock.schedule(options.timeoutMs, () =>
        abort(new RpcError(StatusCode.deadlineExceeded, "Deadline exceeded")),
      );
    }
    if (this.#closed) abort(channelClosedError());
    if (options.signal?.aborted) cancelled();
    if (options.signal) {
      setMaxListeners(0, options.signal); // A signal may end any number of calls.
      options.signal.addEventListener("abort", cancelled, { once: true });
    }
    return open;
  }
}

function copy<T>(from: MessageType<T>, message: T | EncodedMessage, to: MessageType<T>): T {
  return to.decode(encodeMessage(from, message));
}

async function* copyMessages<T>(
  from: MessageType<T>,
  messages: AsyncIterable<T | EncodedMessage>,
  to: MessageType<T>,
): AsyncGenerator<T> {
  for await (const message of messages) yield copy(from, message, to);
}
