/**
 * Default roles of Kubernetes 1.36 within namespaces, with their subjects (k8s.io/kubernetes
 * plugin/pkg/auth/authorizer/rbac/bootstrappolicy/namespace_policy.go). Pure.
 */
import type { PolicyRule, Subject } from "@sagong/api/gen/rbac-v1";
import { EVENTS, resourceRule, READ } from "./rules.ts";
import { serviceAccountSubject, userSubject } from "./subjects.ts";

export interface NamespaceRole {
  readonly namespace: string;
  readonly name: string;
  readonly rules: readonly PolicyRule[];
  /** Default: the name of the role. */
  readonly bindingName?: string;
  readonly to: readonly Subject[];
}

const [SYSTEM, PUBLIC] = ["kube-system", "kube-public"] as const;
const MANAGER = userSubject("system:kube-controller-manager");
const SCHEDULER = userSubject("system:kube-scheduler");
const LOCKING = [
  resourceRule("create get list update watch", "leases", "coordination.k8s.io"),
  resourceRule("create get list update watch", "leasecandidates", "coordination.k8s.io"),
];

export const NAMESPACE_ROLES: readonly NamespaceRole[] = [
  {
    namespace: SYSTEM,
    name: "extension-apiserver-authentication-reader",
    rules: [resourceRule(READ, "configmaps", "core", "extension-apiserver-authentication")],
    bindingName: "system::extension-apiserver-authentication-reader",
    to: [MANAGER, SCHEDULER],
  },
  {
    namespace: SYSTEM,
    name: "system::leader-locking-kube-controller-manager",
    rules: LOCKING,
    to: [MANAGER, serviceAccountSubject("kube-controller-manager")],
  },
  {
    namespace: SYSTEM,
    name: "system::leader-locking-kube-scheduler",
    rules: LOCKING,
    to: [SCHEDULER, serviceAccountSubject("kube-scheduler")],
  },
  {
    namespace: SYSTEM,
    name: "system:controller:bootstrap-signer",
    rules: [resourceRule(READ, "secrets")],
    to: [serviceAccountSubject("bootstrap-signer")],
  },
  {
    namespace: SYSTEM,
    name: "system:controller:cloud-provider",
    rules: [resourceRule("create get list watch", "configmaps")],
    to: [serviceAccountSubject("cloud-provider")],
  },
  {
    namespace: SYSTEM,
    name: "system:controller:token-cleaner",
    rules: [resourceRule("delete get list watch", "secrets"), EVENTS],
    to: [serviceAccountSubject("token-cleaner")],
  },
  {
    namespace: PUBLIC,
    name: "system:controller:bootstrap-signer",
    rules: [
      resourceRule(READ, "configmaps"),
      resourceRule("update", "configmaps", "core", "cluster-info"),
      EVENTS,
    ],
    to: [serviceAccountSubject("bootstrap-signer")],
  },
];
