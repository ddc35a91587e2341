/**
 * Records a history during a run: calls, answers, watch events and leases. Works for simulated
 * clients and for clients of real processes: time is a parameter, and the order of calls and
 * returns is the order in which the recorder is called.
 *
 * Owns the counter of moments (H1), so all clients of a run must share one recorder. Calls that are
 * still in progress when the history is read have an unknown outcome.
 */
import { decodeUtf8 } from "@sagong/base";
import { EventType, type Event, type WatchResponse } from "@sagong/kv/client";
import { FilterType, type WatchCreateRequest } from "@sagong/kv/testing";
import { type CallOptions, type Channel, RpcError } from "@sagong/rpc";
import { callStore, outcomeOf } from "./call-store.ts";
import type {
  History,
  KvRequest,
  KvResponse,
  LeaseLookup,
  LeaseRecord,
  Operation,
  Outcome,
  WatchAnswer,
  WatchEvent,
  WatchRecord,
} from "./history.ts";
import type { ServiceHistory } from "./service-history.ts";
import { SharedValues } from "./shared-values.ts";
import { pairOf, revisionOf } from "./convert-operations.ts";

export interface RecorderOptions {
  /** The observer's monotonic clock, simulated or real. */
  readonly nowMs: () => number;
}

/** The calling client, and the member that it calls. */
export interface CallOrigin {
  readonly client: string;
  readonly member: string;
}

export class HistoryRecorder {
  readonly services: ServiceHistory = { writes: [], feeds: [], holds: [], kept: [] };
  readonly #nowMs: () => number;
  readonly #operations: PendingOperation[] = [];
  readonly #watches: RecordedWatch[] = [];
  readonly #leases: RecordedLease[] = [];
  readonly #values = new SharedValues();
  #moment = 0;

  constructor({ nowMs }: RecorderOptions) {
    this.#nowMs = nowMs;
  }

  /** The history so far. Later records are not included. */
  get history(): History {
    return {
      operations: this.#operations.map((operation) => operation.record),
      watches: this.#watches.map((watch) => watch.record),
      leases: this.#leases.map((lease) => lease.record),
      services: this.services,
    };
  }

