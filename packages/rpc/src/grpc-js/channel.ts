/**
 * Implements `Channel` with a @grpc/grpc-js client. If there are several endpoints, the first one
 * that answers is used until it fails (pick first), as grpc-js does for the addresses of one name.
 */
import { setMaxListeners } from "node:events";
import type { PeerCertificate } from "node:tls";
import type {
  CallOptions as GrpcCallOptions,
  ChannelCredentials,
  Client,
  ClientDuplexStream,
} from "@grpc/grpc-js";
import type { Clock } from "@sagong/base";
import { backgroundClock } from "@sagong/base/real";
import type { CallOptions, Channel, DuplexCall } from "../channel.ts";
import {
  type ChannelOptions,
  type Endpoint,
  DEFAULT_PATIENCE,
  parseEndpoint,
  RECONNECT_MAX_MS,
  RECONNECT_MIN_MS,
} from "../channel-options.ts";
import { verifyServerIdentity, secureContextOf } from "../http2/client/connect-socket.ts";
import { Interruption } from "../interruption.ts";
import { type EncodedMessage, encodeMessage } from "../message/encoded-message.ts";
import type { MessageType } from "../message/message-type.ts";
import type { MethodDescriptor } from "../message/method.ts";
import { refusedCall } from "../refused-call.ts";
import { channelClosedError, RpcError, StatusCode } from "../status.ts";
import { ConnectingClient } from "./connecting-client.ts";
import { grpcJs } from "./library.ts";
import { toGrpcMetadata, toRpcError } from "./status-mapping.ts";

/** Throws `TypeError` if the endpoint is not valid. */
export function createGrpcJsChannel(
  options: ChannelOptions,
  { clock = backgroundClock() }: { readonly clock?: Clock } = {},
): Channel {
  const endpoint = parseEndpoint(options.endpoint);
  const { authority, ipVersion, serverName, path } = endpoint;
  const { connectMs, silenceMs, answerMs } = options.patience ?? DEFAULT_PATIENCE;
  const named = ipVersion === 0 ? `dns:${authority}` : `ipv${ipVersion}:${authority}`;
  const target = path === undefined ? named : `unix:${path}`;
  const clientOptions = {
    "grpc.max_receive_message_length": options.maxResponseBytes ?? -1,
    "grpc.max_send_message_length": -1,
    "grpc.initial_reconnect_backoff_ms": RECONNECT_MIN_MS,
    "grpc.min_reconnect_backoff_ms": RECONNECT_MIN_MS,
    "grpc.max_reconnect_backoff_ms": RECONNECT_MAX_MS,
    "grpc.keepalive_time_ms": silenceMs,
    "grpc.keepalive_timeout_ms": answerMs,
    "grpc.keepalive_permit_without_calls": 0,
    "grpc.enable_retries": 0,
    "grpc.enable_channelz": 0,
    "grpc.service_config_disable_resolution": 1,
    // Do not share connections: a closed channel must not leave one open.
    "grpc.use_local_subchannel_pool": 1,
    ...(ipVersion === 0 ? {} : { "grpc.ssl_target_name_override": serverName }),
  };
  const createClient = (): Client =>
    new (grpcJs().Client)(target, credentialsOf(endpoint, options), clientOptions);
  return new GrpcJsChannel(createClient, { clock, connectMs });
}

function credentialsOf({ isTls, host }: Endpoint, { tls }: ChannelOptions): ChannelCredentials {
  const { credentials } = grpcJs();
  if (!isTls) return credentials.createInsecure();
  const buffer = (text: string | undefined): Buffer | null =>
    text === undefined ? null : Buffer.from(text);
  const material = tls?.current?.();
  const { key, cert } = material ?? tls ?? {};
  const verification = {
    checkServerIdentity: (_name: string, certificate: PeerCertificate) =>
      verifyServerIdentity(host, certificate, tls),
    rejectUnauthorized: tls?.skipsVerification !== true,
  };
  const ca = material?.ca ?? tls?.ca;
  if (!tls?.protocol && ca === undefined) {
    return credentials.createSsl(null, buffer(key), buffer(cert), verification);
  }
  const context = secureContextOf({ ca, cert, key, protocol: tls?.protocol });
  return credentials.createFromSecureContext(context, verification);
}

/** An open call that can be cancelled when its channel closes. */
interface Cancellable {
  cancel(): void;
}

