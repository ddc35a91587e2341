/**
 * Metrics of a member with the names, types and help texts of etcd, so that etcd's dashboards and
 * alerts work. Events are counted here. Values that other components hold are read when the metrics
 * are requested.
 */
import {
  type Counter,
  ETCD_API_VERSION,
  exponentialBuckets,
  type Gauge,
  type Histogram,
  type MetricOptions,
  type MetricsRegistry,
} from "@sagong/base";
import { idText } from "../cluster/identity.ts";
import { createWorkMetrics, type WorkMetrics } from "./work-metrics.ts";

/** The values that a scrape reads from a member. */
interface MetricReadings {
  readonly memberId: bigint;
  /** All members of the cluster, including this one. */
  memberIds(): readonly bigint[];
  /** The feature gates that have an effect. */
  readonly features: Readonly<Record<string, boolean>>;
  hasLeader(): boolean;
  isLeader(): boolean;
  isLearner(): boolean;
  pendingProposals(): number;
  committedIndex(): number;
  appliedIndex(): number;
  slowApplies(): number;
  isInstallingSnapshot(): boolean;
  readonly readIndexes: { readonly failed: number; readonly slow: number };
  quotaBytes(): number;
  watcherCount(): number;
  slowWatcherCount(): number;
  watchStreamCount(): number;
}

export interface StoreMetrics extends WorkMetrics {
  readonly leaderChanges: Counter;
  readonly proposalsFailed: Counter;
  readonly leaseExpired: Counter;
  readonly compactionMs: Histogram;
  readonly lastCompaction: Gauge;
  readonly backendCommitSeconds: Histogram;
  readonly walFsyncSeconds: Histogram;
  readonly walWriteBytes: Counter;
}

export function createStoreMetrics(registry: MetricsRegistry): StoreMetrics {
  const counter = (name: string, help: string): Counter => registry.counter({ name, help });
  const disk = (name: string, help: string): Histogram =>
    registry.histogram({ name, help, buckets: exponentialBuckets(0.001, 2, 14) });
  return {
    ...createWorkMetrics(registry),
    lastCompaction: registry.gauge({
      name: "etcd_debugging_mvcc_db_compaction_last",
      help: "Unix time at which the last compaction finished. 0 if there was none since the start.",
    }),
    leaderChanges: counter(
      "etcd_server_leader_changes_seen_total",
      "The number of leader changes seen.",
    ),
    proposalsFailed: counter(
      "etcd_server_proposals_failed_total",
      "The total number of failed proposals seen.",
    ),
    leaseExpired: counter(
      "etcd_debugging_server_lease_expired_total",
      "The total number of expired leases.",
    ),
    compactionMs: registry.histogram({
      name: "etcd_debugging_mvcc_db_compaction_total_duration_milliseconds",
      help: "Bucketed histogram of db compaction total duration.",
      buckets: exponentialBuckets(100, 2, 14),
    }),
    backendCommitSeconds: disk(
      "etcd_disk_backend_commit_duration_seconds",
      "The latency distributions of commit called by backend.",
    ),
    walFsyncSeconds: disk(
      "etcd_disk_wal_fsync_duration_seconds",
      "The latency distributions of fsync called by WAL.",
    ),
    walWriteBytes: countingGauge(registry, {
      name: "etcd_disk_wal_write_bytes_total",
      help: "Total number of bytes written in WAL.",
    }),
  };
}

/** A counter that is exported as a gauge, because etcd exports it that way. */
function countingGauge(registry: MetricsRegistry, options: MetricOptions): Counter {
  let total = 0;
  registry.read({ ...options, kind: "gauge" }, () => total);
  return { increment: (by = 1) => (total += by) };
}

