/**
 * Rights that machines need to join, as kubeadm grants them to the group of its bootstrap tokens
 * (cmd/kubeadm). Pure.
 */
import type { PolicyRule, Subject } from "@sagong/api/gen/rbac-v1";
import type { NamespaceRole } from "./namespace-roles.ts";
import { resourceRule } from "./rules.ts";
import { groupSubject, userSubject } from "./subjects.ts";

/** kubeadm's group for bootstrap tokens. */
export const JOINING_NODES = "system:bootstrappers:kubeadm:default-node-token";
/**
 * The group for tokens that let machines join the control plane. These tokens give access to the
 * cluster's keys.
 */
export const JOINING_CONTROL_PLANES = "system:bootstrappers:sagong:control-plane";

const JOINING = groupSubject(JOINING_NODES);
const NODES = groupSubject("system:nodes");

export const JOINING_CLUSTER_ROLES: Readonly<Record<string, readonly PolicyRule[]>> = {
  "kubeadm:get-nodes": [resourceRule("get", "nodes")],
};

/** Cluster role and subject by binding name. */
export const JOINING_BINDINGS: Readonly<Record<string, readonly [string, Subject]>> = {
  "kubeadm:get-nodes": ["kubeadm:get-nodes", JOINING],
  "kubeadm:kubelet-bootstrap": ["system:node-bootstrapper", JOINING],
  "kubeadm:node-autoapprove-bootstrap": [
    "system:certificates.k8s.io:certificatesigningrequests:nodeclient",
    JOINING,
  ],
  "kubeadm:node-autoapprove-certificate-rotation": [
    "system:certificates.k8s.io:certificatesigningrequests:selfnodeclient",
    NODES,
  ],
};

export const BOOTSTRAP_TOKEN_ROLES: readonly NamespaceRole[] = [
  {
    namespace: "kube-public",
    name: "kubeadm:bootstrap-signer-clusterinfo",
    rules: [resourceRule("get", "configmaps", "core", "cluster-info")],
    to: [userSubject("system:anonymous")],
  },
  {
    namespace: "kube-system",
    name: "kubeadm:kubelet-config",
    rules: [resourceRule("get", "configmaps", "core", "kubelet-config")],
    to: [JOINING, NODES],
  },
  {
    namespace: "kube-system",
    name: "kubeadm:nodes-kubeadm-config",
    rules: [resourceRule("get", "configmaps", "core", "kubeadm-config")],
    to: [JOINING, NODES],
  },
];
