/** Adds Kubernetes' default roles and bindings to a policy if they are missing. Pure. */
import { keyOf } from "@sagong/api";
import type { RbacPolicy } from "../rbac/rbac-policy.ts";
import { defaultPolicy, type PolicyOptions } from "./default-policy.ts";

export function addDefaults(policy: RbacPolicy, options?: PolicyOptions): void {
  const { clusterRoles, clusterRoleBindings, roles, roleBindings } = defaultPolicy(options);
  for (const role of [...clusterRoles, ...roles]) {
    const key = keyOf(role);
    if (!policy.hasRole(key)) policy.setRole(key, role);
  }
  for (const binding of [...clusterRoleBindings, ...roleBindings]) {
    const key = keyOf(binding);
    if (!policy.hasBinding(key)) policy.setBinding(key, binding);
  }
}
