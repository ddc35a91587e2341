/**
 * The requests, answers and events of a store's clients. This is the common language of load
 * generators (simulated clients, and clients of real processes) and checkers (`check/`). Keys and
 * values are text, as chosen by the load generators. Lease ids are decimal text.
 *
 * H1 moments are numbers that increase with every call and return of a run, in the order in which
 * one observer saw them. They are more precise than any clock. Milliseconds are only used for time
 * limits.
 * H2 written values are unique in a run, so that an event shows who wrote it.
 */
import type { ServiceHistory } from "./service-history.ts";

export interface History {
  readonly operations: readonly Operation[];
  readonly watches: readonly WatchRecord[];
  readonly leases: readonly LeaseRecord[];
  readonly services?: ServiceHistory;
}

/** Placeholder for an operation's member when only the client knows which member it called. */
export const ANY_MEMBER = "any";

/** One call of a client. */
export interface Operation {
  readonly client: string;
  /** The member that got the request. */
  readonly member: string;
  readonly calledAt: number;
  readonly calledMs: number;
  /** Undefined if there was no answer, or if the outcome is unknown: see `outcome`. */
  readonly returnedAt: number | undefined;
  readonly returnedMs: number | undefined;
  readonly request: KvRequest;
  readonly outcome: Outcome;
}

export type Outcome =
  | { readonly kind: "answered"; readonly response: KvResponse }
  /** The store refused the request, and this error means that it had no effect (compacted, no such lease, …). */
  | { readonly kind: "refused"; readonly error: string; readonly compactRevision?: number }
  /** The request may take effect, now or later: no answer, a timeout, a broken connection. */
  | { readonly kind: "unknown"; readonly error: string };

export type KvRequest = RangeOp | PutOp | DeleteOp | TxnOp | CompactOp;
export type PlainStep = RangeOp | PutOp | DeleteOp;
export type TxnStep = PlainStep | TxnOp;

export interface RangeOp {
  readonly kind: "range";
  readonly key: string;
  /** The end of the range, as in etcd: undefined means a single key, "\0" all keys from `key` on. */
  readonly rangeEnd?: string;
  /** 0 or undefined means the newest revision. */
  readonly revision?: number;
  readonly limit?: number;
  readonly serializable?: boolean;
  readonly keysOnly?: boolean;
  readonly countOnly?: boolean;
}

export interface PutOp {
  readonly kind: "put";
  readonly key: string;
  readonly value: string;
  readonly lease?: string;
  /** Whether the key keeps its lease. */
  readonly ignoreLease?: boolean;
  readonly prevKv?: boolean;
}

export interface DeleteOp {
  readonly kind: "delete";
  readonly key: string;
  readonly rangeEnd?: string;
  readonly prevKv?: boolean;
}

export interface TxnOp {
  readonly kind: "txn";
  readonly compares: readonly TxnCompare[];
  readonly success: readonly TxnStep[];
  readonly failure: readonly TxnStep[];
}

export interface TxnCompare {
  readonly key: string;
  /** If set, the comparison must hold for all keys in the range. */
  readonly rangeEnd?: string;
  readonly target: "value" | "mod" | "create" | "version";
  readonly result: "=" | "!=" | "<" | ">";
  /** Text for `value`, a number for the other targets. */
  readonly operand: string | number;
}

export interface CompactOp {
  readonly kind: "compact";
  readonly revision: number;
}

export interface KvPair {
  readonly key: string;
  readonly value: string;
  readonly createRevision: number;
  readonly modRevision: number;
  readonly version: number;
  /** Undefined without a lease. */
  readonly lease?: string;
}

export type KvResponse = StepAnswer | { readonly kind: "compact"; readonly revision: number };
export type StepAnswer = RangeAnswer | PutAnswer | DeleteAnswer | TxnAnswer;

export interface TxnAnswer {
  readonly kind: "txn";
  /** The revision in the response header. It is 0 for a nested transaction, as in etcd. */
  readonly revision: number;
  readonly succeeded: boolean;
  readonly answers: readonly StepAnswer[];
}

export interface RangeAnswer {
  readonly kind: "range";
  readonly revision: number;
  readonly kvs: readonly KvPair[];
  readonly count: number;
  readonly more: boolean;
}

export interface PutAnswer {
  readonly kind: "put";
  readonly revision: number;
  readonly prevKv?: KvPair;
}

export interface DeleteAnswer {
  readonly kind: "delete";
  readonly revision: number;
  readonly deleted: number;
  readonly prevKvs: readonly KvPair[];
}

/** One watch from its creation to its end. A client that reconnects creates a new record. */
export interface WatchRecord {
  readonly client: string;
  readonly member: string;
  readonly key: string;
  readonly rangeEnd?: string;
  /** The requested start revision. 0 means "from now on". */
  readonly startRevision: number;
  readonly prevKv: boolean;
  readonly progressNotify: boolean;
  readonly fragment: boolean;
  readonly filters: readonly ("put" | "delete")[];
  /** Time at which the request was sent. */
  readonly createdMs: number;
  /** The moment at which the request was sent (H1); undefined if it was not recorded. */
  readonly createdAt?: number;
  /** All responses in order of arrival, including the response to the create request. */
  readonly responses: readonly WatchAnswer[];
  /** Whether the watch was still open after all faults had ended, and the run waited for it. */
  readonly reachedEnd: boolean;
}

export interface WatchAnswer {
  readonly atMs: number;
  /** The moment of its arrival (H1). */
  readonly at: number;
  readonly headerRevision: number;
  readonly created?: boolean;
  readonly canceled?: { readonly reason: string; readonly compactRevision: number };
  /** A response without events that is neither a creation nor a cancellation is a bookmark. */
  readonly events: readonly WatchEvent[];
  /** Whether the next response continues the same revision. */
  readonly fragment?: boolean;
}

export type WatchEvent =
  | { readonly kind: "put"; readonly kv: KvPair; readonly prevKv?: KvPair }
  | {
      readonly kind: "delete";
      readonly key: string;
      readonly modRevision: number;
      readonly prevKv?: KvPair;
    };

/** A lease, with the requests and answers of its owner. Times are from the observer's clock. */
export interface LeaseRecord {
  readonly id: string;
  readonly client: string;
  readonly ttlMs: number;
  /** Times of the grant's call and return. */
  readonly grantCalledMs: number;
  readonly grantedMs: number | undefined;
  /** Renewals. `answeredMs` is undefined without an answer. A `ttlMs` of 0 means that the lease is gone. */
  readonly renewals: readonly {
    readonly calledMs: number;
    readonly answeredMs: number | undefined;
    readonly ttlMs: number | undefined;
  }[];
  /** Responses to TimeToLive and lease list requests that were sent after the grant. */
  readonly lookups?: readonly LeaseLookup[];
  readonly revoke?: { readonly calledMs: number; readonly answeredMs: number | undefined };
  /** Keys that acknowledged puts attached to the lease. */
  readonly keys: readonly string[];
}

export interface LeaseLookup {
  readonly calledMs: number;
  readonly answeredMs: number;
  readonly exists: boolean;
  /** The remaining time, if the answer contains it. */
  readonly ttlMs?: number;
}

/** A violated guarantee, described for people in one sentence or a few lines. */
export interface Violation {
  /** The guarantee's name in docs/store/guarantees.md, in kebab-case: `linearizable`, `watch-ordered`, … */
  readonly guarantee: string;
  readonly text: string;
  readonly atMs?: number;
}
