/**
 * Decides whether this node accepts a pod that was assigned to it, by the scheduler or by
 * `nodeName` (the kubelet's lifecycle/predicate.go). Uses the scheduler's own plugins. Pure.
 */
import { type Stored, tolerates } from "@sagong/api";
import type { Node, Pod } from "@sagong/api/gen/core-v1";
import { isClaimedResource } from "@sagong/api/types";
import {
  type CandidateNode,
  NodeInfo,
  type NodeLocalFilterPlugin,
  type PodInfo,
  podInfoOf,
} from "@sagong/scheduler/framework";
import { nodeAffinity, nodePorts } from "@sagong/scheduler/plugins";
import type { PendingResize } from "./resize/pod-allocation.ts";
import { forbiddenSysctl } from "./safe-sysctls.ts";

/** The status reason and message for a refused pod. Such a pod never runs on this node. */
export interface Refusal {
  readonly reason: string;
  readonly message: string;
}

export interface NodeAdmissionState {
  /** Must include labels, taints and allocatable resources. */
  readonly node: Node;
  /** All other pods that run on this node or are about to. */
  readonly pods: readonly Pod[];
  /**
   * Whether the pod's runtime applies sysctls. Other runtimes ignore sysctls and report that they
   * did.
   */
  readonly appliesSysctls?: boolean;
}

const OS_LABEL = "kubernetes.io/os";

/** Returns the first reason to refuse the pod, or undefined if the pod may run. */
export function admitPod(pod: Pod, room: NodeAdmissionState): Refusal | undefined {
  const { node } = room;
  const candidate = candidateNodeOf(room);
  const asked = podInfoOf(pod);
  return (
    (room.appliesSysctls ? checkSysctls(pod) : undefined) ??
    checkOperatingSystem(pod, node) ??
    checkResourceFit(asked, candidate) ??
    checkFilterPlugin(nodeAffinity, asked, candidate) ??
    checkFilterPlugin(nodePorts, asked, candidate) ??
    checkTaints(pod, node)
  );
}

/**
 * Checks a requested resize of a running pod (KEP-1287). Returns undefined if the node has enough
 * resources.
 */
export function admitResize(pod: Pod, room: NodeAdmissionState): PendingResize | undefined {
  const candidate = candidateNodeOf(room);
  const asked = podInfoOf(withoutStatus(pod));
  for (const name of ["memory", "cpu"]) {
    const [requested = 0, capacity = 0] = [asked.requests[name], candidate.allocatable[name]];
    if (requested <= capacity) continue;
    const message = `Node didn't have enough capacity: ${name}, requested: ${requested}, capacity: ${capacity}`;
    return { reason: "Infeasible", message };
  }
  const lacking = checkResourceFit(asked, candidate);
  return lacking && { reason: "Deferred", message: lacking.message };
}

function candidateNodeOf({ node, pods }: NodeAdmissionState): CandidateNode {
  const info = new NodeInfo();
  info.node = node as Stored<Node>; // The filters need neither its UID nor its version.
  for (const other of pods) info.add(podInfoOf(withoutStatus(other)));
  return info as CandidateNode; // The node was set above.
}

/**
 * Removes the pod's API status, which may be outdated. The node itself knows the allocated
 * resources.
 */
function withoutStatus({ status: _status, ...pod }: Pod): Pod {
  return pod;
}

function checkSysctls(pod: Pod): Refusal | undefined {
  const message = forbiddenSysctl(pod);
  return message === undefined ? undefined : { reason: "SysctlForbidden", message };
}

function checkOperatingSystem({ metadata, spec }: Pod, node: Node): Refusal | undefined {
  const system = node.status?.nodeInfo?.operatingSystem;
  const label = metadata.labels?.[OS_LABEL];
  if (label !== undefined && label !== (node.metadata.labels?.[OS_LABEL] ?? system)) {
    const message = "Failed to admit pod as the `kubernetes.io/os` label doesn't match node label";
    return { reason: "PodOSSelectorNodeLabelDoesNotMatch", message };
  }
  if (spec?.os === undefined || spec.os.name === system) return undefined;
  const message = "Failed to admit pod as the OS field doesn't match node OS";
  return { reason: "PodOSNotSupported", message };
}

function checkResourceFit(
  { pod, requests }: PodInfo,
  { allocatable, requested, podCount }: CandidateNode,
): Refusal | undefined {
  const amounts = [
    { name: "pods", amount: 1, used: podCount },
    ...Object.entries(requests).map(([name, amount]) => ({
      name,
      amount,
      used: requested[name] ?? 0,
    })),
  ];
  for (const { name, amount, used } of amounts) {
    const capacity = allocatable[name];
    // Extended resources that this node does not count, such as devices, are checked elsewhere.
    if (capacity === undefined && isExtendedResource(name)) continue;
    if (isClaimedResource(pod, name)) continue;
    if (amount === 0 || amount <= (capacity ?? 0) - used) continue;
    return {
      reason: `OutOf${name}`,
      message: `Node didn't have enough resource: ${name}, requested: ${amount}, used: ${used}, capacity: ${capacity ?? 0}`,
    };
  }
  return undefined;
}

function isExtendedResource(name: string): boolean {
  return name.includes("/") && !name.includes("kubernetes.io/");
}

function checkFilterPlugin(
  plugin: NodeLocalFilterPlugin,
  asked: PodInfo,
  node: CandidateNode,
): Refusal | undefined {
  const [why] = plugin.filter(asked)?.(node)?.reasons ?? [];
  return why === undefined ? undefined : predicateRefusal(plugin.name, why);
}

/** Only NoExecute taints matter here. Other effects concern scheduling. */
function checkTaints(pod: Pod, { spec }: Node): Refusal | undefined {
  const taints = (spec?.taints ?? []).filter(({ effect }) => effect === "NoExecute");
  if (taints.every((taint) => tolerates(pod, taint))) return undefined;
  return predicateRefusal("TaintToleration", "node(s) had taints that the pod didn't tolerate");
}

function predicateRefusal(name: string, why: string): Refusal {
  return { reason: name, message: `Predicate ${name} failed: ${why}` };
}
