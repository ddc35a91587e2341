/**
 * Roles that give Sagong's components the permissions that the matching Kubernetes roles lack. For
 * example, the controller manager impersonates its controllers' accounts, and nodes create local
 * volumes and enforce network policies. Pure.
 */
import { CONTROLLER_ACCOUNTS } from "@sagong/api/access";
import { POD_IDENTITY_SIGNER } from "@sagong/api/extensions";
import type { PolicyRule, Subject } from "@sagong/api/gen/rbac-v1";
import type { NamespaceRole } from "./namespace-roles.ts";
import { EVENTS, resourceRule, READ, READ_AND_UPDATE } from "./rules.ts";
import { serviceAccountSubject, groupSubject, userSubject } from "./subjects.ts";

export interface ComponentRole {
  readonly rules: readonly PolicyRule[];
  readonly to: readonly Subject[];
}

const DNS = userSubject("system:kube-dns");
const INGRESS = userSubject("system:kube-ingress");
const GATEWAY = "gateway.networking.k8s.io";
const SNAPSHOT = "snapshot.storage.k8s.io";

export const COMPONENT_ROLES: Readonly<Record<string, ComponentRole>> = {
  "sagong:node": {
    to: [groupSubject("system:nodes")],
    rules: [
      resourceRule(READ, "namespaces nodes pods"),
      // Machines that joined run their own service proxy.
      resourceRule(READ, "endpointslices", "discovery.k8s.io"),
      resourceRule(READ, "networkpolicies", "networking.k8s.io"),
      resourceRule(`${READ} create delete`, "persistentvolumes"),
      // Lets a node see the claims that the scheduler has assigned to it.
      resourceRule(READ, "persistentvolumeclaims"),
      resourceRule("get", "storageclasses", "storage.k8s.io"),
    ],
  },
  "sagong:volume-snapshots": {
    to: [serviceAccountSubject("volume-snapshot-controller")],
    rules: [
      resourceRule(READ_AND_UPDATE, "volumesnapshots", SNAPSHOT),
      resourceRule(
        "patch update",
        "volumesnapshotcontents/status volumesnapshots/status",
        SNAPSHOT,
      ),
      resourceRule(`${READ_AND_UPDATE} create delete`, "volumesnapshotcontents", SNAPSHOT),
      resourceRule(READ, "volumesnapshotclasses", SNAPSHOT),
      resourceRule(READ_AND_UPDATE, "persistentvolumeclaims"),
      EVENTS,
    ],
  },
  "sagong:storage-drivers": {
    to: [serviceAccountSubject("storage-driver-controller")],
    rules: [
      resourceRule(`${READ_AND_UPDATE} create delete`, "persistentvolumes"),
      resourceRule(READ, "nodes"),
      resourceRule(READ_AND_UPDATE, "persistentvolumeclaims"),
      resourceRule("patch update", "persistentvolumeclaims/status"),
      resourceRule("get", "secrets"),
      resourceRule(READ, "csidrivers csinodes storageclasses", "storage.k8s.io"),
      resourceRule(READ_AND_UPDATE, "volumeattachments", "storage.k8s.io"),
      resourceRule("patch update", "volumeattachments/status", "storage.k8s.io"),
      resourceRule(READ, "volumesnapshotclasses volumesnapshots", SNAPSHOT),
      resourceRule(READ_AND_UPDATE, "volumesnapshotcontents", SNAPSHOT),
      resourceRule("patch update", "volumesnapshotcontents/status", SNAPSHOT),
      EVENTS,
    ],
  },
  // Controllers reach storage drivers through the node agents.
  "sagong:node-drivers": {
    to: [userSubject("system:kube-controller-manager")],
    rules: [resourceRule("create", "nodes/csi")],
  },
  "sagong:pod-identity": {
    to: [serviceAccountSubject("pod-identity-signer")],
    rules: [
      resourceRule("attest sign", "signers", "certificates.k8s.io", POD_IDENTITY_SIGNER),
      resourceRule("create delete update", "clustertrustbundles", "certificates.k8s.io"),
      resourceRule("patch", "podcertificaterequests/status", "certificates.k8s.io"),
    ],
  },
  "sagong:dns": {
    to: [DNS],
    rules: [
      resourceRule(READ, "nodes pods services"),
      resourceRule(READ, "endpointslices", "discovery.k8s.io"),
      EVENTS,
    ],
  },
  "sagong:ingress": {
    to: [INGRESS],
    rules: [
      resourceRule(READ, "namespaces nodes secrets services"),
      resourceRule(READ, "endpointslices", "discovery.k8s.io"),
      resourceRule(`${READ} create`, "ingressclasses", "networking.k8s.io"),
      resourceRule(READ, "ingresses", "networking.k8s.io"),
      resourceRule("patch update", "ingresses/status", "networking.k8s.io"),
      resourceRule(READ, "backendtlspolicies gateways httproutes referencegrants", GATEWAY),
      resourceRule(`${READ} create`, "gatewayclasses", GATEWAY),
      resourceRule(
        "patch update",
        "gatewayclasses/status gateways/status httproutes/status",
        GATEWAY,
      ),
      EVENTS,
    ],
  },
};

export const componentNamespaceRoles = (
  addedAccounts: readonly string[],
): readonly NamespaceRole[] => [
  {
    namespace: "kube-system",
    name: "sagong:controller-accounts",
    rules: [
      resourceRule(
        "impersonate",
        "serviceaccounts",
        "core",
        [...CONTROLLER_ACCOUNTS, ...addedAccounts].join(" "),
      ),
    ],
    to: [userSubject("system:kube-controller-manager")],
  },
  {
    // The DNS and ingress components create the services that expose them.
    namespace: "kube-system",
    name: "sagong:published-services",
    rules: [
      resourceRule("create delete patch update", "services"),
      resourceRule("create delete patch update", "endpointslices", "discovery.k8s.io"),
    ],
    to: [DNS, INGRESS],
  },
];
