/**
 * Interface of scheduling plugins, which are pure functions of a pod and a node. The extension
 * points are those of kube-scheduler. `filter` and `score` are called once per pod (PreFilter,
 * PreScore) and return a function for the nodes. Everything that only depends on the pod and the
 * cluster is therefore calculated once. They return undefined if the plugin does not apply to the
 * pod (Skip).
 */
import type { Node } from "@sagong/api/gen/core-v1";
import type { ClusterChange, ClusterEvent } from "./cluster-event.ts";
import type { ClusterView } from "./cluster-view.ts";
import type { NodeInfo } from "./node-info.ts";
import type { PodInfo } from "./pod-info.ts";

/** A node whose API object exists. */
export type CandidateNode = NodeInfo & { readonly node: Node };

export interface Refusal {
  /**
   * Reasons for the FailedScheduling event, for example `Insufficient cpu`. One for each missing
   * resource.
   */
  readonly reasons: readonly string[];
  /**
   * Whether removing pods from the node could help. True corresponds to kube-scheduler's
   * Unschedulable, false to UnschedulableAndUnresolvable.
   */
  readonly resolvable: boolean;
  /**
   * Whether the pod's own settings are at fault, so that the search ends and no other node is
   * chosen (kube-scheduler's Error). Default: false.
   */
  readonly isFatal?: boolean;
}

/** Difference between a modified copy of a node and the node in the cluster. */
export interface PodChange {
  /** Pods that were added to the copy. */
  readonly come: readonly PodInfo[];
  readonly gone: readonly PodInfo[];
}

/**
 * Checks a node. Returns undefined if the pod may run there. A filter that counts pods in the whole
 * cluster must take `change` into account, so that it can judge the effect of evictions.
 */
export type NodeFilter = (node: CandidateNode, change?: PodChange) => Refusal | undefined;

export interface PodSignature {
  /**
   * Returns everything that the plugin reads from a pod, as text (kube-scheduler's SignPlugin). A
   * verdict for one pod is then reused for all pods with the same signature. Without this function,
   * the plugin runs for each pod.
   */
  readonly sign?: (pod: PodInfo) => string;
  /**
   * Whether the verdict only depends on the node and its pods, and is therefore valid until they
   * change. Default: false.
   */
  readonly isLocal?: boolean;
}

export interface FilterPlugin extends PodSignature {
  readonly name: string;
  /**
   * Events that may help a pod that this plugin has refused. The pod is not tried again for other
   * events.
   */
  readonly helpedBy: readonly ClusterEvent[];
  /**
   * Whether a change may really help the pod (kube-scheduler's QueueingHintFn). Must return true in
   * case of doubt, because a pod that is never tried again waits forever. Default: always true.
   */
  helps?(pod: PodInfo, change: ClusterChange): boolean;
  /**
   * The only possible nodes, if the pod names them (PreFilterResult). An empty set means that the
   * pod's requirements contradict each other.
   */
  nodeNames?(pod: PodInfo): ReadonlySet<string> | undefined;
  /**
   * The reason why no node at all can accept the pod (refusal by PreFilter). Undefined if the nodes
   * must be checked.
   */
  rejects?(pod: PodInfo, cluster: ClusterView): string | undefined;
  filter(pod: PodInfo, cluster: ClusterView): NodeFilter | undefined;
}

/**
 * A filter that only depends on the node. Node agents also apply it to the pods assigned to them.
 */
export interface NodeLocalFilterPlugin extends FilterPlugin {
  filter(pod: PodInfo): NodeFilter | undefined;
}

export interface NodeScorer {
  score(node: CandidateNode): number;
  /** Scales raw scores to 0 … `MAX_SCORE`. Optional if they already have this range. */
  normalize?(scores: readonly number[]): readonly number[];
}

export interface ScorePlugin extends PodSignature {
  readonly name: string;
  readonly weight: number;
  /** Prepares the scoring of a pod. `fitting` contains the nodes that will be scored. */
  score(
    pod: PodInfo,
    cluster: ClusterView,
    fitting: readonly CandidateNode[],
  ): NodeScorer | undefined;
}

export interface Plugins {
  /** Filters in the order in which they are asked. The first refusal of a node is reported. */
  readonly filters: readonly FilterPlugin[];
  readonly scores: readonly ScorePlugin[];
  /** Limits of the search for victims. Undefined: preemption is disabled. */
  readonly preemption: PreemptionLimits | undefined;
  /**
   * Percentage of nodes that must fit before the search ends. With 0, the percentage depends on the
   * cluster size.
   */
  readonly percentageOfNodesToScore: number;
}

/** DefaultPreemptionArgs. Limits how many candidate nodes are compared during preemption. */
export interface PreemptionLimits {
  readonly minCandidateNodesPercentage: number;
  readonly minCandidateNodesAbsolute: number;
}

export const MAX_SCORE = 100;

/**
 * Scales the scores so that the largest becomes `MAX_SCORE`. With `reverse`, the largest becomes 0.
 */
export function normalizeByMax(
  scores: readonly number[],
  { reverse }: { readonly reverse: boolean },
): readonly number[] {
  const max = scores.reduce((most, score) => Math.max(most, score), 0);
  return scores.map((score) => {
    const scaled = max === 0 ? 0 : Math.floor((score * MAX_SCORE) / max);
    return reverse ? MAX_SCORE - scaled : scaled;
  });
}
