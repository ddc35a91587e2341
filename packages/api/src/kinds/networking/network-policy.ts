/** Network policies: which peers can communicate with a pod. */
import type { NetworkPolicy, NetworkPolicyPort } from "../../gen/networking-v1.ts";
import { AGE, column, NAME } from "../columns.ts";
import { selectorText } from "../../selectors/label-selector.ts";
import type { KindDefinition } from "../kind-definition.ts";
import { METADATA_ONLY, clientOwnedStrategy } from "../strategies.ts";
import { COLLECTION_VERBS } from "../verbs.ts";
import { networkPolicyWarnings, validateNetworkPolicy } from "./network-policy-rules.ts";

export const NETWORK_POLICY: KindDefinition<NetworkPolicy> = {
  group: "networking.k8s.io",
  version: "v1",
  resource: "networkpolicies",
  kind: "NetworkPolicy",
  namespaced: true,
  singular: "networkpolicy",
  shortNames: ["netpol"],
  categories: [],
  verbs: COLLECTION_VERBS,
  subresources: [],
  unattended: {
    words:
      "not enforced: pods that share their machine's network (--network=host) reach each other whatever a policy says",
    isAttendedBy: ({ spec }) => !spec?.podCIDR?.startsWith("127."),
  },
  storage: { folder: "networkpolicies" },
  defaults: applyPolicyDefaults,
  strategy: { ...clientOwnedStrategy<NetworkPolicy>(), generationOf: ({ spec }) => spec },
  rules: {
    ...METADATA_ONLY,
    create: (policy, errors) => validateNetworkPolicy(policy, undefined, errors),
    update: validateNetworkPolicy,
  },
  warnings: networkPolicyWarnings,
  columns: [
    NAME,
    column("Pod-Selector", ({ spec }) => selectorText(spec?.podSelector ?? {}) || "<none>"),
    AGE,
  ],
  selectableFields: [],
};

/**
 * Sets the default policy types. A policy with egress rules applies to both directions. Other
 * policies apply to ingress only.
 */
function applyPolicyDefaults({ spec = {}, ...policy }: NetworkPolicy): NetworkPolicy {
  const { podSelector = {}, ingress, egress, policyTypes } = spec;
  const types = egress?.length ? ["Ingress", "Egress"] : ["Ingress"];
  return {
    ...policy,
    spec: {
      podSelector,
      ...(ingress ? { ingress: ingress.map(withDefaultProtocols) } : {}),
      ...(egress ? { egress: egress.map(withDefaultProtocols) } : {}),
      policyTypes: policyTypes?.length ? policyTypes : types,
    },
  };
}

function withDefaultProtocols<
  Rule extends { readonly ports?: readonly NetworkPolicyPort[] | undefined },
>(rule: Rule): Rule {
  if (!rule.ports) return rule;
  return {
    ...rule,
    ports: rule.ports.map((port) => ({ ...port, protocol: port.protocol ?? "TCP" })),
  };
}