export function registerReadings(registry: MetricsRegistry, readings: MetricReadings): void {
  const { memberId, readIndexes } = readings;
  const gauges: readonly (readonly [name: string, help: string, value: () => number])[] = [
    [
      "server_has_leader",
      "Whether or not a leader exists. 1 is existence, 0 is not.",
      () => Number(readings.hasLeader()),
    ],
    [
      "server_is_leader",
      "Whether or not this member is a leader. 1 if is, 0 otherwise.",
      () => Number(readings.isLeader()),
    ],
    [
      "server_is_learner",
      "Whether or not this member is a learner. 1 if is, 0 otherwise.",
      () => Number(readings.isLearner()),
    ],
    [
      "server_proposals_pending",
      "The current number of pending proposals to commit.",
      () => readings.pendingProposals(),
    ],
    [
      "server_proposals_committed_total",
      "The total number of consensus proposals committed.",
      () => readings.committedIndex(),
    ],
    [
      "server_proposals_applied_total",
      "The total number of consensus proposals applied.",
      () => readings.appliedIndex(),
    ],
    [
      "server_snapshot_apply_in_progress_total",
      "1 if the server is applying the incoming snapshot. 0 if none.",
      () => Number(readings.isInstallingSnapshot()),
    ],
    [
      "server_quota_backend_bytes",
      "Current backend storage quota size in bytes.",
      () => readings.quotaBytes(),
    ],
    ["debugging_mvcc_watcher_total", "Total number of watchers.", () => readings.watcherCount()],
    [
      "debugging_mvcc_slow_watcher_total",
      "Total number of unsynced slow watchers.",
      () => readings.slowWatcherCount(),
    ],
    [
      "debugging_mvcc_watch_stream_total",
      "Total number of watch streams.",
      () => readings.watchStreamCount(),
    ],
  ];
  for (const [name, help, value] of gauges) {
    registry.read({ name: `etcd_${name}`, help, kind: "gauge" }, value);
  }
  const counter = (name: string, help: string, value: () => number): void =>
    registry.read({ name: `etcd_server_${name}`, help, kind: "counter" }, value);
  counter(
    "slow_apply_total",
    "The total number of slow apply requests (likely overloaded from slow disk).",
    () => readings.slowApplies(),
  );
  counter(
    "read_indexes_failed_total",
    "The total number of failed read indexes seen.",
    () => readIndexes.failed,
  );
  counter(
    "slow_read_indexes_total",
    "The total number of pending read indexes not in sync with leader's or timed out read index requests.",
    () => readIndexes.slow,
  );
  registerInfoGauges(registry, memberId);
  registerListGauges(registry, readings);
}

/** Gauges with one value for each member or feature. */
function registerListGauges(registry: MetricsRegistry, readings: MetricReadings): void {
  const Local = idText(readings.memberId);
  registry.registerMultiCallback(
    { name: "etcd_network_known_peers", help: "1 for each member of the cluster.", kind: "gauge" },
    () => readings.memberIds().map((id) => [{ Local, Remote: idText(id) }, 1]),
  );
  const features = {
    name: "etcd_server_feature_enabled",
    help: "1 if a feature gate is enabled, otherwise 0.",
  };
  for (const [name, isOn] of Object.entries(readings.features)) {
    registry.gauge(features, { name, stage: "ALPHA" }).set(Number(isOn));
  }
}

/** Gauges that are always 1. The information is in the label. */
function registerInfoGauges(registry: MetricsRegistry, memberId: bigint): void {
  const name = (metric: string, help: string, label: string, value: string): void =>
    registry.gauge({ name: `etcd_${metric}`, help }, { [label]: value }).set(1);
  const [major, minor] = ETCD_API_VERSION.split(".");
  name(
    "cluster_version",
    "Which version is running. 1 for 'cluster_version' label with current cluster version",
    "cluster_version",
    `${major}.${minor}`,
  );
  name(
    "server_version",
    "Which version is running. 1 for 'server_version' label with current version.",
    "server_version",
    ETCD_API_VERSION,
  );
  name(
    "server_id",
    "Server or member ID in hexadecimal format. 1 for 'server_id' label with current ID.",
    "server_id",
    idText(memberId),
  );
}
