/** The resources that our own components use. */
import type {
  ControllerRevision,
  DaemonSet,
  Deployment,
  ReplicaSet,
  StatefulSet,
} from "./gen/apps-v1.ts";
import type { HorizontalPodAutoscaler } from "./gen/autoscaling-v2.ts";
import type { CronJob, Job } from "./gen/batch-v1.ts";
import type { Lease } from "./gen/coordination-v1.ts";
import type {
  ConfigMap,
  Endpoints,
  Event,
  LimitRange,
  Namespace,
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  PodTemplate,
  ReplicationController,
  ResourceQuota,
  Secret,
  Service,
  ServiceAccount,
} from "./gen/core-v1.ts";
import type {
  CertificateSigningRequest,
  ClusterTrustBundle,
  PodCertificateRequest,
} from "./gen/certificates-v1.ts";
import type { EndpointSlice } from "./gen/discovery-v1.ts";
import type { Gateway, GatewayClass, HTTPRoute, ReferenceGrant } from "./gen/gateway-v1.ts";
import type { Ingress, IngressClass, NetworkPolicy } from "./gen/networking-v1.ts";
import type { RuntimeClass } from "./gen/node-v1.ts";
import type { PodDisruptionBudget } from "./gen/policy-v1.ts";
import type { ClusterRole, ClusterRoleBinding, Role, RoleBinding } from "./gen/rbac-v1.ts";
import type {
  DeviceClass,
  DeviceTaintRule,
  ResourceClaim,
  ResourceClaimTemplate,
  ResourceSlice,
} from "./gen/resource-v1.ts";
import type { PriorityClass } from "./gen/scheduling-v1.ts";
import type {
  VolumeSnapshot,
  VolumeSnapshotClass,
  VolumeSnapshotContent,
} from "./gen/snapshot-v1.ts";
import type { CSIDriver, CSINode, StorageClass, VolumeAttachment } from "./gen/storage-v1.ts";
import type { KubeObject, Resource } from "./resource.ts";

function coreResource<T extends KubeObject>(resource: string, kind: string): Resource<T> {
  return { group: "", version: "v1", resource, kind, namespaced: true };
}

export const PODS: Resource<Pod> = coreResource("pods", "Pod");
export const SERVICES: Resource<Service> = coreResource("services", "Service");
export const ENDPOINTS: Resource<Endpoints> = coreResource("endpoints", "Endpoints");
export const CONFIG_MAPS: Resource<ConfigMap> = coreResource("configmaps", "ConfigMap");
/** The name of the config map that holds the API server's CA certificate in each namespace. */
export const ROOT_CA_NAME = "kube-root-ca.crt";
/** The folder where containers find their service account's token, CA certificate and namespace. */
export const ACCOUNT_FOLDER = "/var/run/secrets/kubernetes.io/serviceaccount";
export const SECRETS: Resource<Secret> = coreResource("secrets", "Secret");
export const SERVICE_ACCOUNTS: Resource<ServiceAccount> = coreResource(
  "serviceaccounts",
  "ServiceAccount",
);
export const EVENTS: Resource<Event> = coreResource("events", "Event");
export const NAMESPACES: Resource<Namespace> = {
  ...coreResource("namespaces", "Namespace"),
  namespaced: false,
};
export const NODES: Resource<Node> = { ...coreResource("nodes", "Node"), namespaced: false };
export const DEPLOYMENTS: Resource<Deployment> = {
  group: "apps",
  version: "v1",
  resource: "deployments",
  kind: "Deployment",
  namespaced: true,
};
export const REPLICA_SETS: Resource<ReplicaSet> = {
  group: "apps",
  version: "v1",
  resource: "replicasets",
  kind: "ReplicaSet",
  namespaced: true,
};
export const NETWORK_POLICIES: Resource<NetworkPolicy> = namespacedResource(
  "networking.k8s.io",
  "networkpolicies",
  "NetworkPolicy",
);
export const LEASES: Resource<Lease> = {
  group: "coordination.k8s.io",
  version: "v1",
  resource: "leases",
  kind: "Lease",
  namespaced: true,
};
export const ENDPOINT_SLICES: Resource<EndpointSlice> = {
  group: "discovery.k8s.io",
  version: "v1",
  resource: "endpointslices",
  kind: "EndpointSlice",
  namespaced: true,
};

