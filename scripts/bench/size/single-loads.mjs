// @ts-check
/** Random gets, paged lists and overwrites, each alone. Another process reads one cached key meanwhile. */
import { existsSync, readFileSync } from "node:fs";
import { LoadGeneratorProcess } from "../store/generator.mjs";
import { Histogram } from "../store/load/histogram.mjs";

const IN_FLIGHT = 32;

/**
 * Each load runs for `seconds`, after a warm-up of the same length.
 * @param {import("../shared/clusters.mjs").Cluster} cluster
 * @param {{ get: () => Promise<void>, list: () => Promise<number>, overwrite: () => Promise<void>, cachedKey: string }} requests
 * @param {number} seconds
 */
export async function runSingleLoads(cluster, { get, list, overwrite, cachedKey: key }, seconds) {
  const prober = new LoadGeneratorProcess();
  const [endpoint = ""] = cluster.endpoints;
  const probe = async () => (await prober.run({ type: "probe", endpoint, key, seconds })).p99Ms;
  /** @param {() => Promise<void>} send */
  const measure = async (send) => {
    await Promise.all([repeatFor(seconds, send), probe()]);
    const busiestThread = cluster.watchBusiestThread();
    const costPer = watchCost(cluster);
    const [load, cachedP99Ms] = await Promise.all([repeatFor(seconds, send), probe()]);
    return {
      ...load,
      ...costPer(load.count),
      cachedP99Ms,
      threadMicros: busiestThread() / load.count,
    };
  };
  try {
    const gets = await measure(get);
    const idleP99Ms = await probe();
    const lists = await measureLists(cluster, list, seconds);
    return { gets, idleP99Ms, lists, puts: await measure(overwrite) };
  } finally {
    await prober.stop();
  }
}

/**
 * Sends one list at a time, without a warm-up. The costs are those of one key.
 * @param {import("../shared/clusters.mjs").Cluster} cluster
 * @param {() => Promise<number>} list
 * @param {number} seconds
 */
async function measureLists(cluster, list, seconds) {
  const costPer = watchCost(cluster);
  const began = performance.now();
  let keys = 0;
  while (performance.now() < began + seconds * 1_000) keys += await list();
  return { keysPerSecond: (keys * 1_000) / (performance.now() - began), ...costPer(keys) };
}

/**
 * Starts a measurement of the member's process. The result divides its costs by a number of operations.
 * @param {import("../shared/clusters.mjs").Cluster} cluster
 */
function watchCost(cluster) {
  const file = `/proc/${cluster.members[0]?.child?.pid}/io`;
  const read = () => {
    const text = existsSync(file) ? readFileSync(file, "utf8") : "";
    /** @param {string} name */
    const field = (name) => Number(new RegExp(`^${name}: (\\d+)`, "m").exec(text)?.[1]);
    return { cpu: cluster.cpuMicros, calls: field("rchar"), disk: field("read_bytes") };
  };
  const before = read();
  return (/** @type {number} */ count) => {
    const after = read();
    return {
      cpuMicros: (after.cpu - before.cpu) / count,
      readBytes: (after.calls - before.calls) / count,
      diskBytes: (after.disk - before.disk) / count,
    };
  };
}

/** @param {number} seconds @param {() => Promise<void>} send */
async function repeatFor(seconds, send) {
  const times = new Histogram();
  const began = performance.now();
  const repeat = async () => {
    for (let sentAt = began; sentAt < began + seconds * 1_000; sentAt = performance.now()) {
      await send();
      times.record(performance.now() - sentAt);
    }
  };
  await Promise.all(Array.from({ length: IN_FLIGHT }, repeat));
  const perSecond = (times.count * 1_000) / (performance.now() - began);
  return { count: times.count, perSecond, ...times.summary() };
}
