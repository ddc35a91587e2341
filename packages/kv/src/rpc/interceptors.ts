/**
 * Wraps all handlers. Each call passes the `hasleader` check, which also ends open streams when
 * there is no leader. Errors are mapped to gRPC statuses, and metrics are counted by method.
 * Handlers are wrapped once, when the services are created. Unary calls allocate nothing that
 * outlives the call.
 */
import { type Clock, Deferred, errorText, type Logger, type Tap } from "@sagong/base";
import {
  Outbox,
  type RpcError,
  type ServerCall,
  type ServiceImplementation,
  StatusCode,
} from "@sagong/rpc";
import { BackendError } from "../backend/backend-error.ts";
import type { Counter, Histogram, MetricsRegistry } from "@sagong/base";
import type { ClientActivity } from "./client-activity.ts";
import { StoreError } from "../errors/store-error.ts";
import { Lane } from "../fairness/client.ts";
import type { Clients } from "../fairness/clients.ts";
import { DamagedDatabaseError } from "../mvcc/damaged-database-error.ts";
import type { SlowRequestLog } from "./slow-request-log.ts";
import { toRpcError } from "./status-codes.ts";
import type { WatchBudget } from "./watch-budget.ts";

/** Leader state for the `hasleader` metadata, which etcd's `WithRequireLeader` sends. */
interface LeaderAvailability {
  hasLeader(): boolean;
  /** Calls `listener` each time the member has had no leader for three election timeouts. */
  onLeaderMissing(listener: () => void): () => void;
}

export interface InterceptorDependencies {
  readonly leader: LeaderAvailability;
  readonly metrics: MetricsRegistry;
  /** Whether to record a histogram of each method's durations (`--metrics=extensive`). */
  readonly timesRequests: boolean;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Notified of every call. Undefined if the callers are members. */
  readonly clientUse?: Pick<ClientActivity, "recordCall">;
  /** Undefined if the callers are members. */
  readonly slowCalls?: SlowRequestLog;
  /** Counts the bytes of watch events. Undefined if the callers are members. */
  readonly clients?: Pick<Clients, "ticketOf">;
  /** Limits the open streams. Undefined if the callers are members. */
  readonly budgetOf?: (call: ServerCall) => WatchBudget;
  /** Called when a request has found that the database is damaged or cannot be read. The member must stop. */
  readonly onUnreadable: (error: unknown) => void;
}

/** Prometheus' default buckets in seconds, as in go-grpc-prometheus. */
const HANDLING_BUCKETS = [0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10];
/** These methods wait for other clients, so a long call is not a slow one. */
const WAITING_METHODS: ReadonlySet<string> = new Set(["lock", "campaign"]);
/** Names of the status codes in Go's gRPC. */
const CODE_NAMES: ReadonlyMap<number, string> = new Map([
  ...Object.entries(StatusCode).map(
    ([name, code]) => [code, name.charAt(0).toUpperCase() + name.slice(1)] as const,
  ),
  [StatusCode.ok, "OK"],
  [StatusCode.cancelled, "Canceled"],
]);

export function intercept(
  service: ServiceImplementation,
  dependencies: InterceptorDependencies,
): ServiceImplementation {
  const handlers: Record<string, unknown> = {};
  for (const [name, method] of Object.entries(service.descriptor.methods)) {
    const handler = service.handlers[name];
    if (typeof handler !== "function") continue;
    const observer = new MethodObserver(method.path, method.kind, dependencies);
    switch (method.kind) {
      case "unary":
        // `implement` has checked the handler against the method's kind.
        handlers[name] = interceptUnary(handler as AnyUnary, observer, { ...dependencies, name });
        break;
      case "server-stream":
      case "duplex":
        // `implement` has checked the handler. Both kinds of streams return an async iterable.
        handlers[name] = interceptStream(handler as AnyStream, observer, { ...dependencies, name });
        break;
      case "client-stream":
        throw new Error(`Cannot serve ${method.path}: etcd has no client streams`);
    }
  }
  return { descriptor: service.descriptor, handlers };
}

type AnyUnary = (request: unknown, call: ServerCall) => unknown;
type AnyStream = (input: unknown, call: ServerCall) => AsyncIterable<unknown>;

