/** Short notation for the subjects of bindings. Pure. */
import type { Subject } from "@sagong/api/gen/rbac-v1";

const apiGroup = "rbac.authorization.k8s.io";

export function userSubject(name: string): Subject {
  return { kind: "User", apiGroup, name };
}

export function groupSubject(name: string): Subject {
  return { kind: "Group", apiGroup, name };
}

/** The service account with this name in kube-system. */
export function serviceAccountSubject(name: string): Subject {
  return { kind: "ServiceAccount", name, namespace: "kube-system" };
}