  /** Must be called when the request is sent. */
  recordCall(asking: CallOrigin, request: KvRequest): PendingOperation {
    const operation = new PendingOperation(() => this.#now(), asking, request);
    this.#operations.push(operation);
    return operation;
  }

  /**
   * Executes `request` over `channel` and records it. Failures are returned as an outcome. Errors
   * other than `RpcError` are bugs, and are thrown.
   */
  async perform(
    asking: CallOrigin & { readonly channel: Channel },
    request: KvRequest,
    options?: CallOptions,
  ): Promise<Outcome> {
    const { client, member, channel } = asking;
    const operation = this.recordCall({ client, member }, request);
    try {
      return operation.recordAnswer(await callStore(channel, request, options));
    } catch (error) {
      return operation.recordFailure(error);
    }
  }

  /** Must be called when the watch request is sent. A client that reconnects records a new watch. */
  watch(asking: CallOrigin, request: WatchCreateRequest): RecordedWatch {
    const watch = new RecordedWatch(
      { now: () => this.#now(), values: this.#values },
      asking,
      request,
    );
    this.#watches.push(watch);
    return watch;
  }

  lease(lease: LeaseRequest): RecordedLease {
    const recorded = new RecordedLease(() => this.#nowMs(), lease);
    this.#leases.push(recorded);
    return recorded;
  }

  #now(): Moment {
    return { at: ++this.#moment, ms: this.#nowMs() };
  }
}

interface LeaseRequest {
  readonly client: string;
  readonly id: bigint;
  readonly ttlMs: number;
  /** Time at which the grant was sent. Default: now. */
  readonly calledMs?: number;
}

interface Moment {
  readonly at: number;
  readonly ms: number;
}

/**
 * A call in progress. Report its outcome through one of the three methods. Only the first report
 * counts.
 */
class PendingOperation {
  readonly #now: () => Moment;
  #record: Operation;
  #isOver = false;

  constructor(now: () => Moment, { client, member }: CallOrigin, request: KvRequest) {
    this.#now = now;
    const { at, ms } = now();
    this.#record = {
      client,
      member,
      calledAt: at,
      calledMs: ms,
      returnedAt: undefined,
      returnedMs: undefined,
      request,
      outcome: { kind: "unknown", error: "no answer yet" },
    };
  }

  get record(): Operation {
    return this.#record;
  }

  recordAnswer(response: KvResponse): Outcome {
    return this.#end({ kind: "answered", response });
  }

  /** Throws `error` if it is not an `RpcError`. */
  recordFailure(error: unknown): Outcome {
    if (!(error instanceof RpcError)) throw error;
    return this.#end(outcomeOf(error));
  }

  #end(outcome: Outcome): Outcome {
    if (this.#isOver) return this.#record.outcome;
    this.#isOver = true;
    const { at, ms } = this.#now();
    const isKnown = outcome.kind !== "unknown";
    // An operation with an unknown outcome has no return: it may take effect at any later time.
    const { client, member, calledAt, calledMs, request } = this.#record;
    this.#record = {
      client,
      member,
      calledAt,
      calledMs,
      returnedAt: isKnown ? at : undefined,
      returnedMs: isKnown ? ms : undefined,
      request,
      outcome,
    };
    return outcome;
  }
}

/**
 * Records one watch. Pass it every response with its id, and every response with id -1, which
 * addresses the whole stream.
 */
export class RecordedWatch {
  readonly #now: () => Moment;
  readonly #values: SharedValues;
  readonly #responses: WatchAnswer[] = [];
  readonly #request: Omit<WatchRecord, "responses" | "reachedEnd">;
  #reachedEnd = false;

  constructor(
    { now, values }: { readonly now: () => Moment; readonly values: SharedValues },
    { client, member }: CallOrigin,
    request: WatchCreateRequest,
  ) {
    this.#now = now;
    this.#values = values;
    const { rangeEnd } = request;
    const { at, ms } = now();
    this.#request = {
      client,
      member,
      key: decodeUtf8(request.key),
      ...(rangeEnd.length > 0 && { rangeEnd: decodeUtf8(rangeEnd) }),
      startRevision: request.startRevision,
      prevKv: request.prevKv,
      progressNotify: request.progressNotify,
      fragment: request.fragment,
      filters: request.filters.map((filter) => (filter === FilterType.NOPUT ? "put" : "delete")),
      createdMs: ms,
      createdAt: at,
    };
  }

