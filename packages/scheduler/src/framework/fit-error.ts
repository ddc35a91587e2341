/**
 * Message why no node accepts a pod, in the well-known words of kube-scheduler (FitError):
 *
 *   0/3 nodes are available: 2 Insufficient cpu. no new claims to deallocate, preemption: …
 *
 * Pure.
 */
import { compareText } from "@sagong/base";
import type { CountedReasons } from "./refusals.ts";

export interface FitFailure {
  readonly nodeCount: number;
  /** Refusals of the checked nodes. */
  readonly refused: CountedReasons;
  /** Plugins that excluded the remaining nodes from the check. */
  readonly excludedBy: readonly string[];
  /** A problem with the pod itself, which does not depend on the node. */
  readonly rejection?: string | undefined;
  /** Whether the pod has resource claims. */
  readonly usesClaims?: boolean;
  /**
   * The reason why preemption does not help. Undefined if preemption helps, and empty if it was not
   * considered.
   */
  readonly preemption: string | undefined;
}

/** The DynamicResources message, which comes before the DefaultPreemption message. */
const WITHOUT_CLAIMS = "no new claims to deallocate";
const WITH_CLAIMS = "still not schedulable";

const NO_NODES = "no nodes available to schedule pods";

export function fitErrorText(failure: FitFailure): string {
  const { nodeCount, refused, excludedBy, rejection, preemption } = failure;
  if (nodeCount === 0) return NO_NODES;
  const counts = new Map(refused.reasons);
  const others = nodeCount - refused.nodeCount;
  if (others > 0) counts.set(`node(s) didn't satisfy plugin(s) [${excludedBy.join(" ")}]`, others);
  const text =
    rejection === undefined
      ? nodesText(nodeCount, counts)
      : `${availableText(nodeCount)}: ${rejection}.`;
  if (preemption === undefined) return text;
  const claims = failure.usesClaims ? WITH_CLAIMS : WITHOUT_CLAIMS;
  return `${text} ${claims}${preemption === "" ? "" : `, preemption: ${preemption}`}`;
}

/** Formats counts like `0/3 nodes are available: 1 Insufficient cpu, 2 Too many pods.` */
export function nodesText(nodeCount: number, counts: ReadonlyMap<string, number>): string {
  return `${availableText(nodeCount)}: ${formatReasonCounts(counts)}.`;
}

function availableText(nodeCount: number): string {
  return `0/${nodeCount} nodes are available`;
}

/** Counted reasons, sorted by their text including the number, as in kube-scheduler. */
function formatReasonCounts(counts: ReadonlyMap<string, number>): string {
  return [...counts]
    .map(([reason, count]) => `${count} ${reason}`)
    .toSorted(compareText)
    .join(", ");
}
