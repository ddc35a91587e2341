/**
 * Required spread constraints: no domain may have more than `maxSkew` pods above the domain with
 * the fewest.
 */
import type { ClusterChange } from "../../framework/cluster-event.ts";
import type { ClusterView } from "../../framework/cluster-view.ts";
import type { CandidateNode, NodeFilter, PodChange, Refusal } from "../../framework/plugin.ts";
import type { PodInfo } from "../../framework/pod-info.ts";
import { LayeredCounts } from "../../framework/layered-counts.ts";
import {
  type Constraint,
  constraintsOf,
  countedClasses,
  countsAllNodes,
  hasAllDomains,
} from "./constraints.ts";

const SKEWED: Refusal = {
  reasons: ["node(s) didn't match pod topology spread constraints"],
  resolvable: true,
};
const NO_DOMAIN: Refusal = {
  reasons: ["node(s) didn't match pod topology spread constraints (missing required label)"],
  resolvable: false,
};

interface SpreadState {
  readonly constraint: Constraint;
  /** 1 if the constraint also counts the new pod itself, otherwise 0. */
  readonly own: number;
  readonly counts: Pick<LayeredCounts, "get">;
  readonly domainCount: number;
  /** The domain with the fewest pods, its count, and the next higher count. */
  readonly least: { readonly domain: string; readonly count: number; readonly next: number };
}

export function spreadFilter(pod: PodInfo, cluster: ClusterView): NodeFilter | undefined {
  const constraints = constraintsOf(pod.pod, "DoNotSchedule", cluster);
  if (constraints.length === 0) return undefined;
  const countedNodes = countsAllNodes(constraints, cluster)
    ? undefined
    : cluster.nodes().filter(({ node }) => hasAllDomains(node, constraints));
  const spreads = constraints.map((constraint): SpreadState => {
    const { counts, domains } = countedNodes
      ? countOnNodes(countedNodes, { pod, constraint, cluster })
      : countOnAllNodes({ pod, constraint, cluster });
    const own = constraint.selects(pod.labels) ? 1 : 0;
    const least = minDomainOf(domains.keys(), counts);
    return { constraint, own, counts, domainCount: domains.size, least };
  });
  return (node, change) => {
    for (const spread of spreads) {
      const more = change ? podCountDelta(pod, spread, { node, change, constraints }) : 0;
      const refusal = checkSkew(spread, node, more);
      if (refusal) return refusal;
    }
    return undefined;
  };
}

/**
 * Whether a change may affect the skew. It may if the constraints count the changed pod, or if the
 * node has all their topology labels.
 */
export function mayAffectSkew(
  { pod, namespace }: PodInfo,
  { event, node, nodeBefore, pod: now, podBefore }: ClusterChange,
): boolean {
  const constraints = constraintsOf(pod, "DoNotSchedule", { siblingSelector: () => undefined });
  if (event.startsWith("node-"))
    return [node?.node, nodeBefore].some((one) => one && hasAllDomains(one, constraints));
  if (!now) return true;
  return [now, podBefore].some(
    (one) => one?.namespace === namespace && constraints.some(({ selects }) => selects(one.labels)),
  );
}

function checkSkew(
  { constraint, own, counts, domainCount, least }: SpreadState,
  { node }: CandidateNode,
  more: number,
): Refusal | undefined {
  const domain = node.metadata.labels?.[constraint.topologyKey];
  if (domain === undefined) return NO_DOMAIN;
  const count = counts.get(domain) + more;
  const others = least.domain === domain ? least.next : least.count;
  // If there are fewer domains than `minDomains`, the minimum is 0.
  const minimum = domainCount < constraint.minDomains ? 0 : Math.min(others, count);
  return count + own - minimum > constraint.maxSkew ? SKEWED : undefined;
}

interface CountInput {
  readonly pod: PodInfo;
  readonly constraint: Constraint;
  readonly cluster: ClusterView;
}

interface SpreadCounts {
  readonly counts: LayeredCounts;
  /** All domains, including those without pods. */
  readonly domains: ReadonlyMap<string, unknown>;
}

/** Uses the counts that the cluster cache already has. */
function countOnAllNodes({ pod, constraint, cluster }: CountInput): SpreadCounts {
  const counts = new LayeredCounts();
  for (const one of countedClasses(pod, constraint, cluster))
    counts.add(one.pods.countsBy(constraint.topologyKey).counts);
  return { counts, domains: cluster.nodeDomains.countsBy(constraint.topologyKey).counts };
}

function countOnNodes(
  nodes: readonly CandidateNode[],
  { pod, constraint, cluster }: CountInput,
): SpreadCounts {
  const domains = new Map<string, number>();
  const domainOf = new Map<string, string>();
  for (const { node } of nodes) {
    if (!constraint.includes(node)) continue;
    const domain = node.metadata.labels?.[constraint.topologyKey] ?? "";
    domainOf.set(node.metadata.name, domain);
    domains.set(domain, 0);
  }
  for (const one of countedClasses(pod, constraint, cluster)) {
    for (const [nodeName, count] of one.pods.byNode) {
      const domain = domainOf.get(nodeName);
      if (domain !== undefined) domains.set(domain, (domains.get(domain) ?? 0) + count);
    }
  }
  const counts = new LayeredCounts();
  counts.add(domains);
  return { counts, domains };
}

function minDomainOf(domains: Iterable<string>, counts: LayeredCounts): SpreadState["least"] {
  let least = { domain: "", count: Number.POSITIVE_INFINITY, next: Number.POSITIVE_INFINITY };
  for (const domain of domains) {
    const count = counts.get(domain);
    if (count < least.count) least = { domain, count, next: least.count };
    else if (count < least.next) least = { ...least, next: count };
  }
  return least;
}

/** Returns how much `change` alters the pod count in the node's domain. Can be negative. */
function podCountDelta(
  { namespace }: PodInfo,
  { constraint }: SpreadState,
  {
    node,
    change,
    constraints,
  }: {
    readonly node: CandidateNode;
    readonly change: PodChange;
    readonly constraints: readonly Constraint[];
  },
): number {
  if (constraint.countsNone) return 0;
  if (!hasAllDomains(node.node, constraints) || !constraint.includes(node.node)) return 0;
  const counted = (pods: readonly PodInfo[]): number =>
    pods.filter(
      (one) => one.namespace === namespace && !one.isTerminating && constraint.selects(one.labels),
    ).length;
  return counted(change.come) - counted(change.gone);
}
