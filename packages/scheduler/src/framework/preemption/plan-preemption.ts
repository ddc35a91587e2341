/**
 * Decides whether evicting pods of lower priority makes room, on which node, and which pods are the
 * victims (kube-scheduler's DefaultPreemption). Pure.
 */
import { type Random, randomBelow } from "@sagong/base";
import type { ClusterView } from "../cluster-view.ts";
import { nodesText } from "../fit-error.ts";
import type { PreparedFilter } from "../run-filters.ts";
import { isRefusal, type NodeVerdictCache } from "../equivalence-cache.ts";
import type { CandidateNode, PreemptionLimits, Refusal } from "../plugin.ts";
import { type PodInfo, priorityOf } from "../pod-info.ts";
import type { CountedReasons } from "../refusals.ts";
import { isLowerCost } from "./compare-victims.ts";
import { findVictims, type Victims } from "./victims.ts";

export type PreemptionPlan =
  | {
      readonly kind: "evict";
      readonly nodeName: string;
      /** Victims, most important first. */
      readonly victims: readonly PodInfo[];
      /** Number of victims whose eviction violates a disruption budget. */
      readonly violations: number;
    }
  /** The pod may not evict others at all. */
  | { readonly kind: "not-eligible"; readonly reason: string }
  /**
   * Evictions do not help. `refused` has the reasons that remain even without the lower-priority
   * pods.
   */
  | { readonly kind: "not-helpful"; readonly refused: CountedReasons };

export interface PreemptionInput {
  readonly cluster: ClusterView;
  /** Verdicts of the checked nodes, and their victims as far as they are known. */
  readonly known: NodeVerdictCache;
  readonly stages: readonly PreparedFilter[];
  readonly limits: PreemptionLimits;
  readonly random: Random;
}

const NOT_HELPFUL = "Preemption is not helpful for scheduling";

export function planPreemption(pod: PodInfo, question: PreemptionInput): PreemptionPlan {
  const reason = ineligibilityReason(pod, question);
  if (reason !== undefined) return { kind: "not-eligible", reason };
  const chosen = findCandidate(pod, question);
  if (!chosen) return { kind: "not-helpful", refused: question.known.hopeless.copy() };
  const { node, victims } = chosen;
  const nodeName = node.node.metadata.name;
  return { kind: "evict", nodeName, victims: victims.pods, violations: victims.violations };
}

/** Message in the words of kube-scheduler. Empty if victims were found. */
export function preemptionText(plan: PreemptionPlan, nodeCount: number): string {
  switch (plan.kind) {
    case "evict":
      return "";
    case "not-eligible":
      return plan.reason;
    case "not-helpful": {
      const { refused } = plan;
      const counts = new Map(refused.reasons);
      const others = nodeCount - refused.nodeCount;
      if (others > 0) counts.set(NOT_HELPFUL, others);
      return nodesText(nodeCount, counts);
    }
  }
}

function ineligibilityReason(
  { key, pod }: PodInfo,
  { cluster, known }: PreemptionInput,
): string | undefined {
  if (pod.spec?.preemptionPolicy === "Never") return "not eligible due to preemptionPolicy=Never.";
  const nomination = cluster.nominations.of(key);
  const nominated = nomination && cluster.node(nomination.nodeName);
  if (!nominated) return undefined;
  // If the node can no longer accept the pod at all, the pod does not need to wait for its victims
  // there.
  if (known.isUnresolvable(nominated.slot)) return undefined;
  const priority = priorityOf(pod);
  for (const one of nominated.pods()) {
    const isLeaving = nomination.victims.has(one.key) || isPreempted(one);
    if (isLeaving && priorityOf(one.pod) < priority)
      return "not eligible due to a terminating pod on the nominated node.";
  }
  return undefined;
}

/**
 * Whether another scheduler is evicting the pod, or this scheduler began to evict it before a
 * restart.
 */
function isPreempted({ isTerminating, pod }: PodInfo): boolean {
  const target = pod.status?.conditions?.find(({ type }) => type === "DisruptionTarget");
  return isTerminating && target?.status === "True" && target.reason === PREEMPTED;
}

/** Reason of the condition DisruptionTarget (core/v1, PodReasonPreemptionByScheduler). */
export const PREEMPTED = "PreemptionByScheduler";

interface Candidate {
  readonly node: CandidateNode;
  readonly victims: Victims;
}

/**
 * Collects enough candidates and returns the best one. Ties go to the first candidate. The search
 * starts at a random node, so that victims are not always taken from the same nodes.
 */
function findCandidate(
  pod: PodInfo,
  { cluster, known, stages, limits, random }: PreemptionInput,
): Candidate | undefined {
  const { crowdedCount } = known;
  if (crowdedCount === 0) return undefined;
  const nodes = cluster.nodes();
  const { budgets, nominations } = cluster;
  known.invalidateStaleVictims(budgets.version);
  const holds = ({ shares }: Victims): boolean => budgets.isSplitStillValid(shares);
  const find = (node: CandidateNode): Victims | Refusal => {
    const waiting = nominations.othersWithPriorityAtLeast(pod, node.node.metadata.name);
    return findVictims(node, { pod, stages, waiting, budgets });
  };
  const search = { find, holds };
  const enough = numCandidatesToFind(crowdedCount, limits);
  let best: Candidate | undefined;
  let found = 0;
  let slot = known.resolvableSlotAt(randomBelow(random, crowdedCount));
  for (let left = crowdedCount; left > 0; slot = slot + 1 === nodes.length ? 0 : slot + 1) {
    // Continues until at least one candidate violates no budget.
    if (found >= enough && best?.victims.violations === 0) break;
    const node = nodes[slot];
    if (!node || !known.isResolvable(slot)) continue;
    left--;
    const victims = known.victims(node, slot, search);
    if (isRefusal(victims)) continue;
    found++;
    if (!best || isLowerCost(victims.losses, best.victims.losses)) best = { node, victims };
  }
  return best;
}

export function numCandidatesToFind(
  nodeCount: number,
  { minCandidateNodesPercentage, minCandidateNodesAbsolute }: PreemptionLimits,
): number {
  const share = Math.floor((nodeCount * minCandidateNodesPercentage) / 100);
  return Math.min(Math.max(share, minCandidateNodesAbsolute), nodeCount);
}
