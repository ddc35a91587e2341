// @ts-check
/** Reads counts from metrics, and divides those of the phases into units. Pure. */

/**
 * Counts by measure, then by component or by kind of request.
 * @typedef {Record<string, Record<string, number>>} Counts
 * @typedef {{ seconds: number, counts: Counts }} Window
 * @typedef {Record<string, string | undefined>} Labels
 */

/** The name of the process that simulates the nodes. */
export const NODES = "simulated-nodes";

/** @type {Labels} */
const VERBS = { POST: "create", PUT: "update", APPLY: "patch" };
/** The resources that the benchmark changes. Watches of the others only get bookmarks. */
const CHANGING =
  /^(?:pods|leases|nodes|deployments|replicasets|services|endpoint(?:slice)?s|configmaps)$/;

/**
 * @param {{ apiServer: string, members: readonly string[], byClient: Record<string, string> }} metrics
 * @returns {Counts}
 */
export function countsOfMetrics({ apiServer, members, byClient }) {
  const [first = ""] = members;
  const all = members.join("\n");
  const events = "sagong_component_watch_events_total";
  const requests = Object.entries(byClient).map(([name, text]) => [
    name,
    totalOf(text, "rest_client_requests_total"),
  ]);
  return {
    requests: Object.fromEntries(requests),
    requestKinds: sumsOf(
      apiServer,
      "apiserver_request_total|sagong_component_requests_total",
      kindOf,
    ),
    watchEvents: sumsOf(apiServer, `apiserver_watch_events_total|${events}`, resourceOf),
    decodedEvents: sumsOf(apiServer, events, ({ client }) => client),
    storeWrites: {
      puts: totalOf(first, "etcd_mvcc_put_total"),
      deletes: totalOf(first, "etcd_mvcc_delete_total"),
    },
    storeBytes: { puts: totalOf(first, "etcd_debugging_mvcc_total_put_size_in_bytes") },
    proposals: { committed: totalOf(first, "etcd_server_proposals_committed_total") },
    syncs: {
      log: totalOf(all, "etcd_disk_wal_fsync_duration_seconds_count"),
      state: totalOf(all, "etcd_disk_backend_commit_duration_seconds_count"),
    },
  };
}

/**
 * A heartbeat is what the nodes add to an empty cluster. A pod is what its creation adds to a cluster
 * with heartbeats and with the benchmark's steady writes.
 * @param {Record<"empty" | "nodes" | "create" | "idle", Window>} windows
 * @param {number} pods
 */
export function unitsOf({ empty, nodes, create, idle }, pods) {
  const above = (/** @type {Window} */ window, /** @type {Window} */ base) =>
    subtract(window.counts, scale(base.counts, window.seconds / base.seconds));
  return {
    minute: scale(empty.counts, 60 / empty.seconds),
    heartbeat: scale(above(nodes, empty), 1 / (nodes.counts["requests"]?.[NODES] || Number.NaN)),
    pod: scale(above(create, idle), 1 / pods),
  };
}

/** @param {Counts} after @param {Counts} before @returns {Counts} */
export function subtract(after, before) {
  return mapCounts(after, (value, measure, key) => value - (before[measure]?.[key] ?? 0));
}

/** @param {Counts} counts @param {number} factor */
function scale(counts, factor) {
  return mapCounts(counts, (value) => value * factor);
}

/**
 * @param {Counts} counts
 * @param {(value: number, measure: string, key: string) => number} change
 * @returns {Counts}
 */
function mapCounts(counts, change) {
  const entries = Object.entries(counts).map(([measure, values]) => {
    const changed = Object.entries(values).map(([key, value]) => [
      key,
      change(value, measure, key),
    ]);
    return [measure, Object.fromEntries(changed)];
  });
  return Object.fromEntries(entries);
}

/** For example `update pods/status`, and the code of a failure. @param {Labels} labels */
function kindOf({ verb = "", resource, subresource, code = "" }) {
  if (!resource || verb === "WATCH") return undefined;
  const path = subresource ? `${resource}/${subresource}` : resource;
  return `${VERBS[verb] ?? verb.toLowerCase()} ${path}${code.startsWith("2") ? "" : ` (${code})`}`;
}

/** @param {Labels} labels */
function resourceOf({ resource = "" }) {
  return CHANGING.test(resource) ? resource : "others";
}

/** @param {string} text @param {string} name */
function totalOf(text, name) {
  return sumsOf(text, name, () => "all")["all"] ?? 0;
}

/**
 * @param {string} text in Prometheus' format
 * @param {string} names separated by `|`
 * @param {(labels: Labels) => string | undefined} keyOf undefined skips the series
 */
function sumsOf(text, names, keyOf) {
  /** @type {Record<string, number>} */
  const sums = {};
  const lines = text.matchAll(new RegExp(`^(?:${names})(?:\\{(.*)\\})? (\\S+)$`, "gm"));
  for (const [, labels = "", value] of lines) {
    const pairs = [...labels.matchAll(/(\w+)="([^"]*)"/g)].map(([, name, word]) => [name, word]);
    const key = keyOf(Object.fromEntries(pairs));
    if (key !== undefined) sums[key] = (sums[key] ?? 0) + Number(value);
  }
  return sums;
}
