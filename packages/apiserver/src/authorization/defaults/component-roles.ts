/**
 * Roles for Sagong's components, with rights that Kubernetes' roles for the same components do not
 * contain. For example, the controller manager acts for the accounts of its controllers, and nodes
 * create local volumes and enforce network policies. Pure.
 */
import { CONTROLLER_ACCOUNTS } from "@sagong/api/access";
import type { PolicyRule, Subject } from "@sagong/api/gen/rbac-v1";
import type { NamespaceRole } from "./namespace-roles.js";
import { EVENTS, may, READ, READ_AND_UPDATE } from "./rules.js";
import { account, group, user } from "./subjects.js";

export interface ComponentRole {
  readonly rules: readonly PolicyRule[];
  readonly to: readonly Subject[];
}

const DNS = user("system:kube-dns");
const INGRESS = user("system:kube-ingress");
const GATEWAY = "gateway.networking.k8s.io";
const SNAPSHOT = "snapshot.storage.k8s.io";

export const COMPONENT_ROLES: Readonly<Record<string, ComponentRole>> = {
  "sagong:node": {
    to: [group("system:nodes")],
    rules: [
      may(READ, "namespaces nodes pods"),
      // Machines that joined run their own service proxy.
      may(READ, "endpointslices", "discovery.k8s.io"),
      may(READ, "networkpolicies", "networking.k8s.io"),
      may(`${READ} create delete`, "persistentvolumes"),
      // Shows the claims for which the scheduler has selected the node.
      may(READ, "persistentvolumeclaims"),
      may("get", "storageclasses", "storage.k8s.io"),
    ],
  },
  "sagong:volume-snapshots": {
    to: [account("volume-snapshot-controller")],
    rules: [
      may(READ_AND_UPDATE, "volumesnapshots", SNAPSHOT),
      may("patch update", "volumesnapshotcontents/status volumesnapshots/status", SNAPSHOT),
      may(`${READ_AND_UPDATE} create delete`, "volumesnapshotcontents", SNAPSHOT),
      may(READ, "volumesnapshotclasses", SNAPSHOT),
      may(READ_AND_UPDATE, "persistentvolumeclaims"),
      EVENTS,
    ],
  },
  "sagong:storage-drivers": {
    to: [account("storage-driver-controller")],
    rules: [
      may(`${READ_AND_UPDATE} create delete`, "persistentvolumes"),
      may(READ, "nodes"),
      may(READ_AND_UPDATE, "persistentvolumeclaims"),
      may("patch update", "persistentvolumeclaims/status"),
      may("get", "secrets"),
      may(READ, "csidrivers csinodes storageclasses", "storage.k8s.io"),
      may(READ_AND_UPDATE, "volumeattachments", "storage.k8s.io"),
      may("patch update", "volumeattachments/status", "storage.k8s.io"),
      may(READ, "volumesnapshotclasses volumesnapshots", SNAPSHOT),
      may(READ_AND_UPDATE, "volumesnapshotcontents", SNAPSHOT),
      may("patch update", "volumesnapshotcontents/status", SNAPSHOT),
      EVENTS,
    ],
  },
  // Controllers reach storage drivers through the node agents.
  "sagong:node-drivers": {
    to: [user("system:kube-controller-manager")],
    rules: [may("create", "nodes/csi")],
  },
  "sagong:dns": {
    to: [DNS],
    rules: [
      may(READ, "nodes pods services"),
      may(READ, "endpointslices", "discovery.k8s.io"),
      EVENTS,
    ],
  },
  "sagong:ingress": {
    to: [INGRESS],
    rules: [
      may(READ, "namespaces nodes secrets services"),
      may(READ, "endpointslices", "discovery.k8s.io"),
      may(`${READ} create`, "ingressclasses", "networking.k8s.io"),
      may(READ, "ingresses", "networking.k8s.io"),
      may("patch update", "ingresses/status", "networking.k8s.io"),
      may(READ, "gateways httproutes referencegrants", GATEWAY),
      may(`${READ} create`, "gatewayclasses", GATEWAY),
      may("patch update", "gatewayclasses/status gateways/status httproutes/status", GATEWAY),
      EVENTS,
    ],
  },
};

export const COMPONENT_NAMESPACE_ROLES: readonly NamespaceRole[] = [
  {
    namespace: "kube-system",
    name: "sagong:controller-accounts",
    rules: [may("impersonate", "serviceaccounts", "core", CONTROLLER_ACCOUNTS.join(" "))],
    to: [user("system:kube-controller-manager")],
  },
  {
    // DNS and ingress create the services through which they can be reached.
    namespace: "kube-system",
    name: "sagong:published-services",
    rules: [
      may("create delete patch update", "services"),
      may("create delete patch update", "endpointslices", "discovery.k8s.io"),
    ],
    to: [DNS, INGRESS],
  },
];
