/**
 * Affinity and anti-affinity between pods (kube-scheduler's InterPodAffinity). Respects the terms
 * of the new pod and the anti-affinity of existing pods. The matching pods are counted by domain
 * once per pod; each node then only needs a lookup.
 */
import type { AffinityTerm, PodIdentity } from "../framework/affinity-term.ts";
import type { ClusterChange } from "../framework/cluster-event.ts";
import type { ClusterView } from "../framework/cluster-view.ts";
import { DomainCounts } from "../framework/domain-counts.ts";
import { DomainCounter } from "../framework/domain-tally.ts";
import {
  type CandidateNode,
  type FilterPlugin,
  MAX_SCORE,
  type Refusal,
  type ScorePlugin,
} from "../framework/plugin.ts";
import type { AffinityGroup, PodGroup } from "../framework/pod-classes.ts";
import type { PodInfo } from "../framework/pod-info.ts";

/** This refusal is not resolvable, because evictions cannot add the missing pods. */
const NO_FRIENDS: Refusal = {
  reasons: ["node(s) didn't match pod affinity rules"],
  resolvable: false,
};
const FOES: Refusal = {
  reasons: ["node(s) didn't match pod anti-affinity rules"],
  resolvable: true,
};
const UNWANTED: Refusal = {
  reasons: ["node(s) didn't satisfy existing pods anti-affinity rules"],
  resolvable: true,
};

interface ExistingPodGroups {
  /**
   * Existing pods grouped by labels, to match against the new pod's terms. Empty if the new pod has
   * no terms.
   */
  readonly classes: Iterable<PodGroup & PodIdentity>;
  /** Existing pods, grouped by their own terms. */
  readonly circles: Iterable<AffinityGroup>;
}

/** Counts of the existing pods that matter for the new pod, by domain. */
interface AffinityCounts {
  /** Pods that match all affinity terms of the new pod. */
  readonly friends: DomainCounts;
  /** Pods that match one of the new pod's anti-affinity terms. */
  readonly foes: DomainCounts;
  /** Pods whose own anti-affinity matches the new pod. */
  readonly repelling: DomainCounts;
}

export const interPodAffinity: FilterPlugin & ScorePlugin = {
  name: "InterPodAffinity",
  helpedBy: ["node-added", "node-labels", "pod-added", "pod-labels", "pod-removed"],
  weight: 2,
  sign: ({ namespace, classKey, circleKey }) => `${namespace} ${classKey} ${circleKey}`,
  helps: mayChangeHelp,
  filter: (pod, cluster) => {
    const { affinity, antiAffinity } = pod.terms;
    const hasTerms = affinity.length + antiAffinity.length > 0;
    const { podClasses, namespaceLabels } = cluster;
    const classes = hasTerms ? podClasses.all() : [];
    const all = countMatchingPods(pod, { classes, circles: podClasses.affinityGroups() }, cluster);
    if (!hasTerms && all.repelling.isEmpty) return undefined;
    const isOwnFriend = affinity.every((term) => term.matches(pod, namespaceLabels));
    return (node, change) => {
      const less = change && countMatchingPods(pod, podGroupsOn(node, change.gone), cluster);
      const more = change && countMatchingPods(pod, podGroupsOn(node, change.come), cluster);
      const count = (of: keyof AffinityCounts, read: (counts: DomainCounts) => number): number =>
        read(all[of]) - (less ? read(less[of]) : 0) + (more ? read(more[of]) : 0);
      const has = (of: keyof AffinityCounts, topologyKey: string): boolean =>
        count(of, (counts) => counts.at(node, topologyKey)) > 0;
      // The first pod of a group with affinity to itself may use any node that has the topology
      // label.
      const isFirst = isOwnFriend && count("friends", ({ total }) => total) === 0;
      for (const { topologyKey } of affinity) {
        if (node.node.metadata.labels?.[topologyKey] === undefined) return NO_FRIENDS;
        if (!isFirst && !has("friends", topologyKey)) return NO_FRIENDS;
      }
      if (antiAffinity.some(({ topologyKey }) => has("foes", topologyKey))) return FOES;
      for (const { repelling } of more ? [all, more] : [all]) {
        for (const key of repelling.keys()) if (has("repelling", key)) return UNWANTED;
      }
      return undefined;
    };
  },
  score: (pod, cluster) => {
    const { preferred } = pod.terms;
    const { podClasses, namespaceLabels } = cluster;
    const scores = new DomainCounts();
    for (const one of preferred.length > 0 ? podClasses.all() : []) {
      for (const term of preferred) {
        if (term.matches(one, namespaceLabels)) scores.add(one, term);
      }
    }
    // Preferences of existing pods also count. Their required affinity terms count as weak
    // preferences.
    for (const one of podClasses.affinityGroups()) {
      for (const term of [...one.terms.affinity, ...one.terms.preferred]) {
        if (term.matches(pod, namespaceLabels)) scores.add(one, term);
      }
    }
    if (scores.isEmpty) return undefined;
    return { score: (node) => scores.sumOverDomains(node), normalize: normalizeByRange };
  },
};

