/** Default cluster role bindings of Kubernetes 1.36. Each has the name of its role. Pure. */
import type { Subject } from "@sagong/api/gen/rbac-v1";
import { serviceAccountSubject, groupSubject, userSubject } from "./subjects.ts";

const KNOWN = groupSubject("system:authenticated");
const SCHEDULER = userSubject("system:kube-scheduler");

export const CLUSTER_BINDINGS: Readonly<Record<string, readonly Subject[]>> = {
  "cluster-admin": [groupSubject("system:masters")],
  "system:basic-user": [KNOWN],
  "system:cluster-trust-bundle-discovery": [groupSubject("system:serviceaccounts")],
  "system:discovery": [KNOWN],
  "system:kube-controller-manager": [userSubject("system:kube-controller-manager")],
  "system:kube-dns": [serviceAccountSubject("kube-dns")],
  "system:kube-scheduler": [SCHEDULER],
  "system:monitoring": [groupSubject("system:monitoring")],
  // The rights of a node depend on its pods; see ../node.
  "system:node": [],
  "system:node-proxier": [userSubject("system:kube-proxy")],
  "system:public-info-viewer": [KNOWN, groupSubject("system:unauthenticated")],
  "system:service-account-issuer-discovery": [groupSubject("system:serviceaccounts")],
  "system:volume-scheduler": [SCHEDULER],
};