function interceptUnary(
  handler: AnyUnary,
  method: MethodObserver,
  {
    leader,
    clock,
    clientUse,
    slowCalls,
    name,
  }: InterceptorDependencies & { readonly name: string },
): AnyUnary {
  const timed = slowCalls && !WAITING_METHODS.has(name) && { method, name, clock, slowCalls };
  return (request, call) => {
    const startedMs = clock.monotonicMs();
    const observer = timed ? new TimedCall(timed, request, call) : method;
    method.recordStart();
    clientUse?.recordCall(startedMs);
    try {
      // Reading metadata is expensive, and it matters only if there is no leader.
      if (!leader.hasLeader()) requireLeader(call);
      const answer = handler(request, call);
      if (answer instanceof Deferred) {
        answer.tap(observer, startedMs);
        return answer;
      }
      if (!(answer instanceof Promise)) {
        observer.recordSuccess(startedMs);
        return answer;
      }
      return answer.then(
        (response: unknown) => {
          observer.recordSuccess(startedMs);
          return response;
        },
        (error: unknown) => {
          throw observer.recordError(error, startedMs);
        },
      );
    } catch (error) {
      throw observer.recordError(error, startedMs);
    }
  };
}

function interceptStream(
  handler: AnyStream,
  observer: MethodObserver,
  {
    leader,
    clock,
    clientUse,
    clients,
    budgetOf,
    name,
  }: InterceptorDependencies & { readonly name: string },
): AnyStream {
  return (input, call) => {
    const startedMs = clock.monotonicMs();
    observer.recordStart();
    clientUse?.recordCall(startedMs);
    let release: (() => void) | undefined;
    try {
      if (!leader.hasLeader()) requireLeader(call);
      release = budgetOf?.(call).openStream(call, name === "leaseKeepAlive");
      const needsLeader = requiresLeader(call);
      const responses = handler(observer.countRequests(input), call);
      if (!(responses instanceof Outbox)) {
        const bounded = needsLeader ? endOnLeaderLoss(responses, leader) : responses;
        // A generator that is never read does not reach its end.
        if (release) call.signal.addEventListener("abort", release);
        return observeStream(bounded, observer, startedMs, release);
      }
      const forget = needsLeader
        ? leader.onLeaderMissing(() => responses.abandon(new StoreError("noLeader")))
        : undefined;
      const ticket = clients?.ticketOf(call, Lane.watch);
      responses.observe({
        sent: (count, bytes) => {
          observer.recordSent(count);
          if (bytes > 0) ticket?.countEvents(bytes);
        },
        ended: () => {
          forget?.();
          release?.();
          observer.recordSuccess(startedMs);
        },
        failed: (error) => {
          forget?.();
          release?.();
          return observer.recordError(error, startedMs);
        },
      });
      return responses;
    } catch (error) {
      release?.();
      throw observer.recordError(error, startedMs);
    }
  };
}

async function* observeStream(
  responses: AsyncIterable<unknown>,
  observer: MethodObserver,
  startedMs: number,
  onEnd: (() => void) | undefined,
): AsyncGenerator<unknown> {
  try {
    for await (const response of responses) {
      observer.recordSent(1);
      yield response;
    }
    observer.recordSuccess(startedMs);
  } catch (error) {
    throw observer.recordError(error, startedMs);
  } finally {
    onEnd?.();
  }
}

/**
 * Counts a message when the handler asks for the next one. Counting it on arrival would need another
 * promise for each message, which made keep-alives a seventh slower.
 */
function countEach(messages: AsyncIterable<unknown>, counter: Counter): AsyncIterable<unknown> {
  return {
    [Symbol.asyncIterator]: () => {
      const iterator = messages[Symbol.asyncIterator]();
      let isFirst = true;
      return {
        next: () => {
          if (!isFirst) counter.increment();
          isFirst = false;
          return iterator.next();
        },
        return: async () => (await iterator.return?.()) ?? { done: true, value: undefined },
      };
    },
  };
}

/** Rejects with "no leader" when the member has had no leader for too long. */
async function* endOnLeaderLoss(
  responses: AsyncIterable<unknown>,
  leader: LeaderAvailability,
): AsyncGenerator<unknown> {
  let forget = (): void => {};
  const missing = new Promise<never>((_, reject) => {
    forget = leader.onLeaderMissing(() => reject(new StoreError("noLeader")));
  });
  missing.catch(() => {}); // The stream may be between two responses, or may have ended.
  const iterator = responses[Symbol.asyncIterator]();
  let isOver = false;
  try {
    for (;;) {
      const step = await Promise.race([iterator.next(), missing]);
      isOver = step.done === true;
      if (isOver) return;
      yield step.value;
    }
  } finally {
    forget();
    // Not awaited, because the handler may be waiting for something that never happens.
    if (!isOver) iterator.return?.().catch(() => {}); // The client has already received the reason.
  }
}

/** Implements etcd's WithRequireLeader: an immediate error is better than a response that may never arrive. */
function requireLeader(call: ServerCall): void {
  if (requiresLeader(call)) throw new StoreError("noLeader");
}

function requiresLeader(call: ServerCall): boolean {
  return call.metadata["hasleader"] === "true";
}

