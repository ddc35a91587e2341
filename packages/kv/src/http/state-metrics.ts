/** Metrics of the store's content and requests, with etcd's names. Values are read when the metrics are requested. */
import type { MetricsRegistry } from "@sagong/base";
import type { AuthStore } from "../auth/auth-store.ts";
import type { Lessor } from "../lease/lessor.ts";
import type { KeyRange } from "../mvcc/key-range.ts";
import type { MvccStore } from "../mvcc/mvcc-store.ts";
import type { HeapUse } from "../upkeep/heap-use.ts";

interface StateReadings {
  readonly store: Pick<
    MvccStore,
    "revision" | "compactRevision" | "index" | "operations" | "pinCount" | "reads"
  >;
  readonly lessor: Pick<Lessor, "renewals">;
  readonly auth: Pick<AuthStore, "revision">;
  readonly dbSizeBytes: () => number;
  readonly heap: HeapUse;
}

const ALL_KEYS: KeyRange = { start: "", end: undefined };

type Row = readonly [name: string, help: string, value: () => number];

export function registerStateMetrics(registry: MetricsRegistry, readings: StateReadings): void {
  const { store, lessor, auth, dbSizeBytes } = readings;
  const { operations } = store;
  const requests: readonly Row[] = [
    ["put", "puts", () => operations.puts],
    ["delete", "deletes", () => operations.deletes],
    ["range", "ranges", () => operations.ranges],
    ["txn", "txns", () => operations.txns],
  ];
  const counters: readonly Row[] = [
    // etcd 3.4 has both names, and dashboards use either.
    ...["mvcc", "debugging_mvcc"].flatMap((group) =>
      requests.map(([name, things, value]): Row => [
        `${group}_${name}_total`,
        `Total number of ${things} seen by this member.`,
        value,
      ]),
    ),
    [
      "debugging_mvcc_db_compaction_keys_total",
      "Total number of db keys compacted.",
      () => operations.compactedVersions,
    ],
    [
      "debugging_lease_granted_total",
      "The total number of granted leases.",
      () => operations.leaseGrants,
    ],
    [
      "debugging_lease_revoked_total",
      "The total number of revoked leases.",
      () => operations.leaseRevocations,
    ],
    [
      "debugging_lease_renewed_total",
      "The number of renewed leases seen by the leader.",
      () => lessor.renewals,
    ],
  ];
  const gauges: readonly Row[] = [
    [
      "mvcc_db_total_size_in_bytes",
      "Total size of the underlying database physically allocated in bytes.",
      dbSizeBytes,
    ],
    [
      "debugging_mvcc_db_total_size_in_bytes",
      "Total size of the underlying database physically allocated in bytes.",
      dbSizeBytes,
    ],
    [
      "mvcc_db_total_size_in_use_in_bytes",
      "Total size of the underlying database logically in use in bytes.",
      dbSizeBytes,
    ],
    [
      "debugging_mvcc_total_put_size_in_bytes",
      "The total size of put kv pairs seen by this member.",
      () => operations.putBytes,
    ],
    ["debugging_mvcc_current_revision", "The current revision of store.", () => store.revision],
    [
      "debugging_mvcc_compact_revision",
      "The revision of the last compaction in store.",
      () => store.compactRevision,
    ],
    ["debugging_mvcc_keys_total", "Total number of keys.", () => store.index.countLive(ALL_KEYS)],
    [
      "mvcc_db_open_read_transactions",
      "Reads in progress that take several turns.",
      () => store.pinCount,
    ],
    ["debugging_auth_revision", "The current revision of auth store.", () => auth.revision],
  ];
  for (const [name, help, value] of counters) {
    registry.read({ name: `etcd_${name}`, help, kind: "counter" }, value);
  }
  for (const [name, help, value] of gauges) {
    registry.read({ name: `etcd_${name}`, help, kind: "gauge" }, value);
  }
  registerHeapMetrics(registry, readings.heap);
  registerReadMetrics(registry, store.reads);
}

function registerReadMetrics(registry: MetricsRegistry, { counts }: MvccStore["reads"]): void {
  const counters: readonly Row[] = [
    ["blocking_reads", "Pages and blocks read on the main thread.", () => counts.blocking],
    ["reads_ahead", "Pages and blocks read ahead on other threads.", () => counts.ahead],
    ["failed_reads_ahead", "Reads ahead of removed or unreadable data.", () => counts.failed],
  ];
  for (const [name, help, value] of counters) {
    registry.read({ name: `sagong_store_${name}_total`, help, kind: "counter" }, value);
  }
}

/** etcd has no such limit, so these metrics have our own names. */
function registerHeapMetrics(registry: MetricsRegistry, heap: HeapUse): void {
  const gauge = (name: string, help: string, value: () => number): void =>
    registry.read({ name: `sagong_store_${name}`, help, kind: "gauge" }, value);
  gauge("heap_bytes", "Estimated space of leases on the heap.", heap.usedBytes);
  gauge(
    "heap_limit_bytes",
    "Writes are refused while sagong_store_heap_bytes is above this limit.",
    () => heap.limitBytes,
  );
}
