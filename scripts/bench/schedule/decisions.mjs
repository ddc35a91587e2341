// @ts-check
/**
 * Measures scheduling decisions alone, in this process without an API server and a store. This
 * shows the cost of the scheduler's own code, which the load of the whole system would hide. Pods
 * are placed one after another and stay.
 */
import { root } from "../../lib/prepare.mjs";
import { median, quantile } from "../shared/statistics.mjs";
import { numberedName } from "./many-objects.mjs";

/** @typedef {import("./workloads.mjs").Workload} Workload */

/**
 * @param {Workload} workload
 * @param {string} [checkout] default: this checkout
 */
export async function measureDecisions(workload, checkout = root) {
  const at = `${checkout}/packages/scheduler/dist`;
  const { ClusterCache } = await import(`${at}/framework/cluster-cache.js`);
  const { podInfoOf } = await import(`${at}/framework/pod-info.js`);
  const { DEFAULT_PLUGINS: plugins } = await import(`${at}/plugins/default-plugins.js`);
  const { chooseNode } = await import(`${at}/framework/choose-node.js`);
  const { seededRandom } = await import(`${checkout}/packages/base/dist/index.js`);
  const { nodes, zones, placed, pods, placedSpec, spec, labels } = workload;
  const cache = new ClusterCache();
  cache.setNamespace("default", {});
  for (let i = 0; i < nodes; i++) {
    const name = numberedName("node", i);
    cache.setNode(name, node(name, `zone-${i % zones}`));
  }
  for (let i = 0; i < placed; i++)
    cache.setPod(pod(numberedName("old", i), labels, placedSpec), numberedName("node", i % nodes));
  const random = seededRandom(1);
  const options = { plugins, random, start: 0, memory: cache.memory };
  /** @type {number[]} */
  const times = [];
  let unplaced = 0;
  const before = process.cpuUsage();
  for (let i = 0; i < pods; i++) {
    // Each pod is a separate object, like those from the API server.
    const one = pod(numberedName("new", i), labels, structuredClone(spec));
    const began = performance.now();
    const info = podInfoOf(one);
    const choice = chooseNode(info, cache, options);
    options.start = (options.start + choice.examined) % nodes;
    if (choice.kind === "node") cache.setPod(one, choice.nodeName, info);
    else unplaced++;
    times.push((performance.now() - began) * 1_000);
  }
  const { user, system } = process.cpuUsage(before);
  return {
    cpuMicros: (user + system) / pods,
    p50Micros: median(times),
    p99Micros: quantile(times, 0.99),
    unplaced,
    heapBytes: process.memoryUsage().heapUsed,
  };
}

/** @param {string} name @param {string} zone */
function node(name, zone) {
  const labels = { "kubernetes.io/hostname": name, "topology.kubernetes.io/zone": zone };
  const allocatable = { cpu: "4", memory: "32Gi", pods: "110" };
  return { metadata: { name, uid: `uid-${name}`, labels }, status: { allocatable } };
}

/** @param {string} name @param {Readonly<Record<string, string>>} labels @param {Workload["spec"]} spec */
function pod(name, labels, spec) {
  const metadata = { name, namespace: "default", uid: `uid-${name}`, labels, generation: 1 };
  // The API server fills in this field.
  const priority = spec?.priorityClassName ? 10 : 0;
  return { metadata, spec: { ...spec, priority } };
}
