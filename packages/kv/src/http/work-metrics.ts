/** Metrics of the work that a member does for requests and in the background, with etcd's names and labels. */
import {
  type Counter,
  exponentialBuckets,
  type Histogram,
  type MetricsRegistry,
} from "@sagong/base";
import type { ApplyResult } from "../apply/applier.ts";
import type { RequestKind } from "../apply/request-types.ts";
import type { InternalRequest } from "../gen/store.ts";

export interface WorkMetrics {
  readonly onApplied: (request: InternalRequest, result: ApplyResult, seconds: number) => void;
  readonly onRange: (isSuccess: boolean, seconds: number) => void;
  /** Called on the leader. `refusal` is undefined after a success. */
  readonly onPromotion: (refusal: string | undefined) => void;
  readonly watchEvents: Counter;
  readonly hashSeconds: Histogram;
  readonly hashKvSeconds: Histogram;
  readonly snapshotSeconds: Histogram;
  readonly compactionPauseMs: Histogram;
}

/** From 0.1 ms to 52 s. */
const REQUEST_BUCKETS = exponentialBuckets(0.0001, 2, 20);
/**
 * Values of the `op` label. `opOf` provides the labels for auth changes. Damage reports do not
 * exist in etcd.
 */
const OPS: Readonly<Record<RequestKind, string>> = {
  put: "Put",
  deleteRange: "DeleteRange",
  txn: "Txn",
  compact: "Compaction",
  leaseGrant: "LeaseGrant",
  leaseRevoke: "LeaseRevoke",
  memberAttributes: "ClusterMemberAttrSet",
  auth: "Authenticate",
  alarm: "Alarm",
  downgrade: "DowngradeInfoSet",
  damage: "DamageReport",
  follow: "FollowStep",
};

export function createWorkMetrics(registry: MetricsRegistry): WorkMetrics {
  const histogram = (name: string, help: string, first: number, count: number): Histogram =>
    registry.histogram({
      name: `etcd_${name}`,
      help,
      buckets: exponentialBuckets(first, 2, count),
    });
  const ranges = (isSuccess: boolean): Histogram =>
    registry.histogram(
      {
        name: "etcd_server_range_duration_seconds",
        help: "Time to read a range.",
        buckets: REQUEST_BUCKETS,
      },
      { success: String(isSuccess) },
    );
  const [goodRanges, failedRanges] = [ranges(true), ranges(false)];
  return {
    onApplied: applyObserver(registry),
    onRange: (isSuccess, seconds) => (isSuccess ? goodRanges : failedRanges).observe(seconds),
    onPromotion: promotionObserver(registry),
    watchEvents: registry.counter({
      name: "etcd_debugging_mvcc_events_total",
      help: "Events that this member has sent to watches.",
    }),
    hashSeconds: histogram(
      "mvcc_hash_duration_seconds",
      "Time to compute the answer to Hash.",
      0.01,
      15,
    ),
    hashKvSeconds: histogram(
      "mvcc_hash_rev_duration_seconds",
      "Time to compute a hash at a revision.",
      0.01,
      15,
    ),
    snapshotSeconds: histogram(
      "disk_backend_snapshot_duration_seconds",
      "Time to send a snapshot to a client.",
      0.01,
      17,
    ),
    compactionPauseMs: histogram(
      "debugging_mvcc_db_compaction_pause_duration_milliseconds",
      "Time for which one slice of a compaction delays requests.",
      1,
      13,
    ),
  };
}

function applyObserver(registry: MetricsRegistry): WorkMetrics["onApplied"] {
  const options = {
    name: "etcd_server_apply_duration_seconds",
    help: "Time to apply a request of the log.",
    buckets: REQUEST_BUCKETS,
  };
  const ttls = registry.histogram({
    name: "etcd_debugging_lease_ttl_total",
    help: "TTLs of the granted leases in seconds.",
    buckets: exponentialBuckets(1, 2, 24),
  });
  // A look-up in the registry builds the text of the labels, which is too slow for each put.
  const [succeeded, failed] = [new Map<string, Histogram>(), new Map<string, Histogram>()];
  return ({ request }, result, seconds) => {
    if (request === undefined) return;
    const op = opOf(request);
    // etcd counts compacting an already compacted revision as a success.
    const isSuccess = !("error" in result) || result.error.code === "compacted";
    const known = isSuccess ? succeeded : failed;
    let histogram = known.get(op);
    if (histogram === undefined) {
      histogram = registry.histogram(options, { op, success: String(isSuccess), version: "v3" });
      known.set(op, histogram);
    }
    histogram.observe(seconds);
    if (isSuccess && request.kind === "leaseGrant") ttls.observe(request.value.ttl);
  };
}

function opOf(request: NonNullable<InternalRequest["request"]>): string {
  const change = request.kind === "auth" ? request.value.request?.kind : undefined;
  if (change === undefined || change === "login") return OPS[request.kind];
  return `Auth${change.charAt(0).toUpperCase()}${change.slice(1)}`;
}

function promotionObserver(registry: MetricsRegistry): WorkMetrics["onPromotion"] {
  const successes = registry.counter({
    name: "etcd_server_learner_promote_successes",
    help: "Learners that this member has promoted as the leader.",
  });
  const failures = {
    name: "etcd_server_learner_promote_failures",
    help: "Promotions of learners that this member has refused as the leader.",
  };
  return (refusal) =>
    (refusal === undefined
      ? successes
      : registry.counter(failures, { Reason: refusal })
    ).increment();
}
