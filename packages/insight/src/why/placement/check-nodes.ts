/**
 * Checks which nodes accept a pod. That needs all pods of the cluster. If the scheduler has refused
 * all nodes already, the most promising ones are enough to show why. Pure.
 */
import { NODES, PODS } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { FilterPlugin } from "@sagong/scheduler/framework";
import type { Facts } from "../facts.ts";
import { type ClusterPart, clusterOf } from "./build-cluster-view.ts";
import { checkPlacement, type Placement } from "./check-placement.ts";

/** Clusters up to this size are always checked completely. */
const MAX_NODES = 50;
const SAMPLED_NODES = 15;

/** Undefined if something cannot be read. The result lacks nodes only if none accepts the pod. */
export function checkNodes(
  facts: Facts,
  pod: Pod,
  filters: readonly FilterPlugin[],
): Placement | undefined {
  const check = (part?: ClusterPart): Placement | undefined => {
    const cluster = clusterOf(facts, pod, part);
    return cluster && checkPlacement(pod, cluster, filters);
  };
  const all = facts.list(NODES);
  if (!all) return undefined;
  if (!facts.samplesNodes || all.length <= MAX_NODES || !allowsSample(pod)) return check();
  const empty = check({ nodes: all, pods: [] });
  if (!empty || empty.rejection !== undefined) return empty;
  const names = empty.nodes
    .toSorted((a, b) => a.obstacles.length - b.obstacles.length)
    .slice(0, SAMPLED_NODES)
    .map(({ node }) => node);
  const lists = names.map((name) =>
    facts.list(PODS, undefined, { fieldSelector: `spec.nodeName=${name}` }),
  );
  if (!lists.every((pods) => pods !== undefined)) return undefined;
  const nodes = all.filter(({ metadata }) => names.includes(metadata.name));
  const sample = check({ nodes, pods: lists.flat() });
  // The obstacle may be the anti-affinity of a pod on another node.
  if (sample?.nodes.some(({ obstacles }) => obstacles.length === 0)) return check();
  facts.noteUnchecked(`the obstacles of ${all.length - nodes.length} more nodes; add --nodes`);
  return sample;
}

/** Whether the scheduler has refused the pod, and none of its rules counts the pods of other nodes. */
function allowsSample({ spec, status }: Pod): boolean {
  const { affinity = {}, topologySpreadConstraints = [] } = spec ?? {};
  const countsPods =
    topologySpreadConstraints.some(
      ({ whenUnsatisfiable }) => whenUnsatisfiable === "DoNotSchedule",
    ) ||
    [affinity.podAffinity, affinity.podAntiAffinity].some(
      (one) => one?.requiredDuringSchedulingIgnoredDuringExecution?.length,
    );
  return !countsPods && (status?.conditions ?? []).some(({ reason }) => reason === "Unschedulable");
}
