/**
 * Plugins with settings from the configuration (`pluginConfig`). Most of them call the default
 * plugin with a modified pod that contains the configured values.
 */
import type { NodeAffinity, TopologySpreadConstraint } from "@sagong/api/gen/core-v1";
import { matchesTerm } from "@sagong/api/selectors";
import type { ClusterView } from "../framework/cluster-view.ts";
import { DomainCounts } from "../framework/domain-counts.ts";
import type { FilterPlugin, Refusal, ScorePlugin } from "../framework/plugin.ts";
import type { PodInfo } from "../framework/pod-info.ts";
import { allocationScore, type ScoringStrategy } from "./allocation-score.ts";
import { interPodAffinity } from "./inter-pod-affinity.ts";
import { nodeAffinity } from "./node-affinity.ts";
import { nodeResourcesFit } from "./node-resources-fit.ts";
import { podTopologySpread } from "./pod-topology-spread/pod-topology-spread.ts";

type Plugin = FilterPlugin & ScorePlugin;

export interface FitSettings {
  /**
   * Extended resources that the scheduler does not check, and groups of them (for example
   * `example.com`).
   */
  readonly ignoredResources: readonly string[];
  readonly ignoredResourceGroups: readonly string[];
  /** Scoring strategy. Undefined: prefer nodes with a low utilization of CPU and memory. */
  readonly strategy: ScoringStrategy | undefined;
}

export function configuredResourcesFit({
  ignoredResources,
  ignoredResourceGroups,
  strategy,
}: FitSettings): Plugin {
  const isIgnored = (name: string): boolean =>
    name.includes("/") &&
    (ignoredResources.includes(name) || ignoredResourceGroups.includes(name.split("/")[0] ?? ""));
  const asSeen = (pod: PodInfo): PodInfo => {
    const requests = Object.entries(pod.requests).filter(([name]) => !isIgnored(name));
    return { ...pod, requests: Object.fromEntries(requests) };
  };
  return {
    ...nodeResourcesFit,
    helps: (pod, change) => nodeResourcesFit.helps?.(asSeen(pod), change) ?? true,
    filter: (pod, cluster) => nodeResourcesFit.filter(asSeen(pod), cluster),
    score: (pod, cluster, fitting) =>
      strategy
        ? { score: allocationScore(pod, strategy) }
        : nodeResourcesFit.score(pod, cluster, fitting),
  };
}

const NOT_OURS: Refusal = {
  reasons: ["node(s) didn't match scheduler-enforced node affinity"],
  resolvable: false,
};

/** Node affinity with additional terms that apply to every pod. */
export function configuredNodeAffinity({
  requiredDuringSchedulingIgnoredDuringExecution: required,
  preferredDuringSchedulingIgnoredDuringExecution: preferred = [],
}: NodeAffinity): Plugin {
  return {
    ...nodeAffinity,
    helps: () => true,
    filter: (pod) => {
      const own = nodeAffinity.filter(pod);
      if (!required) return own;
      return (node, change) =>
        required.nodeSelectorTerms.some((term) => matchesTerm(term, node.node))
          ? own?.(node, change)
          : NOT_OURS;
    },
    score: (pod, cluster, fitting) =>
      nodeAffinity.score(withPreferredTerms(pod, preferred), cluster, fitting),
  };
}

function withPreferredTerms(
  info: PodInfo,
  added: NonNullable<NodeAffinity["preferredDuringSchedulingIgnoredDuringExecution"]>,
): PodInfo {
  const { spec } = info.pod;
  if (added.length === 0 || !spec) return info;
  const { preferredDuringSchedulingIgnoredDuringExecution: own = [] } =
    spec.affinity?.nodeAffinity ?? {};
  const affinity = {
    nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [...added, ...own] },
  };
  return { ...info, pod: { ...info.pod, spec: { ...spec, affinity } } };
}

/**
 * Topology spread with default constraints. They apply to pods that have no constraints of their
 * own, but are selected by a service or controller.
 */
export function configuredTopologySpread(constraints: readonly TopologySpreadConstraint[]): Plugin {
  const asSeen = (info: PodInfo, cluster: ClusterView): PodInfo | undefined => {
    const { spec } = info.pod;
    if ((spec?.topologySpreadConstraints ?? []).length > 0) return info;
    const labelSelector = cluster.siblingSelector(info.pod);
    if (!spec || !labelSelector || constraints.length === 0) return undefined;
    const topologySpreadConstraints = constraints.map((one) => ({ ...one, labelSelector }));
    return { ...info, pod: { ...info.pod, spec: { ...spec, topologySpreadConstraints } } };
  };
  return {
    ...podTopologySpread,
    helps: () => true,
    filter: (pod, cluster) => {
      const seen = asSeen(pod, cluster);
      return seen && podTopologySpread.filter(seen, cluster);
    },
    score: (pod, cluster, fitting) => {
      const seen = asSeen(pod, cluster);
      return seen && podTopologySpread.score(seen, cluster, fitting);
    },
  };
}

export interface PodAffinitySettings {
  /**
   * Weight of an existing pod's required affinity terms when a matching pod is scored. Default: 1.
   */
  readonly hardPodAffinityWeight: number;
  /** Whether to ignore the preferences of existing pods if the new pod has none. This is faster. */
  readonly ignorePreferredTermsOfExistingPods: boolean;
}

export function configuredPodAffinity({
  hardPodAffinityWeight,
  ignorePreferredTermsOfExistingPods,
}: PodAffinitySettings): Plugin {
  return {
    ...interPodAffinity,
    score: (pod, cluster, fitting) => {
      if (ignorePreferredTermsOfExistingPods && pod.terms.preferred.length === 0) return undefined;
      const usual = interPodAffinity.score(pod, cluster, fitting);
      if (!usual || hardPodAffinityWeight === 1) return usual;
      const { podClasses, namespaceLabels } = cluster;
      const more = new DomainCounts();
      for (const one of podClasses.affinityGroups()) {
        for (const term of one.terms.affinity) {
          const weighed = { ...term, weight: hardPodAffinityWeight - 1 };
          if (term.matches(pod, namespaceLabels)) more.add(one, weighed);
        }
      }
      return { ...usual, score: (node) => usual.score(node) + more.sumOverDomains(node) };
    },
  };
}
