/**
 * Lists the objects in a pod's namespace that the pod uses. The pod's node may read only these
 * objects (k8s.io/kubernetes pkg/api/v1/pod, VisitPodSecretNames and VisitPodConfigmapNames). Pure.
 */
import { allContainers } from "@sagong/api";
import type { Container, Pod, Volume } from "@sagong/api/gen/core-v1";
import { claimNameOf, MIRROR_ANNOTATION } from "@sagong/api/types";

export interface PodReference {
  readonly resource:
    | "configmaps"
    | "persistentvolumeclaims"
    | "resourceclaims"
    | "secrets"
    | "serviceaccounts";
  readonly name: string;
}

/**
 * The objects that the pod refers to. Empty for mirror pods, because a node must not gain access by
 * writing references.
 */
export function podReferences(
  pod: Pod,
  /** See `ApiServerAddOns`. */ secretAnnotation?: string,
): readonly PodReference[] {
  const { spec, metadata } = pod;
  if (!spec || metadata.annotations?.[MIRROR_ANNOTATION] !== undefined) return [];
  const { imagePullSecrets = [], volumes = [], resourceClaims = [] } = spec;
  const extended = pod.status?.extendedResourceClaimStatus?.resourceClaimName;
  return [
    ...referenceIfNamed("serviceaccounts", spec.serviceAccountName || "default"),
    ...imagePullSecrets.flatMap(({ name }) => referenceIfNamed("secrets", name)),
    ...referenceIfNamed("secrets", secretAnnotation && metadata.annotations?.[secretAnnotation]),
    ...allContainers(pod).flatMap(referencesOfContainer),
    ...volumes.flatMap((volume) => referencesOfVolume(volume, metadata.name ?? "")),
    ...resourceClaims.flatMap((entry) => {
      const claim = claimNameOf(pod, entry);
      return claim.kind === "named" ? referenceIfNamed("resourceclaims", claim.name) : [];
    }),
    ...referenceIfNamed("resourceclaims", extended),
  ];
}

function referenceIfNamed(
  resource: PodReference["resource"],
  name: string | undefined,
): readonly PodReference[] {
  return name ? [{ resource, name }] : [];
}

function referencesOfContainer({ env = [], envFrom = [] }: Container): readonly PodReference[] {
  return [
    ...envFrom.flatMap(({ configMapRef, secretRef }) => [
      ...referenceIfNamed("configmaps", configMapRef?.name),
      ...referenceIfNamed("secrets", secretRef?.name),
    ]),
    ...env.flatMap(({ valueFrom }) => [
      ...referenceIfNamed("configmaps", valueFrom?.configMapKeyRef?.name),
      ...referenceIfNamed("secrets", valueFrom?.secretKeyRef?.name),
    ]),
  ];
}

function referencesOfVolume(volume: Volume, podName: string): readonly PodReference[] {
  const { configMap, csi, ephemeral, persistentVolumeClaim, projected, secret } = volume;
  const { azureFile, cephfs, cinder, flexVolume, iscsi, rbd, scaleIO, storageos } = volume;
  const storage = [cephfs, cinder, flexVolume, iscsi, rbd, scaleIO, storageos];
  return [
    ...referenceIfNamed("configmaps", configMap?.name),
    ...referenceIfNamed("secrets", secret?.secretName),
    ...referenceIfNamed("secrets", azureFile?.secretName),
    ...referenceIfNamed("secrets", csi?.nodePublishSecretRef?.name),
    ...storage.flatMap((source) => referenceIfNamed("secrets", source?.secretRef?.name)),
    ...(projected?.sources ?? []).flatMap((source) => [
      ...referenceIfNamed("configmaps", source.configMap?.name),
      ...referenceIfNamed("secrets", source.secret?.name),
    ]),
    ...referenceIfNamed("persistentvolumeclaims", persistentVolumeClaim?.claimName),
    ...referenceIfNamed(
      "persistentvolumeclaims",
      ephemeral ? `${podName}-${volume.name}` : undefined,
    ),
  ];
}
