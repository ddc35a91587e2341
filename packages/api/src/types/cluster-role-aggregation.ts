/**
 * Computes the rules of an aggregated cluster role, like kube-controller-manager's
 * clusterrole-aggregation. Pure.
 */
import { compareText } from "@sagong/base";
import { equalTrees } from "../codec/json-tree.ts";
import type { ClusterRole, PolicyRule } from "../gen/rbac-v1.ts";
import { matchesLabels } from "../selectors/label-selector.ts";

/**
 * Returns the rules without duplicates, ordered by selector and then by role name. Returns
 * undefined if the role is not aggregated.
 */
export function aggregateRules(
  { metadata, aggregationRule }: ClusterRole,
  roles: readonly ClusterRole[],
): readonly PolicyRule[] | undefined {
  if (!aggregationRule) return undefined;
  const others = roles
    .filter((role) => role.metadata.name !== metadata.name)
    .toSorted((a, b) => compareText(a.metadata.name ?? "", b.metadata.name ?? ""));
  const rules: PolicyRule[] = [];
  for (const selector of aggregationRule.clusterRoleSelectors ?? []) {
    const selected = others.filter((role) => matchesLabels(selector, role.metadata.labels ?? {}));
    for (const rule of selected.flatMap((role) => role.rules ?? []))
      if (!rules.some((known) => equalTrees(known, rule))) rules.push(rule);
  }
  return rules;
}