class GrpcJsChannel implements Channel {
  readonly #clients: ConnectingClient;
  readonly #connectMs: number;
  /** Open calls. grpc-js does not end them when their client is closed. */
  readonly #open = new Set<Cancellable>();
  /** Calls that were ended because their client could not connect. */
  readonly #unconnected = new WeakSet<Cancellable>();
  #isClosed = false;

  constructor(
    createClient: () => Client,
    { clock, connectMs }: { readonly clock: Clock; readonly connectMs: number },
  ) {
    this.#connectMs = connectMs;
    this.#clients = new ConnectingClient(createClient, {
      clock,
      connectMs,
      onGivenUp: () => this.#cancelUnconnectedCalls(),
    });
  }

  unary<Request, Response>(
    method: MethodDescriptor<Request, Response, "unary">,
    request: Request | EncodedMessage,
    options: CallOptions = {},
  ): Promise<Response> {
    return new Promise((resolve, reject) => {
      const refusal = this.#startError(options);
      if (refusal) return reject(refusal);
      const call = this.#client.makeUnaryRequest(
        ...argumentsFor(method),
        request,
        toGrpcMetadata(options.metadata),
        grpcOptions(options),
        (error, response) => {
          done();
          if (error) reject(this.#toCallError(error, call, options));
          else if (response === undefined) reject(new RpcError(StatusCode.internal, "no response"));
          else resolve(response);
        },
      );
      const done = this.#track(call, options);
    });
  }

  async *serverStream<Request, Response>(
    method: MethodDescriptor<Request, Response, "server-stream">,
    request: Request | EncodedMessage,
    options: CallOptions = {},
  ): AsyncGenerator<Response> {
    const refusal = this.#startError(options);
    if (refusal) throw refusal;
    const call = this.#client.makeServerStreamRequest(
      ...argumentsFor(method),
      request,
      toGrpcMetadata(options.metadata),
      grpcOptions(options),
    );
    const done = this.#track(call, options);
    try {
      for await (const response of call) yield response;
    } catch (error) {
      throw this.#toCallError(error, call, options);
    } finally {
      done();
      call.cancel();
    }
  }

  async clientStream<Request, Response>(
    method: MethodDescriptor<Request, Response, "client-stream">,
    requests: AsyncIterable<Request | EncodedMessage>,
    options: CallOptions = {},
  ): Promise<Response> {
    const refusal = this.#startError(options);
    if (refusal) throw refusal;
    const over = new Interruption();
    const { promise: result, ...settle } = Promise.withResolvers<Response>();
    const call = this.#client.makeClientStreamRequest(
      ...argumentsFor(method),
      toGrpcMetadata(options.metadata),
      grpcOptions(options),
      (error, response) => {
        over.interrupt(undefined);
        if (error) settle.reject(error);
        else if (response !== undefined) settle.resolve(response);
      },
    );
    const done = this.#track(call, options);
    const iterator = requests[Symbol.asyncIterator]();
    const send = async (): Promise<void> => {
      for (;;) {
        const next = await over.waitFor(iterator.next());
        if (next.done) return void call.end();
        await write(call, next.value);
      }
    };
    send().catch((error: unknown) => {
      settle.reject(error); // Has no effect if the call is already over and interrupted this loop.
      void iterator.return?.().catch(() => {}); // Errors from the iterator no longer matter.
    });
    try {
      return await result;
    } catch (error) {
      throw this.#toCallError(error, call, options);
    } finally {
      done();
      call.cancel();
    }
  }

  duplex<Request, Response>(
    method: MethodDescriptor<Request, Response, "duplex">,
    options: CallOptions = {},
  ): DuplexCall<Request, Response> {
    const refusal = this.#startError(options);
    if (refusal) return refusedCall(refusal);
    const call = this.#client.makeBidiStreamRequest(
      ...argumentsFor(method),
      toGrpcMetadata(options.metadata),
      grpcOptions(options),
    );
    const done = this.#track(call, options);
    return new GrpcJsDuplexCall(call, {
      done,
      refusal: () => this.#startError(options),
      failure: (error) => this.#toCallError(error, call, options),
    });
  }

  close(): Promise<void> {
    this.#isClosed = true;
    for (const call of this.#open) call.cancel();
    this.#clients.close();
    return Promise.resolve();
  }

  /** The client for a new call. */
  get #client(): Client {
    return this.#clients.getClient();
  }

  #cancelUnconnectedCalls(): void {
    for (const call of this.#open) {
      this.#unconnected.add(call);
      call.cancel();
    }
  }

  /** The reason why a call cannot be started. */
  #startError({ signal }: CallOptions): RpcError | undefined {
    if (this.#isClosed) return channelClosedError();
    return signal?.aborted ? cancelledError(signal) : undefined;
  }

  /**
   * Cancels the call when its signal aborts or its channel closes. Returns a function that must be
   * called when the call is over.
   */
  #track(call: Cancellable, { signal }: CallOptions): () => void {
    const cancel = (): void => call.cancel();
    this.#open.add(call);
    if (signal) {
      setMaxListeners(0, signal); // A signal may end any number of calls.
      signal.addEventListener("abort", cancel, { once: true });
    }
    return () => {
      this.#open.delete(call);
      signal?.removeEventListener("abort", cancel);
    };
  }

  #toCallError(error: unknown, call: Cancellable, { signal }: CallOptions): RpcError {
    if (this.#isClosed) return channelClosedError();
    if (this.#unconnected.has(call)) {
      const text = `Connecting failed: no answer within ${this.#connectMs} ms`;
      return new RpcError(StatusCode.unavailable, text);
    }
    return signal?.aborted ? cancelledError(signal) : toRpcError(error);
  }
}

