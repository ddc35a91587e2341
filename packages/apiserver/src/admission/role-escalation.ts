/**
 * Prevents privilege escalation. To write or bind a role, a user needs every permission in the
 * role, or the `escalate` or `bind` permission for the role (k8s.io/kubernetes pkg/registry/rbac,
 * policybased). This plug-in is part of every chain. Changes nothing.
 */
import {
  CLUSTER_ROLES,
  forbidden,
  type KubeObject,
  NO_PAUSE,
  notFound,
  ROLES,
  runWithPauses,
} from "@sagong/api";
import { isAdmin } from "@sagong/api/access";
import { equalTrees } from "@sagong/api/codec";
import type {
  ClusterRole,
  ClusterRoleBinding,
  PolicyRule,
  RoleBinding,
} from "@sagong/api/gen/rbac-v1";
import { MAX_GRANTED_ACTIONS, MAX_LISTED_ERRORS, tooManyError } from "@sagong/api/limits";
import {
  countActions,
  quotedList,
  ruleText,
  findUncoveredInSteps,
} from "../authorization/rbac/rule-coverage.ts";
import type { AdmissionPlugin, AdmissionReader, AdmissionRequest } from "./admission.ts";

const RBAC = "rbac.authorization.k8s.io";
const EVERYTHING: readonly PolicyRule[] = [
  { verbs: ["*"], apiGroups: ["*"], resources: ["*"] },
  { verbs: ["*"], nonResourceURLs: ["*"] },
];

export const ROLE_ESCALATION: AdmissionPlugin = {
  name: "RoleEscalation",
  operations: ["create", "update"],
  resources: [`clusterroles.${RBAC}`, `roles.${RBAC}`],
  admit: async (request, reader) => {
    const { object, before } = request;
    if (skipsEscalationCheck(request)) return object;
    const name = before?.metadata.name ?? "";
    if (await isAllowed("escalate", request.kind.resource, { name, request, reader }))
      return object;
    const { rules = [], aggregationRule } = object as ClusterRole; // A Role has a subset of these fields.
    await confirmNoEscalation(rules, request, reader);
    const selects = aggregationRule ?? (before as ClusterRole | undefined)?.aggregationRule;
    if (!selects?.clusterRoleSelectors?.length) return object;
    // An aggregated role gets the rules of other roles, including future ones.
    const why = "must have cluster-admin privileges to use the aggregationRule";
    await confirmNoEscalation(EVERYTHING, request, reader, why);
    return object;
  },
};

export const BINDING_ESCALATION: AdmissionPlugin = {
  name: "BindingEscalation",
  operations: ["create", "update"],
  resources: [`clusterrolebindings.${RBAC}`, `rolebindings.${RBAC}`],
  admit: async (request, reader) => {
    if (skipsEscalationCheck(request)) return request.object;
    const { roleRef } = request.object as ClusterRoleBinding | RoleBinding; // The resource determines the type.
    // The kind's validation refuses invalid references.
    if (!roleRef?.name) return request.object;
    const { name } = roleRef;
    const resource = roleRef.kind === "Role" ? ROLES : CLUSTER_ROLES;
    if (await isAllowed("bind", resource.resource, { name, request, reader }))
      return request.object;
    const namespace = roleRef.kind === "Role" ? request.object.metadata.namespace : undefined;
    const role = await reader.read<ClusterRole>(resource, { namespace, name });
    if (!role) throw notFound(resource, name);
    await confirmNoEscalation(role.rules ?? [], request, reader);
    return request.object;
  },
};

/**
 * Whether the check can be skipped. It is skipped for admins, who have all permissions, and for
 * writes that change only owners or finalizers.
 */
function skipsEscalationCheck({ context, object, before }: AdmissionRequest): boolean {
  if (isAdmin(context.user)) return true;
  return before !== undefined && equalTrees(withoutGcFields(object), withoutGcFields(before));
}

export function withoutGcFields({ metadata, ...rest }: KubeObject): unknown {
  const { finalizers: _f, managedFields: _m, ownerReferences: _o, ...kept } = metadata;
  return { ...rest, metadata: { ...kept, resourceVersion: undefined } };
}

interface RequiredPermission {
  /** Empty for a new role, because rules with `resourceNames` do not apply to a create. */
  readonly name: string;
  readonly request: AdmissionRequest;
  readonly reader: AdmissionReader;
}

async function isAllowed(
  verb: "bind" | "escalate",
  resource: string,
  { name, request: { context, object }, reader }: RequiredPermission,
): Promise<boolean> {
  const { namespace } = object.metadata;
  const attributes = { verb, group: RBAC, resource, namespace, name };
  return (await reader.authorizer.decide(context.user, attributes)).verdict === "allow";
}

async function confirmNoEscalation(
  wanted: readonly PolicyRule[],
  { kind, object, context: { user } }: AdmissionRequest,
  { authorizer, pause = NO_PAUSE }: AdmissionReader,
  why?: string,
): Promise<void> {
  if (countActions(wanted) > MAX_GRANTED_ACTIONS)
    throw tooManyError(
      "the role",
      MAX_GRANTED_ACTIONS,
      "combinations of verb, group, resource and name",
    );
  const held = authorizer.rulesOf?.(user, object.metadata.namespace ?? "");
  const rules = [...(held?.resourceRules ?? []), ...(held?.nonResourceRules ?? [])];
  const missing = await runWithPauses(findUncoveredInSteps(wanted, rules), pause);
  if (missing.length === 0) return;
  const texts = missing.slice(0, MAX_LISTED_ERRORS).map(ruleText).toSorted().join("\n");
  const error =
    held?.evaluationError === undefined ? "" : `; resolution errors: [${held.evaluationError}]`;
  const whole = `user ${JSON.stringify(user.name)} (groups=${quotedList(user.groups)}) is attempting to grant RBAC permissions not currently held:\n${texts}${error}`;
  throw forbidden(why ?? whole, { resource: kind, name: object.metadata.name ?? "" });
}