function namespacedResource<T extends KubeObject>(
  group: string,
  resource: string,
  kind: string,
): Resource<T> {
  return { group, version: "v1", resource, kind, namespaced: true };
}

export const STATEFUL_SETS: Resource<StatefulSet> = namespacedResource(
  "apps",
  "statefulsets",
  "StatefulSet",
);
export const DAEMON_SETS: Resource<DaemonSet> = namespacedResource(
  "apps",
  "daemonsets",
  "DaemonSet",
);
export const CONTROLLER_REVISIONS: Resource<ControllerRevision> = namespacedResource(
  "apps",
  "controllerrevisions",
  "ControllerRevision",
);
export const JOBS: Resource<Job> = namespacedResource("batch", "jobs", "Job");
export const CRON_JOBS: Resource<CronJob> = namespacedResource("batch", "cronjobs", "CronJob");
export const HORIZONTAL_POD_AUTOSCALERS: Resource<HorizontalPodAutoscaler> = {
  ...namespacedResource("autoscaling", "horizontalpodautoscalers", "HorizontalPodAutoscaler"),
  version: "v2",
};
export const POD_DISRUPTION_BUDGETS: Resource<PodDisruptionBudget> = namespacedResource(
  "policy",
  "poddisruptionbudgets",
  "PodDisruptionBudget",
);
export const REPLICATION_CONTROLLERS: Resource<ReplicationController> = coreResource(
  "replicationcontrollers",
  "ReplicationController",
);
export const POD_TEMPLATES: Resource<PodTemplate> = coreResource("podtemplates", "PodTemplate");
export const LIMIT_RANGES: Resource<LimitRange> = coreResource("limitranges", "LimitRange");
export const RESOURCE_QUOTAS: Resource<ResourceQuota> = coreResource(
  "resourcequotas",
  "ResourceQuota",
);
export const PERSISTENT_VOLUME_CLAIMS: Resource<PersistentVolumeClaim> = coreResource(
  "persistentvolumeclaims",
  "PersistentVolumeClaim",
);
export const PERSISTENT_VOLUMES: Resource<PersistentVolume> = {
  ...coreResource("persistentvolumes", "PersistentVolume"),
  namespaced: false,
};
export const STORAGE_CLASSES: Resource<StorageClass> = {
  ...namespacedResource("storage.k8s.io", "storageclasses", "StorageClass"),
  namespaced: false,
};
export const CSI_NODES: Resource<CSINode> = {
  ...namespacedResource("storage.k8s.io", "csinodes", "CSINode"),
  namespaced: false,
};
export const CSI_DRIVERS: Resource<CSIDriver> = {
  ...namespacedResource("storage.k8s.io", "csidrivers", "CSIDriver"),
  namespaced: false,
};
export const VOLUME_ATTACHMENTS: Resource<VolumeAttachment> = {
  ...namespacedResource("storage.k8s.io", "volumeattachments", "VolumeAttachment"),
  namespaced: false,
};
const SNAPSHOT_GROUP = "snapshot.storage.k8s.io";
export const VOLUME_SNAPSHOTS: Resource<VolumeSnapshot> = namespacedResource(
  SNAPSHOT_GROUP,
  "volumesnapshots",
  "VolumeSnapshot",
);
export const VOLUME_SNAPSHOT_CLASSES: Resource<VolumeSnapshotClass> = {
  ...namespacedResource(SNAPSHOT_GROUP, "volumesnapshotclasses", "VolumeSnapshotClass"),
  namespaced: false,
};
export const VOLUME_SNAPSHOT_CONTENTS: Resource<VolumeSnapshotContent> = {
  ...namespacedResource(SNAPSHOT_GROUP, "volumesnapshotcontents", "VolumeSnapshotContent"),
  namespaced: false,
};
export const PRIORITY_CLASSES: Resource<PriorityClass> = {
  ...namespacedResource("scheduling.k8s.io", "priorityclasses", "PriorityClass"),
  namespaced: false,
};
const GATEWAY_GROUP = "gateway.networking.k8s.io";
export const GATEWAYS: Resource<Gateway> = namespacedResource(GATEWAY_GROUP, "gateways", "Gateway");
export const GATEWAY_CLASSES: Resource<GatewayClass> = {
  ...namespacedResource(GATEWAY_GROUP, "gatewayclasses", "GatewayClass"),
  namespaced: false,
};
export const HTTP_ROUTES: Resource<HTTPRoute> = namespacedResource(
  GATEWAY_GROUP,
  "httproutes",
  "HTTPRoute",
);
export const REFERENCE_GRANTS: Resource<ReferenceGrant> = namespacedResource(
  GATEWAY_GROUP,
  "referencegrants",
  "ReferenceGrant",
);
export const INGRESSES: Resource<Ingress> = namespacedResource(
  "networking.k8s.io",
  "ingresses",
  "Ingress",
);
export const INGRESS_CLASSES: Resource<IngressClass> = {
  ...namespacedResource("networking.k8s.io", "ingressclasses", "IngressClass"),
  namespaced: false,
};
export const RUNTIME_CLASSES: Resource<RuntimeClass> = {
  ...namespacedResource("node.k8s.io", "runtimeclasses", "RuntimeClass"),
  namespaced: false,
};
export const CLUSTER_TRUST_BUNDLES: Resource<ClusterTrustBundle> = {
  ...namespacedResource("certificates.k8s.io", "clustertrustbundles", "ClusterTrustBundle"),
  namespaced: false,
};
export const POD_CERTIFICATE_REQUESTS: Resource<PodCertificateRequest> = namespacedResource(
  "certificates.k8s.io",
  "podcertificaterequests",
  "PodCertificateRequest",
);
export const CERTIFICATE_SIGNING_REQUESTS: Resource<CertificateSigningRequest> = {
  ...namespacedResource(
    "certificates.k8s.io",
    "certificatesigningrequests",
    "CertificateSigningRequest",
  ),
  namespaced: false,
};
const RBAC_GROUP = "rbac.authorization.k8s.io";
export const ROLES: Resource<Role> = namespacedResource(RBAC_GROUP, "roles", "Role");
export const ROLE_BINDINGS: Resource<RoleBinding> = namespacedResource(
  RBAC_GROUP,
  "rolebindings",
  "RoleBinding",
);
export const CLUSTER_ROLES: Resource<ClusterRole> = {
  ...namespacedResource(RBAC_GROUP, "clusterroles", "ClusterRole"),
  namespaced: false,
};
export const CLUSTER_ROLE_BINDINGS: Resource<ClusterRoleBinding> = {
  ...namespacedResource(RBAC_GROUP, "clusterrolebindings", "ClusterRoleBinding"),
  namespaced: false,
};
export const RESOURCE_CLAIMS: Resource<ResourceClaim> = namespacedResource(
  "resource.k8s.io",
  "resourceclaims",
  "ResourceClaim",
);
export const RESOURCE_CLAIM_TEMPLATES: Resource<ResourceClaimTemplate> = namespacedResource(
  "resource.k8s.io",
  "resourceclaimtemplates",
  "ResourceClaimTemplate",
);
export const DEVICE_CLASSES: Resource<DeviceClass> = {
  ...namespacedResource("resource.k8s.io", "deviceclasses", "DeviceClass"),
  namespaced: false,
};
export const DEVICE_TAINT_RULES: Resource<DeviceTaintRule> = {
  ...namespacedResource("resource.k8s.io", "devicetaintrules", "DeviceTaintRule"),
  namespaced: false,
};
export const RESOURCE_SLICES: Resource<ResourceSlice> = {
  ...namespacedResource("resource.k8s.io", "resourceslices", "ResourceSlice"),
  namespaced: false,
};

/** Whether a definition with this name replaces a built-in kind. Its objects outlive it. */
export function isReplacingDefinition(name: string | undefined): boolean {
  const gateway = [GATEWAY_CLASSES, GATEWAYS, HTTP_ROUTES, REFERENCE_GRANTS];
  const snapshot = [VOLUME_SNAPSHOT_CLASSES, VOLUME_SNAPSHOT_CONTENTS, VOLUME_SNAPSHOTS];
  return [...gateway, ...snapshot].some(({ resource, group }) => `${resource}.${group}` === name);
}

/** API groups that are built into Sagong, but need definitions in Kubernetes. */
export const ADDED_GROUPS: ReadonlySet<string> = new Set([GATEWAY_GROUP, SNAPSHOT_GROUP]);