interface DuplexCallbacks {
  readonly done: () => void;
  readonly refusal: () => RpcError | undefined;
  readonly failure: (error: unknown) => RpcError;
}

class GrpcJsDuplexCall<Request, Response> implements DuplexCall<Request, Response> {
  readonly #call: ClientDuplexStream<Request | EncodedMessage, Response>;
  readonly responses: AsyncIterable<Response>;
  readonly #refusal: DuplexCallbacks["refusal"];
  #ended = false;

  constructor(
    call: ClientDuplexStream<Request | EncodedMessage, Response>,
    { done, refusal, failure }: DuplexCallbacks,
  ) {
    this.#call = call;
    this.#refusal = refusal;
    // The reader gets errors by iterating. This listener prevents unhandled errors before the
    // iteration starts.
    call.on("error", () => {
      this.#ended = true;
      done();
    });
    call.on("end", () => {
      this.#ended = true;
      done();
    });
    this.responses = responsesOf(call, failure);
  }

  send(request: Request | EncodedMessage): Promise<void> {
    const refusal = this.#refusal();
    if (refusal) return Promise.reject(refusal);
    if (this.#ended) {
      return Promise.reject(new RpcError(StatusCode.unavailable, "the call has ended"));
    }
    return write(this.#call, request);
  }

  end(): void {
    this.#call.end();
  }

  cancel(): void {
    this.#call.cancel();
  }
}

async function* responsesOf<Response>(
  call: AsyncIterable<Response>,
  failure: DuplexCallbacks["failure"],
): AsyncGenerator<Response> {
  try {
    for await (const response of call) yield response;
  } catch (error) {
    throw failure(error);
  }
}

type WritableEvent = "drain" | "close" | "error";

/** Resolves when flow control accepts more data, or the call has ended. */
function write<Request>(
  call: {
    write(request: Request): boolean;
    on(event: WritableEvent, listener: () => void): unknown;
    removeListener(event: WritableEvent, listener: () => void): unknown;
  },
  request: Request,
): Promise<void> {
  if (call.write(request)) return Promise.resolve();
  return new Promise((resolve) => {
    const events: readonly WritableEvent[] = ["drain", "close", "error"];
    const done = (): void => {
      for (const event of events) call.removeListener(event, done);
      resolve();
    };
    for (const event of events) call.on(event, done);
  });
}

/** The first arguments of every grpc-js call method. */
function argumentsFor<Request, Response>({
  path,
  request,
  response,
}: Pick<MethodDescriptor<Request, Response>, "path" | "request" | "response">): [
  path: string,
  serialize: (message: Request | EncodedMessage) => Buffer,
  deserialize: (bytes: Buffer) => Response,
] {
  return [path, encoder(request), response.decode];
}

function encoder<T>(type: MessageType<T>): (message: T | EncodedMessage) => Buffer {
  return (message) => {
    const bytes = encodeMessage(type, message);
    return Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength);
  };
}

function grpcOptions({ timeoutMs }: CallOptions): GrpcCallOptions {
  // grpc-js expects the deadline as a wall-clock time.
  return timeoutMs === undefined ? {} : { deadline: new Date(performanceNow() + timeoutMs) };
}

function performanceNow(): number {
  return performance.timeOrigin + performance.now();
}

function cancelledError(signal: AbortSignal): RpcError {
  return new RpcError(StatusCode.cancelled, "the call was cancelled", { cause: signal.reason });
}
