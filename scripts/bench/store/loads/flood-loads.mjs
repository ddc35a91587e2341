// @ts-check
/**
 * A quiet client beside a flood, both at the leader. The quiet client gets and puts one key at a
 * steady rate, and renews a short lease. Its times are taken first on the idle store, and then
 * during the flood. The flood comes from another address with many connections, or shares the quiet
 * client's one connection, as in kube-apiserver.
 */
import { setTimeout as sleep } from "node:timers/promises";
import { LeaseKeepAliveRequest, WatchCreateRequest, WatchRequest } from "@sagong/kv/client";
import { openConnection } from "../load/connection.mjs";
import { withPrefix } from "../load/message-cutter.mjs";
import { keyOf, LargeRangeRequests, PutRequests, RangeRequests } from "../load/requests.mjs";
import { leaderOf, runWithStableLeader, withStore } from "../measure.mjs";
import { CallProbe } from "../prober.mjs";
import { ensureKeys } from "./call-loads.mjs";

/** @typedef {import("./load.mjs").Load} Load */
/** @typedef {import("./load.mjs").Context} Context */
/** @typedef {import("../load/connection.mjs").Connection} Connection */
/**
 * Sends a flood for `seconds`, and returns its operations per second.
 * @typedef {(target: { endpoint: string, connection: Connection, seconds: number }, context: Context) => Promise<number>} Flood
 */

const QUIET_KEYS = { prefix: "bench/quiet/", count: 1, bytes: 32 };
const LISTED_KEYS = { prefix: "bench/listed/", count: 10_000, bytes: 32 };
const WRITTEN_KEYS = { prefix: "bench/flood/", count: 16, bytes: 32 };
const LARGE_VALUE_BYTES = 500_000;
const CONNECTIONS = 16;
const LARGE_IN_FLIGHT = 64;
const SMALL_IN_FLIGHT = 1_600;
const WATCHES = 10_000;
/** Only Linux has this address without setup. Elsewhere, both clients have the same address. */
const QUIET_ADDRESS = process.platform === "linux" ? "127.0.0.2" : undefined;
const EVERY_MS = 10;
/** The shortest TTL that etcd grants. Its client renews after a third of the TTL. */
const LEASE_SECONDS = 2;
/** The flood's start is not measured: it opens its connections, and sends all its calls at once. */
const RAMP_SECONDS = 0.5;
const SLOWDOWN_LIMIT = 3;
const MS = 1_000;

/** @type {readonly Load[]} */
export const FLOOD_LOADS = [
  floodLoad("ranges", "ranges of 10,000 keys", callFlood("range of all", LARGE_IN_FLIGHT)),
  floodLoad("writes", "puts of 500 kB", callFlood("put", LARGE_IN_FLIGHT, LARGE_VALUE_BYTES)),
  floodLoad("gets", "small gets", callFlood("range linearizable", SMALL_IN_FLIGHT)),
  floodLoad("puts", "small puts", callFlood("put", SMALL_IN_FLIGHT)),
  floodLoad("events", "events for 10,000 watchers", async ({ endpoint, seconds }, context) => {
    const { perSecond } = await context.generator().run({
      type: "watch",
      endpoints: [endpoint],
      writeTo: endpoint,
      keys: WRITTEN_KEYS,
      watchersPerKey: WATCHES / WRITTEN_KEYS.count,
      connections: CONNECTIONS,
      streams: 10,
      valueBytes: context.valueBytes,
      window: LARGE_IN_FLIGHT,
      seconds,
    });
    return perSecond;
  }),
  floodLoad(
    "shared ranges",
    "ranges of 10,000 keys on its connection",
    sharedFlood(new LargeRangeRequests(LISTED_KEYS, LISTED_KEYS)),
  ),
  floodLoad(
    "shared writes",
    "puts of 500 kB on its connection",
    sharedFlood(new PutRequests(WRITTEN_KEYS, LARGE_VALUE_BYTES)),
  ),
  floodLoad("shared watches", "new watches on its connection", createWatches),
];

/** @param {string} name @param {string} title @param {Flood} flood @returns {Load} */
function floodLoad(name, title, flood) {
  const better = /** @type {const} */ ("less");
  return {
    name: `flood ${name}`,
    title: `a quiet client beside ${title}`,
    suite: "stalls",
    figures: [
      { key: "getP99Ms", title: "get p99", unit: "ms", better },
      { key: "getSlowdown", title: "get p99 to idle", unit: "×", better, limit: SLOWDOWN_LIMIT },
      { key: "putP99Ms", title: "put p99", unit: "ms", better },
      { key: "putSlowdown", title: "put p99 to idle", unit: "×", better, limit: SLOWDOWN_LIMIT },
      { key: "lostLeases", title: "lost leases", unit: "", better, limit: 0 },
      { key: "floodPerSecond", title: "the flood", unit: "/s", better: "more" },
    ],
    run: async (cluster, context) => {
      await ensureKeys(cluster, context, LISTED_KEYS);
      const { endpoint } = await leaderOf(cluster);
      const measure = () => measureBeside(flood, endpoint, context);
      return (await runWithStableLeader(cluster, endpoint, measure)).result;
    },
  };
}

