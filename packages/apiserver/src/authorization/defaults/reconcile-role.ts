/**
 * Adds missing defaults to a stored role or binding, as kube-apiserver does at startup
 * (k8s.io/component-helpers auth/rbac/reconciliation). Keeps everything that admins added, and
 * removes nothing. Pure.
 */
import type { KubeObject } from "@sagong/api";
import { equalTrees } from "@sagong/api/codec";
import type {
  ClusterRole,
  ClusterRoleBinding,
  PolicyRule,
  RoleBinding,
} from "@sagong/api/gen/rbac-v1";
import { findUncoveredRules } from "../rbac/rule-coverage.ts";

/** If this annotation is `false`, the object is not reconciled with the defaults. */
export const AUTO_UPDATE = "rbac.authorization.kubernetes.io/autoupdate";

/** The completed role; undefined if nothing is missing or the role is protected. */
export function reconcileClusterRole(
  stored: ClusterRole,
  wanted: ClusterRole,
): ClusterRole | undefined {
  const { aggregationRule, rules = [], ...rest } = withMissingMetadata(stored, wanted);
  const selectors = aggregationRule?.clusterRoleSelectors ?? [];
  const lacking = (wanted.aggregationRule?.clusterRoleSelectors ?? []).filter(
    (selector) => !selectors.some((one) => equalTrees(one, selector)),
  );
  // The rules of an aggregated role come from other roles.
  const missing: readonly PolicyRule[] = wanted.aggregationRule
    ? []
    : findUncoveredRules(wanted.rules ?? [], rules);
  const completed = {
    ...rest,
    ...(wanted.aggregationRule
      ? { aggregationRule: { clusterRoleSelectors: [...selectors, ...lacking] } }
      : {}),
    rules: [...rules, ...missing],
  };
  return pickObjectToWrite(stored, completed);
}

/** Like `reconcileClusterRole()`. Returns "other-role" if the binding refers to another role and must be replaced. */
export function reconcileBinding<T extends ClusterRoleBinding | RoleBinding>(
  stored: T,
  wanted: T,
): T | "other-role" | undefined {
  if (isAutoUpdateDisabled(stored)) return undefined;
  if (!equalTrees(stored.roleRef, wanted.roleRef)) return "other-role";
  const { subjects = [] } = stored;
  const missing = (wanted.subjects ?? []).filter(
    (subject) => !subjects.some((one) => equalTrees(one, subject)),
  );
  const marked = withMissingMetadata(stored, wanted);
  return pickObjectToWrite(
    stored,
    missing.length === 0 ? marked : { ...marked, subjects: [...subjects, ...missing] },
  );
}

function isAutoUpdateDisabled({ metadata }: KubeObject): boolean {
  return metadata.annotations?.[AUTO_UPDATE] === "false";
}

function pickObjectToWrite<T extends KubeObject>(stored: T, completed: T): T | undefined {
  return isAutoUpdateDisabled(stored) || equalTrees(stored, completed) ? undefined : completed;
}

/** Adds missing labels and annotations. Stored values have priority. */
function withMissingMetadata<T extends KubeObject>(stored: T, { metadata }: T): T {
  const labels = { ...metadata.labels, ...stored.metadata.labels };
  const annotations = { ...metadata.annotations, ...stored.metadata.annotations };
  return { ...stored, metadata: { ...stored.metadata, labels, annotations } };
}