/** Whether a change of a pod or node may have removed the reason for this pod's refusal. */
function mayChangeHelp(
  pod: PodInfo,
  { event, node, pod: now, podBefore, namespaceLabels }: ClusterChange,
): boolean {
  const { affinity, antiAffinity } = pod.terms;
  if (event === "node-added")
    return affinity.every(({ topologyKey }) => node?.node.metadata.labels?.[topologyKey]);
  if (!now || !namespaceLabels) return true;
  const isFriend = (one: PodInfo): boolean =>
    affinity.length > 0 && affinity.every((term) => term.matches(one, namespaceLabels));
  const isFoe = (one: PodInfo): boolean =>
    antiAffinity.some((term) => term.matches(one, namespaceLabels)) ||
    one.terms.antiAffinity.some((term) => term.matches(pod, namespaceLabels));
  if (event === "pod-added") return isFriend(now);
  // Removing a pod that matches the affinity can help too. Once no matching pod is left, a group's
  // first pod may use any node.
  if (event === "pod-removed") return isFoe(now) || isFriend(now);
  return isFriend(now) || !podBefore || isFoe(podBefore) || isFriend(podBefore);
}

function countMatchingPods(
  pod: PodInfo,
  { classes, circles }: ExistingPodGroups,
  cluster: ClusterView,
): AffinityCounts {
  const { affinity, antiAffinity } = pod.terms;
  const { namespaceLabels } = cluster;
  const friends = new DomainCounts();
  const foes = new DomainCounts();
  const repelling = new DomainCounts();
  for (const one of classes) {
    const matches = (term: AffinityTerm): boolean => term.matches(one, namespaceLabels);
    if (affinity.length > 0 && affinity.every(matches)) {
      for (const term of affinity) friends.add(one, term);
    }
    for (const term of antiAffinity) if (matches(term)) foes.add(one, term);
  }
  for (const one of circles) {
    for (const term of one.terms.antiAffinity) {
      if (term.matches(pod, namespaceLabels)) repelling.add(one, term);
    }
  }
  return { friends, foes, repelling };
}

function podGroupsOn({ node }: CandidateNode, pods: readonly PodInfo[]): ExistingPodGroups {
  const one = new DomainCounter({ version: 0, labelsOf: () => node.metadata.labels ?? {} });
  one.add(node.metadata.name, 1);
  return {
    classes: pods.map(({ namespace, labels }) => ({ namespace, labels, pods: one })),
    circles: pods.map(({ terms }) => ({ terms, pods: one })),
  };
}

/** Scales scores linearly from 0 (smallest) to `MAX_SCORE` (largest). Equal scores become 0. */
function normalizeByRange(scores: readonly number[]): readonly number[] {
  const least = scores.reduce((a, b) => Math.min(a, b), Number.POSITIVE_INFINITY);
  const most = scores.reduce((a, b) => Math.max(a, b), Number.NEGATIVE_INFINITY);
  const range = most - least;
  return scores.map((score) =>
    range === 0 ? 0 : Math.floor(MAX_SCORE * ((score - least) / range)),
  );
}
