/**
 * The results that programs got from the shipped client (`sagong/client`), above its failover.
 * The clients fill in these records during the run. A time that has not come is `Infinity`.
 */
import type { KvPair, WatchEvent } from "./history.ts";

export interface ServiceHistory {
  readonly writes: ServiceWrite[];
  readonly feeds: Feed[];
  readonly holds: Hold[];
  readonly kept: Kept[];
}

/** A call that writes one unique value. */
export interface ServiceWrite {
  readonly client: string;
  /** A `transact` writes `COUNT VALUE`, where the count is one more than the one that it has read. */
  readonly kind: "put" | "txn" | "transact";
  readonly value: string;
  readonly calledMs: number;
  settledMs: number;
  verdict: "happened" | "did not happen" | "may have happened";
  error?: string;
}

/** Follows the keys with a prefix. A `cache` is a watch with `onLost`. */
export interface Feed {
  readonly client: string;
  readonly kind: "watch" | "cache" | "mirror";
  readonly prefix: string;
  /** The revision after which the feed starts. */
  readonly after: number;
  readonly startedMs: number;
  readonly steps: FeedStep[];
  /** Time at which it failed or was stopped. */
  endedMs: number;
}

export type FeedStep = { readonly atMs: number } & (
  | { readonly kind: "change"; readonly event: WatchEvent }
  /** The whole content, which a cache has reloaded or a mirror shows. */
  | { readonly kind: "copy"; readonly revision: number; readonly kvs: readonly KvPair[] }
  /** A mirror has changed its `isCurrent`. */
  | { readonly kind: "status"; readonly isCurrent: boolean }
);

/** One attempt to get a lock, a leadership or a lease with one key. */
export interface Hold {
  readonly client: string;
  readonly kind: "lock" | "leadership" | "lease";
  /** The name of the queue. */
  readonly name: string;
  readonly key: string;
  readonly lease: string;
  /** Time at which the call resolved or rejected. */
  readonly settledMs: number;
  readonly isGranted: boolean;
  /** Time at which somebody asked for the deletion of the key or the lease, behind the holder's back. */
  oustedMs: number;
  /** Time at which `lost` or `ended` was aborted. */
  lostMs: number;
}

/** A call of `register()` or `lead()`. Each term of a leadership is also a `Hold`. */
export interface Kept {
  readonly client: string;
  readonly kind: "registration" | "leadership";
  /** The registered key, or the name of the election. Nobody else uses it. */
  readonly key: string;
  readonly ttlMs: number;
  endedMs: number;
  /** The error with which it gave up, although it had to go on. */
  error?: string;
}
