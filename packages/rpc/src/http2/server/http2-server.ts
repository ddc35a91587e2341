/**
 * Serves `ServiceImplementation`s with our own HTTP/2 engine, and HTTP/1.1 on the same port.
 * Options and behaviour are the same as those of the grpc-js adapter.
 */
import { realClock } from "@sagong/base/real";
import type { ServiceImplementation } from "../../handler.ts";
import { type HttpHandler, respondNotFound } from "../../http/http-exchange.ts";
import { adaptHttpHandler, adaptUpgrades } from "../../http/node-exchange.ts";
import { ConnectionListener, type Http2Socket } from "../../listener/connection-listener.ts";
import type {
  ListenAddress,
  ListenRequest,
  RpcServer,
  RpcServerOptions,
  UnauthenticatedLimits,
  Traffic,
} from "../../server.ts";
import { type ConnectionTimeouts, DEFAULT_TIMES } from "./connection-timeouts.ts";
import { type ConnectionLimits, DEFAULT_LIMITS, pingLimits } from "../connection/limits.ts";
import { DeadlineTimer } from "../deadline-timer.ts";
import { ReceiveBudget } from "./receive-budget.ts";
import type { MethodEntry } from "./request-meanings.ts";
import { ServerSocket } from "./server-socket.ts";

const DEFAULT_MAX_REQUEST_BYTES = 2 * 1024 * 1024;
const DEFAULT_GRACE_MS = 5_000;
/**
 * Memory limits for incomplete requests, per connection and per server. Each limit is the larger of
 * a fixed byte count and a multiple of the maximum request size.
 */
const CONNECTION_UNFINISHED_BYTES_MIN = 64 * 1024 * 1024;
const CONNECTION_UNFINISHED_REQUESTS = 2;
const SERVER_UNFINISHED_BYTES_MIN = 256 * 1024 * 1024;
const SERVER_UNFINISHED_REQUESTS = 8;

export function createHttp2Server(options: RpcServerOptions): RpcServer {
  return new Http2Server(options);
}

class Http2Server implements RpcServer {
  readonly #methods = new Map<string, MethodEntry>();
  readonly #http: HttpHandler | undefined;
  readonly #requestBytesMax: number;
  readonly #compresses: boolean;
  readonly #limits: ConnectionLimits;
  readonly #times: ConnectionTimeouts;
  readonly #budget: ReceiveBudget;
  readonly #strangers: (UnauthenticatedLimits & { readonly budget: ReceiveBudget }) | undefined;
  readonly #listener: ConnectionListener;
  readonly #connections = new Set<ServerSocket>();
  readonly #clock = realClock();
  readonly #deadlines = new DeadlineTimer(this.#clock);
  #isClosing = false;

  constructor(options: RpcServerOptions) {
    this.#http = options.http;
    this.#requestBytesMax = options.maxRequestBytes ?? DEFAULT_MAX_REQUEST_BYTES;
    this.#compresses = options.responseCompression === "gzip";
    const { keepalive } = options;
    this.#limits = limitsOf(options);
    const { silenceMs, answerMs } = keepalive ?? DEFAULT_TIMES;
    this.#times = { ...DEFAULT_TIMES, silenceMs, answerMs };
    this.#budget = new ReceiveBudget(
      Math.max(SERVER_UNFINISHED_BYTES_MIN, SERVER_UNFINISHED_REQUESTS * this.#requestBytesMax),
    );
    const { strangers } = options;
    this.#strangers = strangers && {
      ...strangers,
      budget: new ReceiveBudget(strangers.unfinishedBytesMax, this.#budget),
    };
    for (const service of options.services) this.#add(service);
    this.#listener = new ConnectionListener(
      {
        tls: options.tls,
        connectionsMax: options.connectionsMax,
        onFull: options.onFull,
        hasStrangers: strangers !== undefined,
        http1:
          options.http1 ??
          adaptHttpHandler(options.http ?? respondNotFound, { clock: this.#clock }),
        upgrade:
          options.http && options.upgrades
            ? adaptUpgrades(options.http, { clock: this.#clock })
            : undefined,
        ...(options.upgradeProtocols ? { upgradeProtocols: options.upgradeProtocols } : {}),
        http2: (connection) => this.#serve(connection),
      },
      { clock: this.#clock },
    );
  }

  listen(address: ListenRequest): Promise<ListenAddress> {
    return this.#listener.listen(address);
  }

  traffic(): Traffic {
    return this.#listener.traffic();
  }

  async close(graceMs: number = DEFAULT_GRACE_MS): Promise<void> {
    this.#isClosing = true;
    for (const connection of this.#connections) connection.shutdown();
    await this.#listener.close(graceMs);
    this.#deadlines.stop();
  }

  #serve({ socket, first, peerIdentity, admit }: Http2Socket): void {
    const strangers = this.#strangers;
    const usualBytes = Math.max(
      CONNECTION_UNFINISHED_BYTES_MIN,
      CONNECTION_UNFINISHED_REQUESTS * this.#requestBytesMax,
    );
    const budget = strangers
      ? new ReceiveBudget(strangers.unfinishedBytesMax, strangers.budget)
      : new ReceiveBudget(usualBytes, this.#budget);
    const connection = new ServerSocket(
      { socket, peerIdentity },
      {
        methods: this.#methods,
        http: this.#http,
        requestBytesMax: strangers?.requestBytesMax ?? this.#requestBytesMax,
        admit:
          strangers &&
          ((): number => {
            budget.moveTo(this.#budget, usualBytes);
            admit();
            return this.#requestBytesMax;
          }),
        compresses: this.#compresses,
        budget,
        limits: this.#limits,
        times: this.#times,
      },
      { clock: this.#clock, deadlines: this.#deadlines },
    );
    this.#connections.add(connection);
    socket.once("close", () => this.#connections.delete(connection));
    connection.start(first);
    if (this.#isClosing) connection.shutdown();
  }

  #add({ descriptor, handlers }: ServiceImplementation): void {
    for (const [name, method] of Object.entries(descriptor.methods)) {
      const handler = handlers[name];
      if (typeof handler === "function") this.#methods.set(method.path, { method, handler });
    }
  }
}

/**
 * Returns the default object itself unless other limits are requested. All connections then use
 * objects of the same shape, which is faster.
 */
function limitsOf({ streamsMax, keepalive }: RpcServerOptions): ConnectionLimits {
  const pauseMs = keepalive?.clientPauseMs ?? 0;
  const usual = DEFAULT_LIMITS.streamsMax;
  if (pauseMs === 0 && (streamsMax ?? usual) === usual) return DEFAULT_LIMITS;
  const pings = pauseMs > 0 ? pingLimits(pauseMs) : undefined;
  return { ...DEFAULT_LIMITS, streamsMax: streamsMax ?? usual, pings };
}
