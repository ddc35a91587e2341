/**
 * Fields whose feature gates are off by default in Kubernetes. kube-apiserver accepts and drops
 * them (`dropDisabledFields` in its strategies), and so does Sagong. Pure.
 */
import { isRecord } from "@sagong/base";

/** Field names by type. Other versions of a kind are converted to these types first. */
export const DISABLED_FIELDS: ReadonlyMap<string, readonly string[]> = new Map([
  ["io.k8s.api.authentication.v1.TokenRequestSpec", ["attestations"]],
  ["io.k8s.api.batch.v1.JobSpec", ["scheduling"]],
  ["io.k8s.api.core.v1.ClusterTrustBundleProjection", ["user"]],
  ["io.k8s.api.core.v1.ConfigMapVolumeSource", ["defaultUser"]],
  ["io.k8s.api.core.v1.DownwardAPIVolumeFile", ["user"]],
  ["io.k8s.api.core.v1.DownwardAPIVolumeSource", ["defaultUser"]],
  ["io.k8s.api.core.v1.EmptyDirVolumeSource", ["mode"]],
  ["io.k8s.api.core.v1.GRPCAction", ["mode"]],
  ["io.k8s.api.core.v1.HTTPGetAction", ["protocol"]],
  ["io.k8s.api.core.v1.KeyToPath", ["user"]],
  ["io.k8s.api.core.v1.NodeSpec", ["podPreemptionPolicy"]],
  ["io.k8s.api.core.v1.PersistentVolumeClaimStatus", ["healthStatus"]],
  ["io.k8s.api.core.v1.PodCertificateProjection", ["user"]],
  ["io.k8s.api.core.v1.PodSpec", ["evictionResponders", "schedulingGroup"]],
  ["io.k8s.api.core.v1.PodStatus", ["nodeAllocatableResourceClaimStatuses", "volumeHealth"]],
  ["io.k8s.api.core.v1.ProjectedVolumeSource", ["defaultUser"]],
  ["io.k8s.api.core.v1.SecretVolumeSource", ["defaultUser"]],
  ["io.k8s.api.core.v1.ServiceAccountTokenProjection", ["user"]],
  ["io.k8s.api.core.v1.VolumeMount", ["bindMountOptions"]],
  ["io.k8s.api.core.v1.VolumeMountStatus", ["volumeStatus"]],
  ["io.k8s.api.resource.v1.Device", ["nodeAllocatableResources"]],
  ["io.k8s.api.resource.v1.DeviceAttribute", ["bools", "ints", "strings", "versions"]],
  ["io.k8s.api.resource.v1.DeviceRequestAllocationResult", ["skipNodeOperations"]],
  ["io.k8s.api.resource.v1.ResourceSliceSpec", ["partitionTypeAttribute", "skipNodeOperations"]],
  ["io.k8s.api.storage.v1.CSINode", ["status"]],
  ["io.k8s.apimachinery.pkg.apis.meta.v1.ListMeta", ["shardInfo"]],
]);

/** Returns the same value if it has no disabled field. */
export function dropDisabledFields(typeName: string, value: unknown): unknown {
  const names = DISABLED_FIELDS.get(typeName);
  if (!names || !isRecord(value) || !names.some((name) => name in value)) return value;
  return Object.fromEntries(Object.entries(value).filter(([name]) => !names.includes(name)));
}