interface TimedMethod {
  readonly method: MethodObserver;
  readonly name: string;
  readonly clock: Clock;
  readonly slowCalls: SlowRequestLog;
}

/** Passes the end of one call to its method's observer, and logs the call if it was slow. */
class TimedCall implements Tap {
  readonly #timed: TimedMethod;
  readonly #request: unknown;
  readonly #call: ServerCall;

  constructor(timed: TimedMethod, request: unknown, call: ServerCall) {
    this.#timed = timed;
    this.#request = request;
    this.#call = call;
  }

  recordSuccess(startedMs: number): void {
    this.#logIfSlow(startedMs);
    this.#timed.method.recordSuccess(startedMs);
  }

  recordError(error: unknown, startedMs: number): RpcError {
    this.#logIfSlow(startedMs);
    return this.#timed.method.recordError(error, startedMs);
  }

  #logIfSlow(startedMs: number): void {
    const { name, clock, slowCalls } = this.#timed;
    const tookMs = clock.monotonicMs() - startedMs;
    if (tookMs <= slowCalls.limitMs) return;
    slowCalls.write({ kind: name, request: this.#request, tookMs, remote: this.#call.peer });
  }
}

/** Counts the calls of one method, and maps their errors. */
class MethodObserver implements Tap {
  readonly #dependencies: InterceptorDependencies;
  readonly #labels: Readonly<Record<string, string>>;
  readonly #path: string;
  readonly #started: Counter;
  readonly #ok: Counter;
  readonly #received: Counter;
  readonly #sent: Counter;
  readonly #kind: string;
  readonly #seconds: Histogram | undefined;

  constructor(path: string, kind: string, dependencies: InterceptorDependencies) {
    const [, service = "", method = ""] = path.split("/");
    this.#path = path;
    this.#dependencies = dependencies;
    this.#labels = {
      grpc_service: service,
      grpc_method: method,
      grpc_type: kind === "duplex" ? "bidi_stream" : kind.replace("-", "_"),
    };
    this.#started = dependencies.metrics.counter(
      {
        name: "grpc_server_started_total",
        help: "Total number of RPCs started on the server.",
      },
      this.#labels,
    );
    const messages = (verb: string): Counter =>
      dependencies.metrics.counter(
        { name: `grpc_server_msg_${verb}_total`, help: `Messages that the server has ${verb}.` },
        this.#labels,
      );
    this.#kind = kind;
    this.#received = messages("received");
    this.#sent = messages("sent");
    this.#ok = this.#handledTotalCounter(StatusCode.ok);
    if (!dependencies.timesRequests) return;
    this.#seconds = dependencies.metrics.histogram(
      {
        name: "grpc_server_handling_seconds",
        help: "Histogram of response latency (seconds) of gRPC that had been application-level handled by the server.",
        buckets: HANDLING_BUCKETS,
      },
      this.#labels,
    );
  }

  recordStart(): void {
    this.#started.increment();
    if (this.#kind !== "duplex") this.#received.increment();
  }

  /** Returns the input of a call. A stream of requests is counted as the handler reads it. */
  countRequests(input: unknown): unknown {
    // The input of a duplex method is its stream of requests.
    return this.#kind === "duplex"
      ? countEach(input as AsyncIterable<unknown>, this.#received)
      : input;
  }

  recordSent(count: number): void {
    this.#sent.increment(count);
  }

  recordSuccess(startedMs: number): void {
    this.#ok.increment();
    if (this.#kind === "unary") this.#sent.increment();
    this.#observe(startedMs);
  }

  /** Counts `error` and returns the error for the client. */
  recordError(error: unknown, startedMs: number): RpcError {
    const status = toRpcError(error);
    this.#handledTotalCounter(status.code).increment();
    this.#observe(startedMs);
    // If a service itself returns Unknown, like etcd's locks, the status is intentional.
    if (status.code === StatusCode.unknown && status !== error) {
      const { logger } = this.#dependencies;
      logger.error("request failed unexpectedly", { method: this.#path, error: errorText(error) });
    }
    if (error instanceof DamagedDatabaseError || error instanceof BackendError) {
      this.#dependencies.onUnreadable(error);
    }
    return status;
  }

  #observe(startedMs: number): void {
    this.#seconds?.observe((this.#dependencies.clock.monotonicMs() - startedMs) / 1_000);
  }

  #handledTotalCounter(code: number): Counter {
    return this.#dependencies.metrics.counter(
      {
        name: "grpc_server_handled_total",
        help: "Total number of RPCs completed on the server, regardless of success or failure.",
      },
      { ...this.#labels, grpc_code: CODE_NAMES.get(code) ?? String(code) },
    );
  }
}
