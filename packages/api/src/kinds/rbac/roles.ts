/** Roles: permissions in one namespace or in the whole cluster. */
import type { ClusterRole, PolicyRule, Role } from "../../gen/rbac-v1.ts";
import type { Given } from "../../resource.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { validateSelector } from "../../validation/validate-selector.ts";
import { CREATED_AT, NAME } from "../columns.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS, clientOwnedStrategy } from "../strategies.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { RBAC } from "./rbac-group.ts";

export const ROLE: KindDefinition<Role> = {
  ...RBAC,
  resource: "roles",
  kind: "Role",
  namespaced: true,
  singular: "role",
  shortNames: [],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [],
  storage: { folder: "roles" },
  defaults: withDefaultRules,
  strategy: clientOwnedStrategy<Role>(),
  rules: {
    ...METADATA_ONLY,
    nameForm: "path-segment",
    always: ({ rules }, errors) => validateRules(rules ?? [], { isNamespaced: true }, errors),
  },
  warnings: NO_WARNINGS,
  columns: [NAME, CREATED_AT],
  selectableFields: [],
};

export const CLUSTER_ROLE: KindDefinition<ClusterRole> = {
  ...RBAC,
  resource: "clusterroles",
  kind: "ClusterRole",
  namespaced: false,
  singular: "clusterrole",
  shortNames: [],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [],
  storage: { folder: "clusterroles" },
  defaults: withDefaultRules,
  strategy: clientOwnedStrategy<ClusterRole>(),
  rules: {
    ...METADATA_ONLY,
    nameForm: "path-segment",
    always: ({ rules, aggregationRule }, errors) => {
      validateRules(rules ?? [], { isNamespaced: false }, errors);
      if (aggregationRule) validateAggregation(aggregationRule, errors);
    },
  },
  warnings: NO_WARNINGS,
  columns: [NAME, CREATED_AT],
  selectableFields: [],
};

/** A role without rules gets an empty list. */
function withDefaultRules<T extends Role>(role: T): T {
  return role.rules ? role : { ...role, rules: [] };
}

function validateRules(
  rules: readonly Given<PolicyRule>[],
  { isNamespaced }: { readonly isNamespaced: boolean },
  errors: FieldErrors,
): void {
  for (const [i, rule] of rules.entries()) {
    const at = `rules[${i}]`;
    const { verbs = [], apiGroups = [], resources = [], resourceNames = [] } = rule;
    const { nonResourceURLs: urls = [] } = rule;
    if (verbs.length === 0) errors.required(`${at}.verbs`, "verbs must contain at least one value");
    if (urls.length === 0) {
      if (apiGroups.length === 0)
        errors.required(`${at}.apiGroups`, "resource rules must supply at least one api group");
      if (resources.length === 0)
        errors.required(`${at}.resources`, "resource rules must supply at least one resource");
      continue;
    }
    const error = (why: string): void => errors.invalid(`${at}.nonResourceURLs`, urls, why);
    if (isNamespaced) error("namespaced rules cannot apply to non-resource URLs");
    if (apiGroups.length + resources.length + resourceNames.length > 0)
      error("rules cannot apply to both regular resources and non-resource URLs");
  }
}

function validateAggregation(
  { clusterRoleSelectors: selectors = [] }: NonNullable<ClusterRole["aggregationRule"]>,
  errors: FieldErrors,
): void {
  const at = "aggregationRule.clusterRoleSelectors";
  if (selectors.length === 0) {
    const why = "at least one clusterRoleSelector required if aggregationRule is non-nil";
    errors.required(at, why);
  }
  for (const [i, selector] of selectors.entries()) {
    const before = errors.causes.length;
    validateSelector(selector, `${at}[${i}]`, errors);
    if (errors.causes.length > before)
      errors.invalid(`${at}[${i}]`, selector, "invalid label selector.");
  }
}
