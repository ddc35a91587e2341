// @ts-check
/**
 * Unary calls sent by Sagong's own generator, for loads that h2load cannot produce. h2load can only
 * repeat one request to one address.
 */
import { keyOf } from "../load/requests.mjs";
import { check, checkNoneRefused, leaderOf, runWithStableLeader, withStore } from "../measure.mjs";

/** @typedef {import("./load.mjs").Load} Load */
/** @typedef {import("./load.mjs").Context} Context */
/** @typedef {import("../../shared/clusters.mjs").Cluster} Cluster */
/** @typedef {import("../load/run-calls.mjs").CallsJob} CallsJob */
/** @typedef {import("../load/run-calls.mjs").CallsResult} CallsResult */

/** Keys for loads that write and read many keys. */
const KEYS = { prefix: "bench/many/", count: 10_000, bytes: 32 };
/** A separate prefix. `ensureKeys()` checks only the last key to see whether all exist. */
const READ_KEYS = { ...KEYS, prefix: "bench/mixed/" };
/** Kinds of calls that write. */
const WRITES = ["put", "txn", "update"];
/** Cluster sizes with several members, over which calls can be spread. */
const SEVERAL = [3, 5];

/** @type {(goal?: number) => import("./load.mjs").Figure} */
const rate = (goal) => ({
  key: "perSecond",
  title: "",
  unit: "/s",
  better: "more",
  ...(goal === undefined ? {} : { goal }),
});

/** @type {readonly Load[]} */
export const CALL_LOADS = [
  ...[100, 1_000].map((inFlight) => randomRanges(inFlight)),
  ...[1, 100, 1_000].map((inFlight) => spreadPuts(inFlight)),
  {
    name: "txn@100",
    title: "txn (compare mod, put), 100 in flight",
    suite: "calls",
    figures: [rate(3)],
    run: (cluster, context) =>
      runCalls(cluster, context, {
        inFlight: 100,
        mix: { txn: 1 },
        // New keys, so that each caller knows the mod revision of its keys from the start.
        keys: { ...KEYS, prefix: `bench/txn/${performance.now().toFixed(3)}/`, bytes: 48 },
        order: "own",
      }),
  },
  {
    name: "mixed@100",
    title: "80 % linearizable range, 20 % put, 100 in flight",
    suite: "calls",
    figures: [rate()],
    run: async (cluster, context) => {
      await ensureKeys(cluster, context, READ_KEYS);
      return runCalls(cluster, context, {
        inFlight: 100,
        mix: { "range linearizable": 4, put: 1 },
        keys: READ_KEYS,
        order: "random",
      });
    },
  },
  {
    name: "lease keepalive@100",
    title: "lease keepalive, 10,000 leases, 100 in flight",
    suite: "calls",
    figures: [rate()],
    run: runKeepAlives,
  },
];

/** h2load needs about as much CPU time for a range as the leader. @param {number} inFlight @returns {Load} */
function randomRanges(inFlight) {
  return {
    name: `range random@${inFlight}`,
    title: `linearizable range of a random key, ${inFlight.toLocaleString("en")} in flight`,
    suite: "calls",
    figures: [rate(4)],
    run: async (cluster, context) => {
      await ensureKeys(cluster, context, READ_KEYS);
      const mix = { "range linearizable": 1 };
      return runCalls(cluster, context, { inFlight, mix, keys: READ_KEYS, order: "random" });
    },
  };
}

/** @param {number} inFlight @returns {Load} */
function spreadPuts(inFlight) {
  return {
    name: `put@${inFlight} all members`,
    title: `put, ${inFlight.toLocaleString("en")} in flight, over all members`,
    suite: "calls",
    members: SEVERAL,
    figures: [rate()],
    run: (cluster, context) =>
      runCalls(cluster, context, {
        endpoints: cluster.endpoints,
        inFlight,
        mix: { put: 1 },
        keys: KEYS,
        order: "random",
      }),
  };
}

/**
 * @param {Cluster} cluster
 * @param {Context} context
 * @param {Pick<CallsJob, "inFlight" | "mix" | "keys" | "order"> & Partial<CallsJob>} options
 */
export async function runCalls(cluster, { generator, seconds, valueBytes }, options) {
  const { endpoint } = await leaderOf(cluster);
  /** @type {CallsJob} */
  const job = { type: "calls", endpoints: [endpoint], seconds, valueBytes, ...options };
  const { result, revisions, cpuFor } = await runWithStableLeader(cluster, endpoint, () =>
    generator().run(job),
  );
  const { acknowledged, refused, perSecond, p50Ms, p99Ms, clientCpu } = result;
  checkNoneRefused(cluster, refused);
  const done = Object.values(acknowledged).reduce((sum, count) => sum + count, 0);
  const written = WRITES.reduce((sum, kind) => sum + (acknowledged[kind] ?? 0), 0);
  check(cluster, "writes were applied", { asked: written, done: revisions });
  return { perSecond, p50Ms, p99Ms, clientCpu, requests: done, ...cpuFor(done) };
}

/** @param {Cluster} cluster @param {Context} context */
async function runKeepAlives(cluster, { generator, seconds }) {
  const { endpoint } = await leaderOf(cluster);
  const shape = { leases: 10_000, streams: 10, inFlight: 100 };
  // Grant the leases before the CPU time is read.
  await generator().run({ type: "keepAlives", endpoint, ...shape, seconds: 0.1 });
  const { result, cpuFor } = await runWithStableLeader(cluster, endpoint, () =>
    generator().run({ type: "keepAlives", endpoint, ...shape, seconds }),
  );
  const { renewed, perSecond, p50Ms, p99Ms, clientCpu } = result;
  return { perSecond, p50Ms, p99Ms, clientCpu, requests: renewed, ...cpuFor(renewed) };
}

/**
 * Puts every key once, unless the cluster already has them.
 * @param {Cluster} cluster
 * @param {Context} context
 * @param {import("../load/requests.mjs").Keys} keys
 */
export async function ensureKeys(cluster, context, keys) {
  const last = await withStore(cluster.endpoints, (client) =>
    client.range({ key: keyOf(keys, keys.count - 1) }),
  );
  if (last.count === 0) await putAll(cluster, context, keys);
}

/**
 * Puts every key once.
 * @param {Cluster} cluster
 * @param {Context} context
 * @param {import("../load/requests.mjs").Keys} keys
 * @param {"sequential" | "scattered"} order
 */
export async function putAll(cluster, { generator, valueBytes, say }, keys, order = "sequential") {
  const { endpoint } = await leaderOf(cluster);
  if (keys.count >= TOLD_KEYS) say(`${cluster.kind}: putting ${keys.count} keys`);
  /** @type {CallsJob} */
  const job = {
    type: "calls",
    endpoints: [endpoint],
    inFlight: 1_000,
    mix: { put: 1 },
    keys,
    order,
    valueBytes,
    requests: keys.count,
  };
  const { acknowledged, refused } = await generator().run(job, FILL_LIMIT_MS);
  checkNoneRefused(cluster, refused);
  check(cluster, "keys were put", { asked: keys.count, done: acknowledged["put"] ?? 0 });
}

/** Progress is shown for at least this many keys, because writing them takes long. */
const TOLD_KEYS = 50_000;
/** Timeout for filling. A million keys take one or two minutes on a slow disk. */
const FILL_LIMIT_MS = 900_000;
