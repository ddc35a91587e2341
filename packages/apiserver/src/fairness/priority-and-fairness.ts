/**
 * API priority and fairness decides which requests run immediately, wait, or are refused. This
 * keeps one client's load from blocking other clients. Flow schemas assign requests to priority
 * levels, and each level has a number of seats.
 */
import { ApiError, type User } from "@sagong/api";
import type { FlowSchema, PriorityLevelConfiguration } from "@sagong/api/gen/flowcontrol-v1";
import type { Clock, MetricsRegistry } from "@sagong/base";
import { DEFAULT_LEVELS, DEFAULT_SCHEMAS, MANDATORY } from "./default-configuration.ts";
import { FairnessMetrics } from "./fairness-metrics.ts";
import {
  canMatchUser,
  distinguisherOf,
  type FlowRequest,
  sortByPrecedence,
  schemaMatchesRequest,
} from "./flow-rules.ts";
import { PriorityLevel, type Refusal, type QueuedRequest } from "./priority-level.ts";

export interface PriorityAndFairnessDependencies {
  readonly clock: Clock;
  readonly metrics: MetricsRegistry;
  /** The stored objects. Each function must return the same array until an object changes. */
  readonly schemas: () => readonly FlowSchema[];
  readonly levels: () => readonly PriorityLevelConfiguration[];
}

/** The flow schema and priority level of a request. */
export interface Flow {
  readonly schema: FlowSchema;
  readonly level: PriorityLevel;
}

export interface SeatRequest {
  readonly request: FlowRequest;
  readonly seats: number;
  /** Only called if the request must wait. */
  readonly signal: () => AbortSignal;
}

/** Maximum waiting time: a quarter of kube-apiserver's request timeout. */
const WAIT_LIMIT_MS = 15_000;

export class PriorityAndFairness {
  readonly #dependencies: PriorityAndFairnessDependencies;
  readonly #metrics: FairnessMetrics;
  readonly #seats: number;
  readonly #levels = new Map<string, PriorityLevel>();
  #schemas: readonly Flow[] = [];
  /**
   * Caches the candidate flows per user. All requests on a connection share one user object, and
   * most schemas apply only to other users.
   */
  #flowsOf = new WeakMap<User, readonly Flow[]>();
  #known: { readonly schemas: unknown; readonly levels: unknown } | undefined;

  /** `seats` is the total number for all levels. */
  constructor(seats: number, dependencies: PriorityAndFairnessDependencies) {
    this.#seats = seats;
    this.#dependencies = dependencies;
    this.#metrics = new FairnessMetrics(dependencies.metrics);
  }

