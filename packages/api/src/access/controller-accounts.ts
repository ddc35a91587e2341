/**
 * The controllers' service accounts in kube-system. The names match those that
 * kube-controller-manager uses with --use-service-account-credentials. Some, such as
 * `pod-identity-signer`, exist only in Sagong. Pure.
 */
export const CONTROLLER_ACCOUNTS = [
  "attachdetach-controller",
  "bootstrap-signer",
  "certificate-controller",
  "clusterrole-aggregation-controller",
  "cronjob-controller",
  "daemon-set-controller",
  "deployment-controller",
  "device-taint-eviction-controller",
  "disruption-controller",
  "endpoint-controller",
  "endpointslice-controller",
  "endpointslicemirroring-controller",
  "ephemeral-volume-controller",
  "generic-garbage-collector",
  "horizontal-pod-autoscaler",
  "job-controller",
  "kube-apiserver-serving-clustertrustbundle-publisher",
  "namespace-controller",
  "node-controller",
  "persistent-volume-binder",
  "pod-garbage-collector",
  "pod-identity-signer",
  "podcertificaterequestcleaner",
  "replicaset-controller",
  "replication-controller",
  "resource-claim-controller",
  "resourcequota-controller",
  "root-ca-cert-publisher",
  "service-account-controller",
  "service-cidrs-controller",
  "service-controller",
  "statefulset-controller",
  "storage-driver-controller",
  "storage-version-migrator-controller",
  "token-cleaner",
  "ttl-after-finished-controller",
  "validatingadmissionpolicy-status-controller",
  "volume-snapshot-controller",
] as const;

export type ControllerAccount = (typeof CONTROLLER_ACCOUNTS)[number];
