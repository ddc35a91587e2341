/**
 * Splits a pod's node requirements into single rules. For each rule, builds a pod that has only
 * that rule. Running the scheduler's own plugin on that pod shows whether the rule rejects a node.
 * Pure.
 */
import type { Affinity, Node, Pod, PodAffinityTerm, PodSpec } from "@sagong/api/gen/core-v1";
import { selectorText } from "@sagong/api/selectors";
import { volumeClaimName } from "@sagong/api/types";
import { quoteIfNeeded } from "@sagong/base";

export interface PodRule {
  /** Field of the rule, for example `spec.nodeSelector.disk`. */
  readonly field: string;
  /** The pod without the other rules of the same plugin. */
  readonly alone: Pod;
  /** Problem of a refused node, for example `has no label disk=ssd`. */
  readonly text: (node: Node) => string;
  readonly help?: (node: Node) => string;
}

/**
 * The only labels in Kubernetes' domains that users set. The kubelet may not set them (KEP-279).
 */
const OF_USERS = /^(?:[^/]*\.)?node-(?:role|restriction)\.kubernetes\.io\//;

const REQUIRED = "requiredDuringSchedulingIgnoredDuringExecution";

/** Rules for the plugin with this name. */
export function rulesOf(plugin: string, pod: Pod): readonly PodRule[] {
  return RULES[plugin]?.(pod) ?? [];
}

export function withoutAffinity(pod: Pod): Pod {
  return withAffinity(pod, {});
}

const RULES: Readonly<Record<string, (pod: Pod) => readonly PodRule[]>> = {
  NodeAffinity: (pod) => [...selectorRules(pod), ...nodeAffinityRules(pod)],
  InterPodAffinity: (pod) => [...affinityRules(pod), ...antiAffinityRules(pod)],
  PodTopologySpread: spreadRules,
  VolumeBinding: volumeRules,
};

function selectorRules(pod: Pod): readonly PodRule[] {
  return Object.entries(pod.spec?.nodeSelector ?? {}).map(([key, value]) => ({
    field: `spec.nodeSelector.${key}`,
    alone: withSpec(withAffinity(pod, {}), { nodeSelector: { [key]: value } }),
    text: ({ metadata }) => {
      const has = metadata.labels?.[key];
      const wanted = `${key}=${value}`;
      return has === undefined ? `has no label ${wanted}` : `has ${key}=${has}, not ${wanted}`;
    },
    help: (node) => labelHelp(node, key, value),
  }));
}

/**
 * Suggests a fix for a missing label. Never suggests changing an existing label: the new value
 * might be wrong, and pods that need the old value (such as daemon pods) might have to leave the
 * node.
 */
function labelHelp({ metadata }: Node, key: string, value: string): string {
  const { name = "", labels = {} } = metadata;
  const has = labels[key];
  if (has !== undefined) {
    return `use ${has} in spec.nodeSelector.${key}, or start a node with ${key}=${value}`;
  }
  if (isMachineLabel(key)) return `start a node with ${key}=${value}`;
  return `if ${key}=${value} is true of ${name}: kubectl label node ${name} ${quoteIfNeeded(`${key}=${value}`)}`;
}

function nodeAffinityRules(pod: Pod): readonly PodRule[] {
  const nodeAffinity = pod.spec?.affinity?.nodeAffinity;
  const terms = nodeAffinity?.[REQUIRED]?.nodeSelectorTerms;
  if (!terms || !nodeAffinity) return [];
  const wanted = terms
    .map(({ matchExpressions = [], matchFields = [] }) =>
      selectorText({ matchExpressions: [...matchFields, ...matchExpressions] }),
    )
    .join(", or ");
  return [
    {
      field: `spec.affinity.nodeAffinity.${REQUIRED}`,
      alone: withSpec(withAffinity(pod, { nodeAffinity }), { nodeSelector: undefined }),
      text: () => `has not ${wanted}`,
      help: () => `start a node with ${wanted}`,
    },
  ];
}

function affinityRules(pod: Pod): readonly PodRule[] {
  return (pod.spec?.affinity?.podAffinity?.[REQUIRED] ?? []).map((term, i) => ({
    field: `spec.affinity.podAffinity.${REQUIRED}[${i}]`,
    alone: withAffinity(pod, { podAffinity: { [REQUIRED]: [term] } }),
    text: () => `has no pod with ${podsText(term)} ${topologyText(term)}`,
    help: () => `start a pod with ${podsText(term)}`,
  }));
}

function antiAffinityRules(pod: Pod): readonly PodRule[] {
  return (pod.spec?.affinity?.podAntiAffinity?.[REQUIRED] ?? []).map((term, i) => ({
    field: `spec.affinity.podAntiAffinity.${REQUIRED}[${i}]`,
    alone: withAffinity(pod, { podAntiAffinity: { [REQUIRED]: [term] } }),
    text: () => `has a pod with ${podsText(term)} ${topologyText(term)} already`,
    help: () => `add one more ${domainText(term.topologyKey)}, or run fewer replicas`,
  }));
}

function spreadRules(pod: Pod): readonly PodRule[] {
  return (pod.spec?.topologySpreadConstraints ?? []).flatMap((constraint, i) => {
    if (constraint.whenUnsatisfiable !== "DoNotSchedule") return [];
    const domain = domainText(constraint.topologyKey);
    return {
      field: `spec.topologySpreadConstraints[${i}]`,
      alone: withSpec(pod, { topologySpreadConstraints: [constraint] }),
      text: ({ metadata }) =>
        metadata.labels?.[constraint.topologyKey] === undefined
          ? `has no label ${constraint.topologyKey}`
          : `would have more than ${constraint.maxSkew} of these pods over what another ${domain} has`,
      help: ({ metadata }) =>
        metadata.labels?.[constraint.topologyKey] === undefined
          ? `add a label that names its ${domain}: kubectl label node ${metadata.name ?? ""} ${quoteIfNeeded(constraint.topologyKey)}=…`
          : `make room on the ${domain} that has fewest of them`,
    };
  });
}

function volumeRules(pod: Pod): readonly PodRule[] {
  return (pod.spec?.volumes ?? []).flatMap((volume, i) => {
    const claim = volumeClaimName(pod, volume);
    if (claim === undefined) return [];
    return {
      field: `spec.volumes[${i}].${volume.ephemeral ? "ephemeral" : "persistentVolumeClaim"}`,
      alone: withSpec(pod, { volumes: [volume] }),
      text: () => `cannot have the volume of persistentvolumeclaim/${claim}`,
    };
  });
}

function podsText({ labelSelector }: PodAffinityTerm): string {
  return selectorText(labelSelector ?? {});
}

/** Formats a topology: `on it`, `in its zone`. */
function topologyText({ topologyKey }: PodAffinityTerm): string {
  const domain = domainText(topologyKey);
  return domain === "node" ? "on it" : `in its ${domain}`;
}

/** Formats a domain: `node`, `zone`. */
function domainText(topologyKey: string): string {
  return topologyKey === "kubernetes.io/hostname" ? "node" : topologyKey.replace(/^.*\//, "");
}

function withAffinity(pod: Pod, affinity: Affinity): Pod {
  return withSpec(pod, { affinity });
}

function withSpec(pod: Pod, spec: Partial<PodSpec>): Pod {
  return { ...pod, spec: { containers: [], ...pod.spec, ...spec } };
}

/**
 * Identifies labels that describe a machine. Changing them would be wrong and mislead other pods.
 */
function isMachineLabel(key: string): boolean {
  return /(?:^|\.)(?:kubernetes|k8s)\.io\//.test(key) && !OF_USERS.test(key);
}
