// @ts-check
/**
 * Kills the leader with `kill -9` and measures the time until a put that was sent after the kill is
 * acknowledged. The client tries every endpoint every few milliseconds. Both products use the same
 * heartbeat and election timeouts as in all other benchmarks. Afterwards the member is started
 * again, and the next kill waits until all members are healthy.
 */
import { PutRequest } from "@sagong/kv/client";
import { openConnection } from "../load/connection.mjs";
import { withPrefix } from "../load/message-cutter.mjs";
import { leaderOf, withStore } from "../measure.mjs";
import { median, quantile } from "../../shared/statistics.mjs";

/** @typedef {import("./load.mjs").Context} Context */
/** @typedef {import("../../shared/clusters.mjs").Cluster} Cluster */
/** @typedef {import("../load/connection.mjs").Connection} Connection */

/** Number of kills per run. */
const KILLS = 3;
const PROBE_EVERY_MS = 5;
/**
 * Timeout of one put. A put that a follower forwarded to the dead leader is lost, and etcd reports
 * this only after 7 s. A client that waits for it would measure this timeout and not the cluster.
 * This client gives up earlier and has newer puts in flight.
 */
const PROBE_LIMIT_MS = 500;
/** Time for which the cluster works normally before each kill. */
const CALM_MS = 500;
const LIMIT_MS = 30_000;
const KEY = new TextEncoder().encode("bench/failover");

/** @type {readonly import("./load.mjs").Load[]} */
export const FAILOVER_LOADS = [
  {
    name: "failover",
    title: "leader killed → next acknowledged put",
    suite: "failover",
    members: [3, 5],
    isCold: true,
    figures: [{ key: "ms", title: "", unit: "ms", better: "less", goal: 1 }],
    run,
  },
];

/** @param {Cluster} cluster @param {Context} context */
async function run(cluster, context) {
  const times = [];
  for (let kill = 0; kill < KILLS; kill++) times.push(await killLeader(cluster, context));
  return { ms: median(times), worstMs: quantile(times, 1), kills: KILLS };
}

/** @param {Cluster} cluster @param {Context} context */
async function killLeader(cluster, { valueBytes }) {
  const leader = await leaderOf(cluster);
  const before = await revisionOf(cluster);
  const framed = withPrefix(
    PutRequest.encode(PutRequest.create({ key: KEY, value: new Uint8Array(valueBytes) })),
  );
  const probes = await Promise.all(
    cluster.members.map(async ({ endpoint }) => new Probe(await openConnection(endpoint), framed)),
  );
  const timer = setInterval(() => {
    for (const probe of probes) probe.send();
  }, PROBE_EVERY_MS);
  try {
    await new Promise((resolve) => setTimeout(resolve, CALM_MS));
    const killedAt = performance.now();
    const acknowledged = Promise.any(probes.map((probe) => probe.acknowledgedAfter(killedAt)));
    await cluster.stopMember(leader, "SIGKILL");
    const limit = new Promise((_, reject) => {
      setTimeout(
        () => reject(new Error(`no put was acknowledged in ${LIMIT_MS} ms`)),
        LIMIT_MS,
      ).unref();
    });
    await Promise.race([acknowledged, limit]);
    const ms = (await acknowledged) - killedAt;
    clearInterval(timer);
    cluster.startMember(leader);
    await cluster.ready();
    await checkPuts(cluster, probes, before);
    return ms;
  } finally {
    clearInterval(timer);
    for (const probe of probes) probe.close();
  }
}

/** @param {Cluster} cluster */
async function revisionOf(cluster) {
  const { header } = await withStore(cluster.endpoints, (client) => client.range({ key: KEY }));
  return header?.revision ?? 0;
}

/**
 * Checks that every acknowledged put exists. A refused or unanswered put may exist or not.
 * @param {Cluster} cluster
 * @param {readonly Probe[]} probes
 * @param {number} before revision
 */
async function checkPuts(cluster, probes, before) {
  const sum = (/** @type {(probe: Probe) => number} */ count) =>
    probes.reduce((all, probe) => all + count(probe), 0);
  const acknowledged = sum((probe) => probe.acknowledged);
  const sent = sum((probe) => probe.sent);
  const applied = (await revisionOf(cluster)) - before;
  if (applied >= acknowledged && applied <= sent) return;
  throw new Error(
    `${cluster.kind}: ${applied} puts were applied, expected ${acknowledged} acknowledged to ${sent} sent`,
  );
}

/** Sends puts to one endpoint while the endpoint exists. */
class Probe {
  sent = 0;
  acknowledged = 0;
  #connection;
  #framed;
  #after = Infinity;
  /** @type {(at: number) => void} */
  #onAcknowledged = () => {};

  /** @param {Connection} connection @param {Buffer} framed */
  constructor(connection, framed) {
    this.#connection = connection;
    this.#framed = framed;
  }

  send() {
    const connection = this.#connection;
    if (connection.failure) return;
    const sentAt = performance.now();
    this.sent++;
    const id = connection.call("/etcdserverpb.KV/Put", this.#framed, {
      onMessage: () => {},
      onEnd: (status) => {
        clearTimeout(timer);
        if (status !== 0) return;
        this.acknowledged++;
        if (sentAt > this.#after) this.#onAcknowledged(performance.now());
      },
    });
    const timer = setTimeout(() => connection.cancel(id), PROBE_LIMIT_MS);
  }

  /**
   * Returns the acknowledgement time of the first put that was sent after `at`.
   * @param {number} at
   * @returns {Promise<number>}
   */
  acknowledgedAfter(at) {
    this.#after = at;
    return new Promise((resolve) => {
      this.#onAcknowledged = resolve;
    });
  }

  close() {
    this.#connection.close();
  }
}
