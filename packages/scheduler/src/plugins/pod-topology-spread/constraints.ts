/**
 * Parses a pod's topology spread constraints: which pods and nodes count, and in which domains.
 * Pure.
 */
import type { Node, Pod, TopologySpreadConstraint } from "@sagong/api/gen/core-v1";
import type { LabelSelector } from "@sagong/api/gen/meta-v1";
import type { LabelMatcher } from "@sagong/api/selectors";
import type { PodIdentity } from "../../framework/affinity-term.ts";
import type { ClusterView } from "../../framework/cluster-view.ts";
import type { PodClass } from "../../framework/pod-classes.ts";
import { selectorMatcher } from "../../framework/selector-matcher.ts";
import { requiredNodeAffinity } from "../node-affinity.ts";
import { hasBlockingTaint } from "../taint-toleration.ts";

export const HOSTNAME = "kubernetes.io/hostname";

export interface Constraint {
  readonly topologyKey: string;
  readonly maxSkew: number;
  readonly minDomains: number;
  readonly selects: LabelMatcher;
  /**
   * Whether the constraint counts no pods. This is true for an empty selector, even though that
   * selector matches the pod itself. Kubernetes does the same.
   */
  readonly countsNone: boolean;
  /** Whether the node's domain and the pods on the node count. */
  readonly includes: (node: Node) => boolean;
  readonly includesAll: boolean;
}

/** Default constraints for pods without their own (kube-scheduler's systemDefaultConstraints). */
const DEFAULTS: readonly TopologySpreadConstraint[] = [
  { topologyKey: HOSTNAME, whenUnsatisfiable: "ScheduleAnyway", maxSkew: 3 },
  {
    topologyKey: "topology.kubernetes.io/zone",
    whenUnsatisfiable: "ScheduleAnyway",
    maxSkew: 5,
  },
];

/**
 * The pod's constraints of one kind. The defaults are only used if the pod has no constraints at
 * all.
 */
export function constraintsOf(
  pod: Pod,
  whenUnsatisfiable: "DoNotSchedule" | "ScheduleAnyway",
  cluster: Pick<ClusterView, "siblingSelector">,
): readonly Constraint[] {
  const own = pod.spec?.topologySpreadConstraints ?? [];
  const chosen = (own.length > 0 ? own : DEFAULTS).filter(
    (one) => one.whenUnsatisfiable === whenUnsatisfiable,
  );
  if (chosen.length === 0) return [];
  if (own.length > 0) return chosen.map((one) => parseConstraint(pod, one));
  const labelSelector = cluster.siblingSelector(pod);
  return labelSelector ? chosen.map((one) => parseConstraint(pod, { ...one, labelSelector })) : [];
}

export function hasOwnConstraints({ spec }: Pod): boolean {
  return (spec?.topologySpreadConstraints ?? []).length > 0;
}

/** Whether the node has the labels of all constraints. Only such nodes count. */
export function hasAllDomains(node: Node, constraints: readonly Constraint[]): boolean {
  const { labels = {} } = node.metadata;
  return constraints.every(({ topologyKey }) => labels[topologyKey] !== undefined);
}

/** Whether all nodes have these labels, and no constraint excludes any node. */
export function countsAllNodes(
  constraints: readonly Constraint[],
  { nodeDomains }: ClusterView,
): boolean {
  const nodeCount = nodeDomains.byNode.size;
  return constraints.every(
    ({ topologyKey, includesAll }) =>
      includesAll && nodeDomains.countsBy(topologyKey).total === nodeCount,
  );
}

/**
 * Classes of the pods that a constraint counts. Terminating pods do not count, because they will
 * soon free their place.
 */
export function* countedClasses(
  { namespace }: PodIdentity,
  { selects, countsNone }: Constraint,
  cluster: ClusterView,
): Generator<PodClass> {
  if (countsNone) return;
  for (const one of cluster.podClasses.inNamespace(namespace)) {
    if (!one.isTerminating && selects(one.labels)) yield one;
  }
}

function parseConstraint(pod: Pod, given: TopologySpreadConstraint): Constraint {
  const selector = withMatchLabelKeys(pod, given);
  const { matchLabels = {}, matchExpressions = [] } = selector ?? {};
  const isWanted = given.nodeAffinityPolicy === "Ignore" ? undefined : requiredNodeAffinity(pod);
  const minds = given.nodeTaintsPolicy === "Honor";
  return {
    topologyKey: given.topologyKey,
    maxSkew: given.maxSkew,
    minDomains: given.minDomains ?? 1,
    selects: selectorMatcher(selector),
    countsNone: Object.keys(matchLabels).length + matchExpressions.length === 0,
    includesAll: !isWanted && !minds,
    includes: (node) => (!isWanted || isWanted(node)) && !(minds && hasBlockingTaint(pod, node)),
  };
}

/**
 * Adds the pod's values of `matchLabelKeys` to the selector. For example, the new pods of a rollout
 * are then spread independently of the old ones.
 */
function withMatchLabelKeys(
  { metadata }: Pod,
  { labelSelector, matchLabelKeys = [] }: TopologySpreadConstraint,
): LabelSelector | undefined {
  const { labels = {} } = metadata;
  const matchExpressions = matchLabelKeys.flatMap((key) => {
    const value = labels[key];
    return value === undefined ? [] : [{ key, operator: "In", values: [value] }];
  });
  if (!labelSelector || matchExpressions.length === 0) return labelSelector;
  const known = labelSelector.matchExpressions ?? [];
  return { ...labelSelector, matchExpressions: [...known, ...matchExpressions] };
}
