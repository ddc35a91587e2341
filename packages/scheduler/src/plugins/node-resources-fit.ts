/**
 * Checks that a node has enough free resources for the pod, and prefers nodes with a low
 * utilization.
 */
import { type Amounts, amountsOf } from "../framework/amounts.ts";
import {
  type CandidateNode,
  type FilterPlugin,
  MAX_SCORE,
  type Refusal,
  type ScorePlugin,
} from "../framework/plugin.ts";
import { type PodInfo, priorityOf } from "../framework/pod-info.ts";
import { classOfResource, extendedResourcesOf } from "./dynamic-resources/extended-resources.ts";

const SCORED = ["cpu", "memory"] as const;

export const nodeResourcesFit: FilterPlugin & ScorePlugin = {
  name: "NodeResourcesFit",
  helpedBy: ["node-added", "node-allocatable", "pod-removed", "devices-changed"],
  weight: 1,
  isLocal: true,
  sign: ({ requests, nonZeroRequests }) => JSON.stringify([requests, nonZeroRequests]),
  helps: (pod, { event, node, nodeBefore, waiting }) => {
    const { requests } = pod;
    // A device class may provide a resource that the node does not count.
    if (extendedResourcesOf(pod.pod).some((name) => !node?.allocatable[name])) return true;
    // A change does not help if even the empty node is too small.
    if (!node || !fitsAllocatable(requests, node.allocatable)) return false;
    if (event === "pod-removed") return fitsAfterPreemption(node, pod, waiting?.(pod) ?? []);
    if (event !== "node-allocatable") return true;
    const before = amountsOf(nodeBefore?.status?.allocatable);
    return ["pods", ...Object.keys(requests)].some(
      (name) => (node.allocatable[name] ?? 0) > (before[name] ?? 0),
    );
  },
  filter: ({ requests }, { devices }) => {
    const asked = Object.entries(requests).filter(([, amount]) => amount > 0);
    const ofClasses = asked.filter(([name]) => classOfResource(name, devices) !== undefined);
    if (ofClasses.length === 0) return (node) => checkResources(asked, node);
    // DynamicResources checks these resources, unless the node has them from a device plug-in.
    return (node) =>
      checkResources(
        asked.filter((one) => !ofClasses.includes(one) || node.allocatable[one[0]]),
        node,
      );
  },
  score: ({ nonZeroRequests }) => ({ score: (node) => leastAllocated(nonZeroRequests, node) }),
};

/**
 * Whether the pod fits after all lower-priority pods are evicted and the `waiting` pods are added.
 */
function fitsAfterPreemption(
  node: CandidateNode,
  pod: PodInfo,
  waiting: readonly PodInfo[],
): boolean {
  const priority = priorityOf(pod.pod);
  const kept = [...waiting];
  for (const one of node.pods()) if (priorityOf(one.pod) >= priority) kept.push(one);
  if (kept.length >= (node.allocatable["pods"] ?? 0)) return false;
  return Object.entries(pod.requests).every(([name, amount]) => {
    const taken = kept.reduce((sum, { requests }) => sum + (requests[name] ?? 0), 0);
    return amount === 0 || amount <= (node.allocatable[name] ?? 0) - taken;
  });
}

function fitsAllocatable(asked: Amounts, allocatable: Amounts): boolean {
  if ((allocatable["pods"] ?? 0) < 1) return false;
  return Object.entries(asked).every(([name, amount]) => amount <= (allocatable[name] ?? 0));
}

/**
 * The missing resources. Not resolvable by evictions if the pod requests more than the whole node
 * has.
 */
function checkResources(
  asked: readonly (readonly [name: string, amount: number])[],
  { allocatable, requested, podCount }: CandidateNode,
): Refusal | undefined {
  const reasons: string[] = [];
  let resolvable = true;
  if (podCount + 1 > (allocatable["pods"] ?? 0)) reasons.push("Too many pods");
  for (const [name, amount] of asked) {
    const all = allocatable[name] ?? 0;
    if (amount <= all - (requested[name] ?? 0)) continue;
    reasons.push(`Insufficient ${name}`);
    if (amount > all) resolvable = false;
  }
  return reasons.length === 0 ? undefined : { reasons, resolvable };
}

/**
 * The average percentage of CPU and memory that would remain free (kube-scheduler's
 * LeastAllocated).
 */
function leastAllocated(asked: Amounts, node: CandidateNode): number {
  let sum = 0;
  let count = 0;
  for (const name of SCORED) {
    const all = node.allocatable[name] ?? 0;
    if (all === 0) continue;
    count++;
    const used = (node.nonZeroRequested[name] ?? 0) + (asked[name] ?? 0);
    if (used <= all) sum += Math.floor(((all - used) * MAX_SCORE) / all);
  }
  return count === 0 ? 0 : Math.floor(sum / count);
}
