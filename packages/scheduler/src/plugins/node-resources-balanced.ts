import type { Amounts } from "../framework/amounts.ts";
import { type CandidateNode, MAX_SCORE, type ScorePlugin } from "../framework/plugin.ts";
import { isScalar } from "./allocation-score.ts";

const BALANCED = ["cpu", "memory"] as const;

/**
 * Prefers nodes on which CPU and memory would have a similar utilization. The score is 100 minus
 * the standard deviation, which for two values is half their difference. Pods without requests are
 * not scored, because they would always prefer the same node.
 */
export const nodeResourcesBalanced: ScorePlugin = {
  name: "NodeResourcesBalancedAllocation",
  weight: 1,
  isLocal: true,
  sign: ({ requests }) => JSON.stringify(requests),
  score: ({ requests }) =>
    BALANCED.every((name) => (requests[name] ?? 0) === 0)
      ? undefined
      : { score: (node) => balanceScore(requests, node) },
};

/** Returns `nodeResourcesBalanced` for the given resources instead of CPU and memory. */
export function balancedAllocationFor(resources: readonly string[]): ScorePlugin {
  return {
    ...nodeResourcesBalanced,
    score: ({ requests }) => {
      // Extended resources only count for pods that request them.
      const counted = resources.filter((name) => !isScalar(name) || (requests[name] ?? 0) > 0);
      return counted.every((name) => (requests[name] ?? 0) === 0)
        ? undefined
        : { score: (node) => balanceScore(requests, node, counted) };
    },
  };
}

function balanceScore(
  asked: Amounts,
  node: CandidateNode,
  resources: readonly string[] = BALANCED,
): number {
  const shares: number[] = [];
  for (const name of resources) {
    const all = node.allocatable[name] ?? 0;
    if (all > 0) shares.push(Math.min(1, ((node.requested[name] ?? 0) + (asked[name] ?? 0)) / all));
  }
  return Math.floor((1 - standardDeviation(shares)) * MAX_SCORE);
}

function standardDeviation(shares: readonly number[]): number {
  const [first = 0, second = first] = shares;
  // For two values, this formula gives the standard deviation without the rounding errors of a
  // square root.
  if (shares.length <= 2) return Math.abs(first - second) / 2;
  const mean = shares.reduce((sum, share) => sum + share, 0) / shares.length;
  const squares = shares.reduce((sum, share) => sum + (share - mean) ** 2, 0);
  return Math.sqrt(squares / shares.length);
}
