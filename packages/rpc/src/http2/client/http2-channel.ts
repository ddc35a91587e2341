/**
 * Implements `Channel` with our own HTTP/2. All calls share one connection, which is opened by the
 * first call, and opened again if it is lost. Calls that start in the meantime wait for the current
 * attempt. If it fails, they end as unavailable. Calls between a failure and the next attempt fail
 * in the next turn of the event loop.
 *
 * If a server announces its end (GOAWAY), its connection keeps the existing calls, and a new
 * connection is opened for new calls. Calls wait if the server accepts no more concurrent streams.
 *
 * H1. A call is in one place: it waits here, or it is on a stream of one connection.
 * H2. `#socket` is the connection that new calls use or wait for. No other connection is being
 * opened.
 */
import type { SecureContext } from "node:tls";
import {
  backoffMs,
  type BackoffPolicy,
  type Clock,
  type Random,
  randomFraction,
  seededRandom,
} from "@sagong/base";
import { backgroundClock, randomSeed } from "@sagong/base/real";
import {
  type ChannelOptions,
  DEFAULT_PATIENCE,
  type Endpoint,
  parseEndpoint,
  type ChannelTimeouts,
  RECONNECT_MAX_MS,
  RECONNECT_MIN_MS,
} from "../../channel-options.ts";
import type { CallOptions, Channel, DuplexCall } from "../../channel.ts";
import type { EncodedMessage } from "../../message/encoded-message.ts";
import type { MethodDescriptor } from "../../message/method.ts";
import type { TlsMaterial } from "../../server.ts";
import { channelClosedError, NO_CONNECTION, RpcError, StatusCode } from "../../status.ts";
import { DeadlineTimer } from "../deadline-timer.ts";
import type { CallHost, ClientCall } from "./client-call.ts";
import { ClientSocket, type SocketOwner } from "./client-socket.ts";
import { connectSocket, secureContextOf } from "./connect-socket.ts";
import { ClientStreamCall, UnaryCall } from "./one-response-call.ts";
import { RequestFields } from "./request-fields.ts";
import { DuplexStreamCall, ServerStreamCall } from "./response-stream-call.ts";

const RECONNECT: BackoffPolicy = {
  firstMs: RECONNECT_MIN_MS,
  maxMs: RECONNECT_MAX_MS,
  factor: 1.6,
};
const JITTER = 0.2;

/** Maximum number of calls that wait for a connection or a stream. More end as resourceExhausted. */
const WAITING_CALLS_MAX = 10_000;
const NO_OPTIONS: CallOptions = {};

/**
 * Connects with the first call. Throws `TypeError` if the endpoint is not valid, and OpenSSL's
 * error if a certificate or key cannot be read.
 */
export function createHttp2Channel(
  options: ChannelOptions,
  { clock = backgroundClock(), random }: ChannelDependencies = {},
): Channel {
  return new Http2Channel(options, { clock, random });
}

export interface ChannelDependencies {
  /**
   * The clock's timers must not keep the process alive. The connection does that while calls are
   * open.
   */
  readonly clock?: Clock;
  readonly random?: Random;
}

class Http2Channel implements Channel, CallHost, SocketOwner {
  readonly deadlines: DeadlineTimer;
  readonly fields: RequestFields;
  readonly responseBytesMax: number;
  readonly #endpoint: Endpoint;
  readonly #tls: ChannelOptions["tls"];
  /** The certificates in `#secureContext`. */
  #tlsMaterial: TlsMaterial | undefined;
  #secureContext: SecureContext | undefined;
  readonly #clock: Clock;
  readonly #timeouts: ChannelTimeouts;
  /** Seeded at the first failure, because loading `crypto` delays a short command. */
  #random: Random | undefined;
  readonly #waiting = new Set<ClientCall>();
  /** Connections that accept no new calls. */
  readonly #draining = new Set<ClientSocket>();
  #socket: ClientSocket | undefined;
  #isClosed = false;
  /** Whether the waiting calls are about to fail. */
  #isFailing = false;
  #failures = 0;
  #lastFailure = "";
  #attemptMs = 0;
  #nextAttemptMs = Number.NEGATIVE_INFINITY;

