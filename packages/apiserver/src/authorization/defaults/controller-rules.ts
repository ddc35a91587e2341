/** Roles of the controllers' service accounts. Pure. */
import type { PolicyRule } from "@sagong/api/gen/rbac-v1";
import { CONTROLLER_ROLES } from "./controller-roles.ts";
import { resourceRule } from "./rules.ts";

/** Additional rights of Sagong's controllers. */
const OWN_RULES: Partial<Readonly<Record<string, readonly PolicyRule[]>>> = {
  // This controller also approves a node's serving certificate if no other node or service uses its
  // addresses.
  "certificate-controller": [
    resourceRule("list", "nodes"),
    resourceRule("get", "services", "core", "kubernetes"),
    resourceRule("get", "endpointslices", "discovery.k8s.io", "kubernetes"),
    resourceRule("approve", "signers", "certificates.k8s.io", "kubernetes.io/kubelet-serving"),
  ],
  // Reads the workloads that it scales.
  "horizontal-pod-autoscaler": [
    resourceRule("get", "replicationcontrollers"),
    resourceRule("get", "deployments replicasets statefulsets", "apps"),
    // Marks the Services of workloads that may stop.
    resourceRule("patch", "services"),
  ],
  // Reads the schemas of the custom kinds that a policy names.
  "validatingadmissionpolicy-status-controller": [
    resourceRule("list", "customresourcedefinitions", "apiextensions.k8s.io"),
  ],
};

/**
 * Kubernetes' roles, adapted to Sagong's controllers. Sagong's controllers use patch where
 * Kubernetes' controllers use update. The two permissions are equivalent.
 */
export function controllerRules(): readonly (readonly [string, readonly PolicyRule[]])[] {
  return Object.entries(CONTROLLER_ROLES).map(([account, rules]) => [
    account,
    [...rules.map(withPatchVerb), ...(OWN_RULES[account] ?? [])],
  ]);
}

function withPatchVerb(rule: PolicyRule): PolicyRule {
  const { verbs } = rule;
  if (!verbs.includes("update") || verbs.includes("patch")) return rule;
  return { ...rule, verbs: [...verbs, "patch"].toSorted() };
}