  get record(): WatchRecord {
    return { ...this.#request, responses: [...this.#responses], reachedEnd: this.#reachedEnd };
  }

  /** The highest revision of an event so far, or 0. A client that reconnects continues after it. */
  get lastEventRevision(): number {
    const last = this.#responses.findLast(({ events }) => events.length > 0)?.events.at(-1);
    return last ? eventRevision(last) : 0;
  }

  recordResponse(response: WatchResponse): WatchAnswer {
    const { at, ms } = this.#now();
    const answer = watchAnswer(response, { at, ms }, this.#values);
    this.#responses.push(answer);
    return answer;
  }

  /**
   * Ends the record. `reachedEnd` means that all faults were over and the run waited for the watch
   * to catch up. No event may be missing then.
   */
  end(how: { readonly reachedEnd: boolean }): void {
    this.#reachedEnd = how.reachedEnd;
  }
}

export function eventRevision(event: WatchEvent): number {
  return event.kind === "put" ? event.kv.modRevision : event.modRevision;
}

function watchAnswer(
  response: WatchResponse,
  { at, ms }: Moment,
  values: SharedValues,
): WatchAnswer {
  const { created, canceled, cancelReason: reason, compactRevision, fragment } = response;
  const answer: WatchAnswer = {
    atMs: ms,
    at,
    headerRevision: revisionOf(response.header),
    events: response.events.map((event) => eventOf(event, values)),
  };
  if (!created && !canceled && !fragment) return answer;
  return {
    ...answer,
    ...(created && { created }),
    ...(canceled && { canceled: { reason, compactRevision } }),
    ...(fragment && { fragment }),
  };
}

function eventOf({ type, kv, prevKv }: Event, values: SharedValues): WatchEvent {
  if (!kv) throw new Error("Cannot record an event without a key");
  const previous = prevKv && pairOf(prevKv, values.textOf(prevKv));
  if (type === EventType.PUT) {
    const put = pairOf(kv, values.textOf(kv));
    return previous ? { kind: "put", kv: put, prevKv: previous } : { kind: "put", kv: put };
  }
  const key = decodeUtf8(kv.key);
  const { modRevision } = kv;
  return previous
    ? { kind: "delete", key, modRevision, prevKv: previous }
    : { kind: "delete", key, modRevision };
}

type Renewal = LeaseRecord["renewals"][number];

/** A lease, recorded by its owner. */
export class RecordedLease {
  readonly #nowMs: () => number;
  readonly #keys: string[] = [];
  readonly #renewals: Renewal[] = [];
  readonly #lookups: LeaseLookup[] = [];
  readonly #client: string;
  readonly #id: string;
  readonly #grantCalledMs: number;
  #ttlMs: number;
  #grantedMs: number | undefined;
  #revoke: LeaseRecord["revoke"];

  constructor(nowMs: () => number, lease: LeaseRequest) {
    this.#nowMs = nowMs;
    this.#client = lease.client;
    this.#id = lease.id.toString();
    this.#ttlMs = lease.ttlMs;
    this.#grantCalledMs = lease.calledMs ?? nowMs();
  }

  get record(): LeaseRecord {
    return {
      id: this.#id,
      client: this.#client,
      ttlMs: this.#ttlMs,
      grantCalledMs: this.#grantCalledMs,
      grantedMs: this.#grantedMs,
      renewals: [...this.#renewals],
      lookups: [...this.#lookups],
      ...(this.#revoke && { revoke: this.#revoke }),
      keys: [...this.#keys],
    };
  }

  /** `ttlMs` is the TTL in the response: the store may grant more than was requested. */
  recordGrant({ ttlMs }: { readonly ttlMs: number }): void {
    this.#ttlMs = ttlMs;
    this.#grantedMs = this.#nowMs();
  }

  /**
   * Must be called when a renewal is sent. Call the returned function with the answer; 0 means that
   * the lease is gone.
   */
  recordRenewal(): (answer: { readonly ttlMs: number }) => void {
    const place = this.#renewals.length;
    const calledMs = this.#nowMs();
    this.#renewals.push({ calledMs, answeredMs: undefined, ttlMs: undefined });
    return ({ ttlMs }) => {
      this.#renewals[place] = { calledMs, answeredMs: this.#nowMs(), ttlMs };
    };
  }

  /** Must be called when a lease lookup is sent. Call the returned function with the answer. */
  recordLookup(): (answer: Pick<LeaseLookup, "exists" | "ttlMs">) => void {
    const calledMs = this.#nowMs();
    return (answer) => void this.#lookups.push({ ...answer, calledMs, answeredMs: this.#nowMs() });
  }

  /** Must be called when the revocation is sent. Call the returned function when it is acknowledged. */
  revoke(): () => void {
    this.#revoke ??= { calledMs: this.#nowMs(), answeredMs: undefined };
    const { calledMs } = this.#revoke;
    return () => {
      this.#revoke = { calledMs, answeredMs: this.#nowMs() };
    };
  }

  /** Called after an acknowledged put of `key` with this lease. */
  recordAttachedKey(key: string): void {
    this.#keys.push(key);
  }
}
