/** Role bindings: grant a role to users, in one namespace or in the whole cluster. */
import { equalTrees } from "../../codec/json-tree.ts";
import type { ClusterRoleBinding, RoleBinding, Subject } from "../../gen/rbac-v1.ts";
import { dnsSubdomainError, pathSegmentErrors } from "../../meta/names.ts";
import type { Given } from "../../resource.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { AGE, column, NAME, wideColumn } from "../columns.ts";
import type { Column, KindDefinition, KindValidationRules } from "../kind-definition.ts";
import { METADATA_ONLY, NO_WARNINGS, clientOwnedStrategy } from "../strategies.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { RBAC } from "./rbac-group.ts";

/** A RoleBinding or a ClusterRoleBinding. Both have the same fields. */
type Binding = ClusterRoleBinding | RoleBinding;

const COLUMNS: readonly Column<Binding>[] = [
  NAME,
  column("Role", ({ roleRef }) => `${roleRef.kind}/${roleRef.name}`),
  AGE,
  wideColumn("Users", (binding) => subjectsText(binding, "User")),
  wideColumn("Groups", (binding) => subjectsText(binding, "Group")),
  wideColumn("ServiceAccounts", (binding) => subjectsText(binding, "ServiceAccount")),
];

export const ROLE_BINDING: KindDefinition<RoleBinding> = {
  ...RBAC,
  resource: "rolebindings",
  kind: "RoleBinding",
  namespaced: true,
  singular: "rolebinding",
  shortNames: [],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [],
  storage: { folder: "rolebindings" },
  defaults: applyBindingDefaults,
  strategy: clientOwnedStrategy<RoleBinding>(),
  rules: bindingRules({ roles: ["Role", "ClusterRole"], isNamespaced: true }),
  warnings: NO_WARNINGS,
  columns: COLUMNS,
  selectableFields: [],
};

export const CLUSTER_ROLE_BINDING: KindDefinition<ClusterRoleBinding> = {
  ...RBAC,
  resource: "clusterrolebindings",
  kind: "ClusterRoleBinding",
  namespaced: false,
  singular: "clusterrolebinding",
  shortNames: [],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [],
  storage: { folder: "clusterrolebindings" },
  defaults: applyBindingDefaults,
  strategy: clientOwnedStrategy<ClusterRoleBinding>(),
  rules: bindingRules({ roles: ["ClusterRole"], isNamespaced: false }),
  warnings: NO_WARNINGS,
  columns: COLUMNS,
  selectableFields: [],
};

function applyBindingDefaults<T extends Binding>(binding: T): T {
  const { roleRef, subjects } = binding;
  return {
    ...binding,
    ...(roleRef ? { roleRef: { ...roleRef, apiGroup: roleRef.apiGroup || RBAC.group } } : {}),
    ...(subjects ? { subjects: subjects.map(applySubjectDefaults) } : {}),
  };
}

/**
 * Only users and groups get the default API group. Service accounts belong to the core API group,
 * whose name is empty.
 */
function applySubjectDefaults(subject: Subject): Subject {
  const isOfGroup = subject.kind === "User" || subject.kind === "Group";
  return isOfGroup && !subject.apiGroup ? { ...subject, apiGroup: RBAC.group } : subject;
}

function subjectsText({ subjects = [] }: Binding, wanted: string): string {
  return subjects
    .filter(({ kind }) => kind === wanted)
    .map(({ kind, name, namespace = "" }) =>
      kind === "ServiceAccount" ? `${namespace}/${name}` : name,
    )
    .join(", ");
}

interface BindingKindOptions {
  /** Kinds of roles that can be bound. */
  readonly roles: readonly string[];
  readonly isNamespaced: boolean;
}

function bindingRules({ roles, isNamespaced }: BindingKindOptions): KindValidationRules<Binding> {
  return {
    ...METADATA_ONLY,
    nameForm: "path-segment",
    always: ({ roleRef, subjects = [] }: Given<Binding>, errors) => {
      const { apiGroup = "", kind = "", name = "" } = roleRef ?? {};
      if (apiGroup !== RBAC.group) errors.notSupported("roleRef.apiGroup", apiGroup, [RBAC.group]);
      if (!roles.includes(kind)) errors.notSupported("roleRef.kind", kind, roles);
      if (name === "") errors.required("roleRef.name");
      for (const why of pathSegmentErrors(name)) errors.invalid("roleRef.name", name, why);
      for (const [i, subject] of subjects.entries())
        validateSubject(subject, `subjects[${i}]`, { isNamespaced, errors });
    },
    // The role is immutable. Otherwise anyone who can edit a binding could grant a role that they
    // are not allowed to grant.
    update: ({ roleRef }: Given<Binding>, before, errors) => {
      if (equalTrees(roleRef, before.roleRef)) return;
      const { apiGroup = "", kind = "", name = "" } = roleRef ?? {};
      const shown = { APIGroup: apiGroup, Kind: kind, Name: name };
      errors.invalid("roleRef", shown, "cannot change roleRef");
    },
  };
}

const SUBJECTS = ["ServiceAccount", "User", "Group"];

function validateSubject(
  { kind = "", name = "", namespace = "", apiGroup = "" }: Given<Subject>,
  at: string,
  { isNamespaced, errors }: { readonly isNamespaced: boolean; readonly errors: FieldErrors },
): void {
  if (name === "") errors.required(`${at}.name`);
  if (!SUBJECTS.includes(kind)) return errors.notSupported(`${at}.kind`, kind, SUBJECTS);
  const group = kind === "ServiceAccount" ? "" : RBAC.group;
  if (kind === "ServiceAccount" && name !== "") {
    const error = dnsSubdomainError(name);
    if (error !== undefined) errors.invalid(`${at}.name`, name, error);
  }
  if (apiGroup !== group) errors.notSupported(`${at}.apiGroup`, apiGroup, [group]);
  if (kind === "ServiceAccount" && !isNamespaced && namespace === "")
    errors.required(`${at}.namespace`);
}
