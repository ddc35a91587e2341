/** Finds the bindings of a service account, and what their roles allow. Pure. */
import {
  type AccessAttributes,
  CLUSTER_ROLE_BINDINGS,
  CLUSTER_ROLES,
  ROLE_BINDINGS,
  ROLES,
  type Stored,
} from "@sagong/api";
import type { RoleBinding } from "@sagong/api/gen/rbac-v1";
import { ruleAllows } from "@sagong/api/types";
import type { Facts } from "../facts.ts";

export interface AccountKey {
  readonly namespace: string;
  readonly name: string;
}

/** The readable bindings that count in a namespace, or else for the whole cluster. */
export function bindingsIn(
  facts: Facts,
  namespace: string | undefined,
): readonly Stored<RoleBinding>[] {
  const local = namespace === undefined ? [] : facts.list(ROLE_BINDINGS, namespace);
  return [...(local ?? []), ...(facts.list(CLUSTER_ROLE_BINDINGS) ?? [])];
}

export function namesAccount({ metadata, subjects = [] }: RoleBinding, key: AccountKey): boolean {
  return subjects.some(({ kind, name, namespace }) =>
    kind === "ServiceAccount"
      ? name === key.name && (namespace || metadata.namespace) === key.namespace
      : kind === "User" && name === `system:serviceaccount:${key.namespace}:${key.name}`,
  );
}

/** Whether a readable role allows the request now. */
export function isGranted(facts: Facts, account: AccountKey, request: AccessAttributes): boolean {
  const all = "system:serviceaccounts";
  const groups = ["system:authenticated", all, `${all}:${account.namespace}`];
  return bindingsIn(facts, request.namespace).some((binding) => {
    const { metadata, roleRef, subjects = [] } = binding;
    const isInGroup = subjects.some(({ kind, name }) => kind === "Group" && groups.includes(name));
    if (!isInGroup && !namesAccount(binding, account)) return false;
    const role =
      roleRef.kind === ROLES.kind
        ? facts.get(ROLES, { namespace: metadata.namespace, name: roleRef.name })
        : facts.get(CLUSTER_ROLES, { name: roleRef.name });
    return role?.rules?.some((rule) => ruleAllows(rule, request));
  });
}

export function roleNames(bindings: readonly RoleBinding[]): readonly string[] {
  const names = bindings.map(({ roleRef }) => `${roleRef.kind.toLowerCase()}/${roleRef.name}`);
  return [...new Set(names)];
}
