// @ts-check
/**
 * Work that all loads have in common: finding the leader, and checking the results against the
 * store.
 */
import { realClock } from "@sagong/base/real";
import { createEtcdClient } from "@sagong/kv/client";

/** @typedef {import("../shared/clusters.mjs").Cluster} Cluster */
/** @typedef {import("@sagong/kv/client").EtcdClient} EtcdClient */
/**
 * @typedef {object} CpuTimes
 * @property {number} cpuMicros of all members
 * @property {number} threadMicros of their busiest thread
 */

/** A key that no load writes. */
const NO_KEY = new TextEncoder().encode("bench/nothing");

/**
 * @template T
 * @param {readonly string[]} endpoints
 * @param {(client: EtcdClient) => Promise<T>} work
 */
export async function withStore(endpoints, work) {
  const client = createEtcdClient({ endpoints }, { clock: realClock() });
  try {
    return await work(client);
  } finally {
    await client.close();
  }
}

/** @param {Cluster} cluster */
export async function leaderOf(cluster) {
  for (const member of cluster.running) {
    const status = await withStore([member.endpoint], (client) => client.status());
    if (status.header?.memberId === status.leader) return member;
  }
  throw new Error(`${cluster.kind} has no leader`);
}

/**
 * Runs `work` and rejects if the leader changed in the meantime. Such a run would measure an
 * election instead of the load.
 * @template T
 * @param {Cluster} cluster
 * @param {string} endpoint
 * @param {() => Promise<T>} work
 * @returns {Promise<{ result: T, revisions: number, cpuFor: (count: number) => CpuTimes }>} `revisions`:
 * increase of the store's revision; `cpuFor`: the CPU time for each of so many operations
 */
export function runWithStableLeader(cluster, endpoint, work) {
  return withStore([endpoint], async (client) => {
    const before = await headerOf(client);
    const cpuBefore = cluster.cpuMicros;
    const busiestThread = cluster.watchBusiestThread();
    const result = await work();
    const cpuMicros = cluster.cpuMicros - cpuBefore;
    const threadMicros = busiestThread();
    const cpuFor = (/** @type {number} */ count) => ({
      cpuMicros: cpuMicros / count,
      threadMicros: threadMicros / count,
    });
    const after = await headerOf(client);
    if (before.raftTerm !== after.raftTerm) {
      throw new Error(`${cluster.kind} changed its leader during the run`);
    }
    return { result, revisions: after.revision - before.revision, cpuFor };
  });
}

/** @param {EtcdClient} client */
export async function headerOf(client) {
  // A linearizable read, so the revision includes everything that was acknowledged.
  const { header } = await client.range({ key: NO_KEY });
  if (header === undefined) throw new Error("Cannot read the store's revision: no header");
  return header;
}

/**
 * @param {Cluster} cluster
 * @param {string} what
 * @param {{ done: number, asked: number }} counts
 */
export function check({ kind }, what, { done, asked }) {
  if (asked !== done) throw new Error(`${kind}: ${done} ${what}, expected ${asked}`);
}

/**
 * Throws if any call was refused, because a run with refusals measures something else.
 * @param {Cluster} cluster
 * @param {Readonly<Record<string, number>>} refused
 */
export function checkNoneRefused({ kind }, refused) {
  const texts = Object.entries(refused).map(([text, count]) => `${count} × ${text}`);
  if (texts.length > 0) throw new Error(`${kind} refused calls: ${texts.join("; ")}`);
}