  constructor(
    options: ChannelOptions,
    { clock, random }: { readonly clock: Clock; readonly random: Random | undefined },
  ) {
    this.#endpoint = parseEndpoint(options.endpoint);
    this.#tls = options.tls;
    if (this.#endpoint.isTls) this.#renewSecureContext();
    this.#clock = clock;
    this.#timeouts = options.patience ?? DEFAULT_PATIENCE;
    this.#random = random;
    this.deadlines = new DeadlineTimer(clock);
    this.responseBytesMax = options.maxResponseBytes ?? Number.POSITIVE_INFINITY;
    const { isTls, authority } = this.#endpoint;
    this.fields = new RequestFields({ scheme: isTls ? "https" : "http", authority });
  }

  unary<Request, Response>(
    method: MethodDescriptor<Request, Response, "unary">,
    request: Request | EncodedMessage,
    options: CallOptions = NO_OPTIONS,
  ): Promise<Response> {
    return new Promise<unknown>((resolve, reject) => {
      new UnaryCall(this, method, options, { resolve, reject }).call(request);
    }) as Promise<Response>; // The method's own type has decoded it.
  }

  serverStream<Request, Response>(
    method: MethodDescriptor<Request, Response, "server-stream">,
    request: Request | EncodedMessage,
    options: CallOptions = NO_OPTIONS,
  ): AsyncIterable<Response> {
    // The method's own type decodes the responses.
    return new ServerStreamCall(this, method, { ...options, request }) as AsyncIterable<Response>;
  }

  clientStream<Request, Response>(
    method: MethodDescriptor<Request, Response, "client-stream">,
    requests: AsyncIterable<Request | EncodedMessage>,
    options: CallOptions = NO_OPTIONS,
  ): Promise<Response> {
    return new Promise<unknown>((resolve, reject) => {
      new ClientStreamCall(this, method, options, { resolve, reject }).call(requests);
    }) as Promise<Response>; // The method's own type has decoded it.
  }

  duplex<Request, Response>(
    method: MethodDescriptor<Request, Response, "duplex">,
    options: CallOptions = NO_OPTIONS,
  ): DuplexCall<Request, Response> {
    const call = new DuplexStreamCall(this, method, options);
    call.begin();
    // The method's own types encode and decode the messages.
    return call as DuplexCall<Request, Response>;
  }

  async close(): Promise<void> {
    this.#isClosed = true;
    const error = channelClosedError();
    for (const call of this.#waiting) call.finish(error);
    const sockets = [...this.#draining, ...(this.#socket ? [this.#socket] : [])];
    await Promise.all(sockets.map((socket) => socket.close(error)));
    this.deadlines.stop();
  }

  // Methods for the channel's calls

  monotonicMs(): number {
    return this.#clock.monotonicMs();
  }

  submit(call: ClientCall): void {
    if (this.#isClosed) return call.finish(channelClosedError());
    if (this.#socket?.canOpen && this.#waiting.size === 0) {
      return call.start(this.#socket, { hasWaited: false });
    }
    if (this.#waiting.size >= WAITING_CALLS_MAX) return call.finish(tooManyCallsError());
    this.#waiting.add(call);
    if (this.#socket !== undefined) return;
    if (this.#clock.monotonicMs() < this.#nextAttemptMs) this.#failSoon();
    else this.#connect();
  }

  forget(call: ClientCall): void {
    this.#waiting.delete(call);
  }

  // Events from the channel's connections

  onOpenable(socket: ClientSocket): void {
    for (const call of this.#waiting) {
      if (!socket.canOpen) return;
      this.#waiting.delete(call);
      call.start(socket, { hasWaited: true });
    }
  }

  onDraining(socket: ClientSocket): void {
    if (this.#socket !== socket) return;
    this.#draining.add(socket);
    this.#replaceConnection(socket, "the server accepts no calls");
  }

  onClosed(socket: ClientSocket): void {
    this.#draining.delete(socket);
    if (this.#socket === socket) this.#replaceConnection(socket, socket.closeReason);
  }

  /** Replaces the connection for new calls. A connection that was never used counts as a failed attempt. */
  #replaceConnection(socket: ClientSocket, reason: string): void {
    this.#socket = undefined;
    if (socket.wasUsed) {
      this.#failures = 0;
      if (this.#waiting.size > 0 && !this.#isClosed) this.#connect();
      return;
    }
    this.#failures++;
    this.#lastFailure = reason;
    this.#random ??= seededRandom(randomSeed());
    this.#nextAttemptMs = this.#attemptMs + reconnectDelayMs(this.#failures, this.#random);
    this.#failWaiting();
  }

  /**
   * Fails the waiting calls in a later turn. Otherwise a caller that retries without a pause would
   * block the process.
   */
  #failSoon(): void {
    if (this.#isFailing) return;
    this.#isFailing = true;
    setImmediate(() => {
      this.#isFailing = false;
      if (this.#socket === undefined) this.#failWaiting();
    });
  }

  #failWaiting(): void {
    for (const call of this.#waiting) call.finish(this.#noConnectionError());
  }

  #connect(): void {
    this.#attemptMs = this.#clock.monotonicMs();
    const events = {
      connected: (): void => socket.onConnected(),
      refused: (reason: string): void => socket.refuse(reason),
    };
    if (this.#endpoint.isTls) this.#renewSecureContext();
    const security = { secureContext: this.#secureContext, tls: this.#tls };
    const tcp = connectSocket(this.#endpoint, security, events);
    const socket: ClientSocket = new ClientSocket(tcp, {
      owner: this,
      clock: this.#clock,
      patience: this.#timeouts,
    });
    this.#socket = socket;
  }

  #renewSecureContext(): void {
    const material = this.#tls?.current?.();
    if (this.#secureContext && material === this.#tlsMaterial) return;
    this.#tlsMaterial = material;
    const ca = material?.ca ?? this.#tls?.ca;
    this.#secureContext = secureContextOf({ ...this.#tls, ...material, ca });
  }

  /**
   * Uses the same message as grpc-js. Callers that retry writes rely on this message to know that a
   * call was never sent.
   */
  #noConnectionError(): RpcError {
    const text = `${NO_CONNECTION}. Last error: ${this.#lastFailure}`;
    return new RpcError(StatusCode.unavailable, text);
  }
}

function tooManyCallsError(): RpcError {
  const text = `Cannot start a call: ${WAITING_CALLS_MAX} calls already wait for the connection`;
  return new RpcError(StatusCode.resourceExhausted, text);
}

/**
 * The delay before a connection is retried (gRPC, "Connection Backoff Protocol"), measured from the
 * start of the attempt. Its random part keeps clients from reconnecting all at once.
 */
function reconnectDelayMs(failures: number, random: Random): number {
  return backoffMs(RECONNECT, failures) * (1 - JITTER + 2 * JITTER * randomFraction(random));
}
