/** All roles and bindings that every cluster has from its start. Pure. */
import type {
  ClusterRole,
  ClusterRoleBinding,
  PolicyRule,
  Role,
  RoleBinding,
  Subject,
} from "@sagong/api/gen/rbac-v1";
import { aggregateRules } from "@sagong/api/types";
import {
  JOINING_BINDINGS,
  JOINING_CLUSTER_ROLES,
  BOOTSTRAP_TOKEN_ROLES,
} from "./bootstrap-token-roles.ts";
import { CLUSTER_BINDINGS } from "./cluster-bindings.ts";
import { CLUSTER_ROLES } from "./cluster-roles.ts";
import { COMPONENT_ROLES, componentNamespaceRoles, type ComponentRole } from "./component-roles.ts";
import { controllerRules } from "./controller-rules.ts";
import { NAMESPACE_ROLES, type NamespaceRole } from "./namespace-roles.ts";
import { AUTO_UPDATE } from "./reconcile-role.ts";
import { serviceAccountSubject } from "./subjects.ts";

export interface DefaultPolicy {
  readonly clusterRoles: readonly ClusterRole[];
  readonly clusterRoleBindings: readonly ClusterRoleBinding[];
  readonly roles: readonly Role[];
  readonly roleBindings: readonly RoleBinding[];
}

/** The roles of an add-on's controllers. Each role gets a binding of the same name. */
export interface AddedRoles {
  /** Service accounts in kube-system as which the controller manager may act. */
  readonly accounts: readonly string[];
  readonly cluster: Readonly<Record<string, ComponentRole>>;
  readonly namespaced: readonly NamespaceRole[];
}

/** The server's options that choose its default roles. */
export interface PolicyOptions {
  /** Without `hasOwnRoles`, the policy has only the roles and bindings of kube-apiserver. */
  readonly plain?: { readonly hasOwnRoles: boolean } | undefined;
  readonly addOns?: { readonly roles?: AddedRoles } | undefined;
}

const apiGroup = "rbac.authorization.k8s.io";
const CONTROLLER = "system:controller:";
const AGGREGATE = "rbac.authorization.k8s.io/aggregate-to-";

/**
 * Aggregated roles for users. Each role contains the rules of all roles that carry its label. The
 * second value names the role into which this role is aggregated.
 */
const AGGREGATED = [
  ["view", "edit"],
  ["edit", "admin"],
  ["admin", undefined],
] as const;

/** Names of the roles and bindings that kube-apiserver does not create. */
const OWN_NAME = /^(?:sagong|kubeadm):/;

export function defaultPolicy({ plain, addOns }: PolicyOptions = {}): DefaultPolicy {
  if (plain?.hasOwnRoles !== false) return wholePolicy(addOns?.roles);
  const { clusterRoles, clusterRoleBindings, roles, roleBindings } = wholePolicy();
  const isWanted = ({ metadata: { name = "" } }: Pick<Role, "metadata">): boolean =>
    !OWN_NAME.test(name);
  return {
    clusterRoles: clusterRoles.filter(isWanted),
    clusterRoleBindings: clusterRoleBindings.filter(isWanted),
    roles: roles.filter(isWanted),
    roleBindings: roleBindings.filter(isWanted),
  };
}

function wholePolicy(added?: AddedRoles): DefaultPolicy {
  const controllers = controllerRules();
  const components = Object.entries({ ...COMPONENT_ROLES, ...added?.cluster });
  const namespaced = [
    ...NAMESPACE_ROLES,
    ...componentNamespaceRoles(added?.accounts ?? []),
    ...(added?.namespaced ?? []),
    ...BOOTSTRAP_TOKEN_ROLES,
  ];
  const general = Object.entries(CLUSTER_ROLES).map(([name, rules]) => clusterRole(name, rules));
  return {
    clusterRoles: [
      ...general,
      ...aggregatedRoles(general),
      ...controllers.map(([name, rules]) => clusterRole(`${CONTROLLER}${name}`, rules)),
      ...components.map(([name, { rules }]) => clusterRole(name, rules)),
      ...Object.entries(JOINING_CLUSTER_ROLES).map(([name, rules]) => clusterRole(name, rules)),
    ],
    clusterRoleBindings: [
      ...Object.entries(CLUSTER_BINDINGS).map(([name, to]) => clusterBinding(name, to)),
      ...controllers.map(([name]) =>
        clusterBinding(`${CONTROLLER}${name}`, [serviceAccountSubject(name)]),
      ),
      ...components.map(([name, { to }]) => clusterBinding(name, to)),
      ...Object.entries(JOINING_BINDINGS).map(([name, [role, to]]) =>
        clusterBinding(name, [to], role),
      ),
    ],
    roles: namespaced.map(({ name, namespace, rules }) => ({
      metadata: metadataOf({ name, namespace }),
      rules,
    })),
    roleBindings: namespaced.map(({ name, namespace, bindingName = name, to }) => ({
      metadata: metadataOf({ name: bindingName, namespace }),
      roleRef: { apiGroup, kind: "Role", name },
      subjects: to,
    })),
  };
}

function metadataOf(
  key: { readonly name: string; readonly namespace?: string },
  labels: Readonly<Record<string, string>> = {},
): ClusterRole["metadata"] {
  return {
    ...key,
    annotations: { [AUTO_UPDATE]: "true" },
    labels: { "kubernetes.io/bootstrapping": "rbac-defaults", ...labels },
  };
}

function clusterRole(name: string, rules: readonly PolicyRule[]): ClusterRole {
  const [, to] = /^system:aggregate-to-(\w+)$/.exec(name) ?? [];
  return { metadata: metadataOf({ name }, aggregationLabel(to)), rules };
}

/**
 * Builds the aggregated roles with their rules filled in, so that they work before the controller
 * has run.
 */
function aggregatedRoles(general: readonly ClusterRole[]): readonly ClusterRole[] {
  const made: ClusterRole[] = [];
  for (const [name, to] of AGGREGATED) {
    const clusterRoleSelectors = [{ matchLabels: aggregationLabel(name) }];
    const role = {
      metadata: metadataOf({ name }, aggregationLabel(to)),
      aggregationRule: { clusterRoleSelectors },
    };
    made.push({ ...role, rules: aggregateRules(role, [...general, ...made]) });
  }
  return made;
}

function aggregationLabel(role: string | undefined): Readonly<Record<string, string>> {
  return role === undefined ? {} : { [`${AGGREGATE}${role}`]: "true" };
}

function clusterBinding(
  name: string,
  subjects: readonly Subject[],
  role = name,
): ClusterRoleBinding {
  return {
    metadata: metadataOf({ name }),
    roleRef: { apiGroup, kind: "ClusterRole", name: role },
    subjects,
  };
}
