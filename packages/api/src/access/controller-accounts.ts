/**
 * The controllers' service accounts in kube-system. The names match those that
 * kube-controller-manager uses with --use-service-account-credentials. `acme-controller`,
 * `config-restart-controller` and `start-order-controller` exist only in Sagong. Pure.
 */
export const CONTROLLER_ACCOUNTS = [
  "acme-controller",
  "attachdetach-controller",
  "bootstrap-signer",
  "certificate-controller",
  "clusterrole-aggregation-controller",
  "config-restart-controller",
  "cronjob-controller",
  "daemon-set-controller",
  "deployment-controller",
  "disruption-controller",
  "endpoint-controller",
  "endpointslice-controller",
  "endpointslicemirroring-controller",
  "ephemeral-volume-controller",
  "generic-garbage-collector",
  "horizontal-pod-autoscaler",
  "job-controller",
  "namespace-controller",
  "node-controller",
  "persistent-volume-binder",
  "pod-garbage-collector",
  "replicaset-controller",
  "replication-controller",
  "resource-claim-controller",
  "resourcequota-controller",
  "root-ca-cert-publisher",
  "service-account-controller",
  "service-controller",
  "start-order-controller",
  "statefulset-controller",
  "storage-driver-controller",
  "token-cleaner",
  "ttl-after-finished-controller",
  "validatingadmissionpolicy-status-controller",
  "volume-snapshot-controller",
] as const;

export type ControllerAccount = (typeof CONTROLLER_ACCOUNTS)[number];
