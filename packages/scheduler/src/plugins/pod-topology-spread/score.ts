/** Preferred spread constraints: a node scores higher if its domains contain fewer similar pods. */
import type { ClusterView } from "../../framework/cluster-view.ts";
import { type CandidateNode, MAX_SCORE, type NodeScorer } from "../../framework/plugin.ts";
import type { PodInfo } from "../../framework/pod-info.ts";
import { LayeredCounts } from "../../framework/layered-counts.ts";
import {
  type Constraint,
  constraintsOf,
  countedClasses,
  countsAllNodes,
  hasAllDomains,
  hasOwnConstraints,
  HOSTNAME,
} from "./constraints.ts";

/** Raw score of a node that lacks a topology label. All other scores are 0 or more. */
const IGNORED = -1;

interface WeightedConstraint {
  readonly constraint: Constraint;
  /**
   * Pod counts. The key is the node name for the host topology, and the label value for other
   * topologies.
   */
  readonly counts: Pick<LayeredCounts, "get">;
  /**
   * The constraint's weight, which grows with the number of domains. More domains mean fewer pods
   * per domain, so an unweighted constraint with many domains would hardly matter.
   */
  readonly weight: number;
}

export function spreadScorer(
  pod: PodInfo,
  cluster: ClusterView,
  fitting: readonly CandidateNode[],
): NodeScorer | undefined {
  const constraints = constraintsOf(pod.pod, "ScheduleAnyway", cluster);
  if (constraints.length === 0) return undefined;
  // The default constraints also spread pods over hosts that have no zone.
  const needsAll = hasOwnConstraints(pod.pod);
  const countsAll = countsAllNodes(constraints, cluster);
  const counts = ({ node }: CandidateNode): boolean =>
    !needsAll || countsAll || hasAllDomains(node, constraints);
  const scored = countsAll ? fitting : fitting.filter(counts);
  const weighed = constraints.map((constraint): WeightedConstraint =>
    constraint.topologyKey === HOSTNAME
      ? weighHosts(pod, { constraint, scored, cluster })
      : weighDomains(pod, { constraint, scored, cluster, counts: countsAll ? undefined : counts }),
  );
  return {
    score: (node) => (counts(node) ? rawScore(weighed, node) : IGNORED),
    normalize: normalizeReversed,
  };
}

function rawScore(weighed: readonly WeightedConstraint[], { node }: CandidateNode): number {
  let score = 0;
  for (const { constraint, counts, weight } of weighed) {
    const value = node.metadata.labels?.[constraint.topologyKey];
    if (value === undefined) continue;
    const domain = constraint.topologyKey === HOSTNAME ? node.metadata.name : value;
    // A skew within maxSkew should matter little compared with other scores.
    score += counts.get(domain) * weight + constraint.maxSkew - 1;
  }
  return Math.round(score);
}

interface WeightInput {
  readonly constraint: Constraint;
  readonly scored: readonly CandidateNode[];
  readonly cluster: ClusterView;
}

function weighHosts(
  pod: PodInfo,
  { constraint, scored, cluster }: WeightInput,
): WeightedConstraint {
  const counts = new LayeredCounts();
  for (const one of countedClasses(pod, constraint, cluster)) counts.add(one.pods.byNode);
  return { constraint, counts, weight: weightOf(scored.length) };
}

function weighDomains(
  pod: PodInfo,
  {
    constraint,
    scored,
    cluster,
    counts: countsNode,
  }: WeightInput & {
    /** Whether a node counts. Undefined if all nodes count. */
    readonly counts: ((node: CandidateNode) => boolean) | undefined;
  },
): WeightedConstraint {
  const { topologyKey } = constraint;
  const domainOf = ({ node }: CandidateNode): string => node.metadata.labels?.[topologyKey] ?? "";
  const domains = new Map<string, number>();
  for (const node of scored) domains.set(domainOf(node), 0);
  const weight = weightOf(domains.size);
  const counts = new LayeredCounts();
  for (const one of countedClasses(pod, constraint, cluster)) {
    if (!countsNode) {
      counts.add(one.pods.countsBy(topologyKey).counts);
      continue;
    }
    for (const [nodeName, count] of one.pods.byNode) {
      const node = cluster.node(nodeName);
      if (!node || !countsNode(node) || !constraint.includes(node.node)) continue;
      const known = domains.get(domainOf(node));
      if (known !== undefined) domains.set(domainOf(node), known + count);
    }
  }
  if (countsNode) counts.add(domains);
  return { constraint, counts, weight };
}

function weightOf(domains: number): number {
  return Math.log(domains + 2);
}

/** Reverses the scores, so that the smallest becomes the best. Ignored nodes get 0. */
function normalizeReversed(scores: readonly number[]): readonly number[] {
  let [least, most] = [Number.POSITIVE_INFINITY, 0];
  for (const score of scores) {
    if (score === IGNORED) continue;
    least = Math.min(least, score);
    most = Math.max(most, score);
  }
  return scores.map((score) => {
    if (score === IGNORED) return 0;
    return most === 0 ? MAX_SCORE : Math.floor((MAX_SCORE * (most + least - score)) / most);
  });
}
