/**
 * Stores the default roles and bindings. If an older version created them, adds the missing rules.
 * Runs once per server start, like kube-apiserver's post-start hook rbac/bootstrap-roles.
 */
import {
  CLUSTER_ROLE_BINDINGS,
  CLUSTER_ROLES,
  ifNew,
  keyOf,
  keyText,
  type KubeObject,
  type Resource,
  ROLE_BINDINGS,
  ROLES,
} from "@sagong/api";
import type { ClusterRole } from "@sagong/api/gen/rbac-v1";
import type { ObjectClient } from "@sagong/client";
import { defaultPolicy, type PolicyOptions } from "../authorization/defaults/default-policy.ts";
import {
  reconcileBinding,
  reconcileClusterRole,
} from "../authorization/defaults/reconcile-role.ts";

/** Rejects if an object cannot be stored. The caller then retries all objects. */
export async function ensureDefaultRoles(
  client: ObjectClient,
  options?: PolicyOptions,
): Promise<void> {
  const { clusterRoles, clusterRoleBindings, roles, roleBindings } = defaultPolicy(options);
  await Promise.all([
    reconcileClusterRoles(client, clusterRoles),
    reconcileDefaults(
      client,
      CLUSTER_ROLE_BINDINGS,
      { wanted: clusterRoleBindings },
      reconcileBinding,
    ),
    reconcileDefaults(client, ROLES, { wanted: roles }, reconcileClusterRole),
    reconcileDefaults(client, ROLE_BINDINGS, { wanted: roleBindings }, reconcileBinding),
  ]);
}

/**
 * Stores each aggregated role after its source roles. Otherwise the controller would clear the
 * aggregated role's rules until the source roles exist.
 */
async function reconcileClusterRoles(
  client: ObjectClient,
  all: readonly ClusterRole[],
): Promise<void> {
  const { items } = await client.list(CLUSTER_ROLES);
  const parts = all.filter(({ aggregationRule }) => !aggregationRule);
  const aggregated = all.filter(({ aggregationRule }) => aggregationRule);
  for (const wanted of [parts, ...aggregated.map((role) => [role])])
    await reconcileDefaults(client, CLUSTER_ROLES, { wanted, items }, reconcileClusterRole);
}

/** `items` are the stored objects. By default, this function reads them itself. */
async function reconcileDefaults<T extends KubeObject>(
  client: ObjectClient,
  resource: Resource<T>,
  { wanted, items }: { readonly wanted: readonly T[]; readonly items?: readonly T[] },
  completed: (stored: T, wanted: T) => T | "other-role" | undefined,
): Promise<void> {
  items ??= (await client.list(resource)).items;
  const stored = new Map(items.map((one) => [keyText(keyOf(one)), one]));
  await Promise.all(
    wanted.map(async (one) => {
      const before = stored.get(keyText(keyOf(one)));
      if (!before) return createIfMissing(client, resource, one);
      const now = completed(before, one);
      if (now === undefined) return;
      if (now !== "other-role") return void (await client.update(resource, now));
      // The role of a binding is immutable, so the binding is replaced.
      const preconditions = { uid: before.metadata.uid };
      await client.delete(resource, keyOf(before), { preconditions });
      await createIfMissing(client, resource, one);
    }),
  );
}

/** Another server may have created the object already. */
async function createIfMissing<T extends KubeObject>(
  client: ObjectClient,
  resource: Resource<T>,
  object: T,
): Promise<void> {
  await ifNew(client.create(resource, object, { isUnread: true }));
}
