/** Deprecated node labels (k8s.io/kubernetes pkg/api/node). */
import type { NodeSelectorTerm } from "../gen/core-v1.ts";

const DEPRECATED: ReadonlyMap<string, string> = new Map([
  ["beta.kubernetes.io/arch", 'deprecated since v1.14; use "kubernetes.io/arch" instead'],
  ["beta.kubernetes.io/os", 'deprecated since v1.14; use "kubernetes.io/os" instead'],
  [
    "failure-domain.beta.kubernetes.io/region",
    'deprecated since v1.17; use "topology.kubernetes.io/region" instead',
  ],
  [
    "failure-domain.beta.kubernetes.io/zone",
    'deprecated since v1.17; use "topology.kubernetes.io/zone" instead',
  ],
  [
    "beta.kubernetes.io/instance-type",
    'deprecated since v1.17; use "node.kubernetes.io/instance-type" instead',
  ],
  ["app.kubernetes.io/created-by", "deprecated since v1.9"],
  [
    "scheduler.alpha.kubernetes.io/preferAvoidPods",
    "deprecated since v1.22; use Taints and Tolerations instead",
  ],
  ["node-role.kubernetes.io/master", 'use "node-role.kubernetes.io/control-plane" instead'],
]);

/** The reason why the label is deprecated, and its replacement. Undefined for other labels. */
export function nodeLabelDeprecation(key: string): string | undefined {
  return DEPRECATED.get(key);
}

export function nodeTermWarnings(
  { matchExpressions = [] }: Pick<NodeSelectorTerm, "matchExpressions">,
  at: string,
): string[] {
  return matchExpressions.flatMap(({ key }, i) => {
    const why = nodeLabelDeprecation(key);
    return why === undefined ? [] : `${at}.matchExpressions[${i}].key: ${key} is ${why}`;
  });
}
