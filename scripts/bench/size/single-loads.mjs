// @ts-check
/** Random gets alone, then overwrites alone. Another process reads one cached key meanwhile. */
import { LoadGeneratorProcess } from "../store/generator.mjs";
import { Histogram } from "../store/load/histogram.mjs";

const IN_FLIGHT = 32;

/**
 * Each load runs for `seconds`, after a warm-up of the same length.
 * @param {import("../shared/clusters.mjs").Cluster} cluster
 * @param {{ get: () => Promise<void>, overwrite: () => Promise<void>, cachedKey: string }} requests
 * @param {number} seconds
 */
export async function runSingleLoads(cluster, { get, overwrite, cachedKey: key }, seconds) {
  const prober = new LoadGeneratorProcess();
  const [endpoint = ""] = cluster.endpoints;
  const probe = async () => (await prober.run({ type: "probe", endpoint, key, seconds })).p99Ms;
  /** @param {() => Promise<void>} send */
  const measure = async (send) => {
    await Promise.all([repeatFor(seconds, send), probe()]);
    const busiestThread = cluster.watchBusiestThread();
    const [load, cachedP99Ms] = await Promise.all([repeatFor(seconds, send), probe()]);
    return { ...load, cachedP99Ms, threadMicros: busiestThread() / load.count };
  };
  try {
    const gets = await measure(get);
    const idleP99Ms = await probe();
    return { gets, idleP99Ms, puts: await measure(overwrite) };
  } finally {
    await prober.stop();
  }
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