  /** Priority levels sorted by name. */
  get levels(): readonly PriorityLevel[] {
    this.#reloadConfiguration();
    return [...this.#levels.values()].toSorted((a, b) => (a.name < b.name ? -1 : 1));
  }

  flowOf(request: FlowRequest): Flow {
    this.#reloadConfiguration();
    const { user } = request;
    let flows = this.#flowsOf.get(user);
    if (!flows) {
      flows = this.#schemas.filter(({ schema }) => canMatchUser(schema, user));
      this.#flowsOf.set(user, flows);
    }
    const flow = flows.find(({ schema }) => schemaMatchesRequest(schema, request));
    if (flow) return flow;
    // This happens only for a user without any group, because the last schema matches all other
    // users.
    throw new ApiError("TooManyRequests", "no flow schema is about the request");
  }

  /**
   * Acquires seats for a request and returns a release function, which must be called once. Returns
   * a promise only if the request has to wait. Throws or rejects with `ApiError` TooManyRequests.
   */
  enter(flow: Flow, request: SeatRequest): (() => void) | Promise<() => void> {
    const { level } = flow;
    // A request takes at most as many seats as its level has. Otherwise it would wait forever.
    const seats = Math.max(
      1,
      Math.min(request.seats, level.isExempt ? Infinity : level.nominalSeats),
    );
    if (level.waiting === 0 && this.#hasFreeSeats(level, seats))
      return this.#occupySeats(flow, seats);
    return this.#wait(flow, { ...request, seats });
  }

  async #wait(flow: Flow, { request, seats, signal: signalOf }: SeatRequest): Promise<() => void> {
    const { clock } = this.#dependencies;
    const { level, schema } = flow;
    const signal = signalOf();
    const arrivedMs = clock.monotonicMs();
    return new Promise((resolve, reject) => {
      const waiting: QueuedRequest = {
        flowSchema: schema.metadata.name ?? "",
        distinguisher: distinguisherOf(schema, request),
        seats,
        arrivedMs: clock.wallMs(),
        go: () => {
          end();
          this.#metrics.recordWait(flow, (clock.monotonicMs() - arrivedMs) / 1_000);
          resolve(this.#occupySeats(flow, seats));
        },
      };
      const giveUp = (reason: "cancelled" | "time-out"): void => {
        if (!level.removeRequest(waiting)) return;
        end();
        if (reason === "time-out") level.timedOut++;
        else level.cancelled++;
        reject(this.#reject(flow, reason));
        this.#dispatch(level); // This request may have blocked a smaller one.
      };
      const left = (): void => giveUp("cancelled");
      const refusal = level.enqueue(waiting);
      if (refusal) {
        level.rejected++;
        reject(this.#reject(flow, refusal));
        return;
      }
      const timer = clock.schedule(WAIT_LIMIT_MS, () => giveUp("time-out"));
      signal.addEventListener("abort", left);
      const end = (): void => {
        timer.cancel();
        signal.removeEventListener("abort", left);
      };
      if (signal.aborted) left();
    });
  }

  #reject(flow: Flow, reason: Refusal | "cancelled" | "time-out"): ApiError {
    this.#metrics.recordRejection(flow, reason);
    const message = "Too many requests, please try again later.";
    return new ApiError("TooManyRequests", message, { retryAfterSeconds: 1 });
  }

  #occupySeats(flow: Flow, seats: number): () => void {
    const { level } = flow;
    level.seatsInUse += seats;
    level.executing++;
    level.dispatched++;
    this.#metrics.recordDispatch(flow);
    let isInside = true;
    return () => {
      if (!isInside) return;
      isInside = false;
      level.seatsInUse -= seats;
      level.executing--;
      this.#dispatch(level);
      // Other levels may borrow the free seats.
      for (const other of this.#levels.values()) if (other !== level) this.#dispatch(other);
    };
  }

  #dispatch(level: PriorityLevel): void {
    while (level.waiting > 0) {
      const next = level.peek();
      if (!next || !this.#hasFreeSeats(level, next.seats)) return;
      level.dequeue()?.go();
    }
  }

  #hasFreeSeats(level: PriorityLevel, seats: number): boolean {
    const after = level.seatsInUse + seats;
    if (level.isExempt || after <= level.nominalSeats) return true;
    if (after - level.nominalSeats > level.borrowingLimit) return false;
    let free = -seats - Math.min(0, level.seatsInUse - level.nominalSeats);
    for (const other of this.#levels.values())
      free += (other === level ? 0 : other.unusedLendable) - other.borrowed;
    return free >= 0;
  }

  /** Loads the stored configuration. Missing mandatory objects are replaced by their defaults. */
  #reloadConfiguration(): void {
    const [schemas, levels] = [this.#dependencies.schemas(), this.#dependencies.levels()];
    if (this.#known?.schemas === schemas && this.#known.levels === levels) return;
    this.#known = { schemas, levels };
    const all = new Map(
      withMandatoryObjects(levels, DEFAULT_LEVELS).map((one) => [nameOf(one), one]),
    );
    for (const [name, configuration] of all) {
      const level = this.#levels.get(name);
      if (level) level.configuration = configuration;
      else this.#levels.set(name, new PriorityLevel(configuration));
    }
    for (const [name, level] of this.#levels) {
      if (all.has(name)) continue;
      // Requests that wait in a removed level are started.
      for (let next = level.dequeue(); next; next = level.dequeue()) next.go();
      this.#levels.delete(name);
    }
    const shares = [...this.#levels.values()].reduce((sum, level) => sum + level.shares, 0);
    for (const level of this.#levels.values()) {
      level.nominalSeats =
        level.shares === 0 ? 0 : Math.ceil((this.#seats * level.shares) / shares);
      this.#metrics.registerLevelGauges(level);
    }
    this.#flowsOf = new WeakMap();
    this.#schemas = sortByPrecedence(withMandatoryObjects(schemas, DEFAULT_SCHEMAS)).flatMap(
      (schema) => {
        const level = this.#levels.get(schema.spec?.priorityLevelConfiguration.name ?? "");
        return level ? { schema, level } : []; // Schemas without an existing level are ignored.
      },
    );
  }
}

interface WithMetadata {
  readonly metadata: { readonly name?: string | undefined };
}

function withMandatoryObjects<T extends WithMetadata>(
  stored: readonly T[],
  defaults: readonly T[],
): readonly T[] {
  if (stored.length === 0) return defaults;
  const names = new Set(stored.map(nameOf));
  const missing = defaults.filter(
    (one) => MANDATORY.includes(nameOf(one)) && !names.has(nameOf(one)),
  );
  return [...stored, ...missing];
}

function nameOf({ metadata: { name = "" } }: WithMetadata): string {
  return name;
}