/** @param {Flood} flood @param {string} endpoint @param {Context} context */
function measureBeside(flood, endpoint, context) {
  const { seconds } = context;
  return withStore([endpoint], async (client) => {
    const { id } = await client.leaseGrant({ ttl: LEASE_SECONDS });
    const connection = await openConnection(endpoint, QUIET_ADDRESS);
    const renewals = renewLease(connection, id);
    try {
      const idle = await probe(connection, context);
      const [floodPerSecond, busy] = await Promise.all([
        flood({ endpoint, connection, seconds: seconds + RAMP_SECONDS }, context),
        sleep(RAMP_SECONDS * MS).then(() => probe(connection, context)),
      ]);
      const { ttl, header } = await client.leaseTimeToLive({ id });
      // The flood's old values would fill the disk.
      await client.compact({ revision: header?.revision ?? 0, physical: true });
      return {
        ...busy,
        getSlowdown: busy.getP99Ms / idle.getP99Ms,
        putSlowdown: busy.putP99Ms / idle.putP99Ms,
        lostLeases: Number(ttl < 0),
        floodPerSecond,
      };
    } finally {
      clearInterval(renewals);
      connection.close();
    }
  });
}

/** @param {Connection} connection @param {bigint} id */
function renewLease(connection, id) {
  const framed = withPrefix(LeaseKeepAliveRequest.encode({ id }));
  // The lease's TTL at the end shows whether the renewals have worked.
  const ignored = { onMessage: () => {}, onEnd: () => {} };
  const stream = connection.stream("/etcdserverpb.Lease/LeaseKeepAlive", ignored);
  return setInterval(() => stream.send(framed), (LEASE_SECONDS * MS) / 3);
}

/** Sends linearizable gets and puts in turn. @param {Connection} connection @param {Context} context */
async function probe(connection, { seconds, valueBytes }) {
  const probeOf = (/** @type {import("../load/requests.mjs").Requests} */ requests) =>
    new CallProbe(connection, requests.path, requests.next(0));
  const gets = probeOf(new RangeRequests(QUIET_KEYS, { serializable: false }));
  const puts = probeOf(new PutRequests(QUIET_KEYS, valueBytes));
  let calls = 0;
  const timer = setInterval(() => (calls++ % 2 === 0 ? gets : puts).send(), EVERY_MS / 2);
  await sleep(seconds * MS);
  clearInterval(timer);
  return { getP99Ms: gets.finish().summary().p99Ms, putP99Ms: puts.finish().summary().p99Ms };
}

/**
 * @param {import("../load/run-calls.mjs").CallKind} kind
 * @param {number} inFlight
 * @param {number} [valueBytes]
 * @returns {Flood}
 */
function callFlood(kind, inFlight, valueBytes) {
  return async ({ endpoint, seconds }, context) => {
    const { perSecond } = await context.generator().run({
      type: "calls",
      endpoints: Array.from({ length: CONNECTIONS }, () => endpoint),
      inFlight,
      mix: { [kind]: 1 },
      keys: kind === "put" ? WRITTEN_KEYS : LISTED_KEYS,
      order: "random",
      valueBytes: valueBytes ?? context.valueBytes,
      seconds,
    });
    return perSecond;
  };
}

/** @param {import("../load/requests.mjs").Requests} requests @returns {Flood} */
function sharedFlood(requests) {
  return ({ connection, seconds }) =>
    repeat({ seconds, inFlight: LARGE_IN_FLIGHT }, (done) => {
      const onEnd = (/** @type {number} */ status) => done(Number(status === 0));
      connection.call(requests.path, requests.next(0), { onMessage: () => {}, onEnd });
    });
}

/** Fills one stream after another with watches, and cancels it. @type {Flood} */
function createWatches({ connection, seconds }) {
  const value = WatchCreateRequest.create({ key: keyOf(WRITTEN_KEYS, 0) });
  const one = withPrefix(WatchRequest.encode({ requestUnion: { kind: "createRequest", value } }));
  const all = Buffer.concat(Array.from({ length: WATCHES }, () => one));
  return repeat({ seconds, inFlight: 1 }, (done) => {
    let created = 0;
    const stream = connection.stream("/etcdserverpb.Watch/Watch", {
      onMessage: () => {
        if (++created < WATCHES) return;
        stream.cancel();
        done(created);
      },
      onEnd: () => done(created),
    });
    stream.send(all);
  });
}

/**
 * Keeps calls in flight, and returns their successful operations per second.
 * @param {{ seconds: number, inFlight: number }} shape
 * @param {(done: (operations: number) => void) => void} call
 */
async function repeat({ seconds, inFlight }, call) {
  const beganMs = performance.now();
  let operations = 0;
  const loop = async () => {
    while (performance.now() - beganMs < seconds * MS) {
      const done = await new Promise(call);
      operations += done;
    }
  };
  await Promise.all(Array.from({ length: inFlight }, loop));
  return operations / ((performance.now() - beganMs) / MS);
}
