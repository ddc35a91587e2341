/** Defaults for volumes and their files. */
import type {
  AzureDiskVolumeSource,
  HostPathVolumeSource,
  ObjectFieldSelector,
  PersistentVolumeClaimSpec,
  PersistentVolumeClaimTemplate,
  RBDVolumeSource,
  ResourceFieldSelector,
  ServiceAccountTokenProjection,
  Volume,
} from "../gen/core-v1.js";
import { defaulted, type TypeDefinition } from "../validation/type-definition.js";
import { defaultPullPolicy } from "./container.js";

export const VOLUME: TypeDefinition<Volume> = {
  complete: (volume) => {
    const isSourceless = Object.keys(volume).every((key) => key === "name");
    if (isSourceless) return { ...volume, emptyDir: {} };
    const { image } = volume;
    if (!image || image.pullPolicy) return volume;
    return {
      ...volume,
      image: { ...image, defaultPullPolicy: defaultPullPolicy(image.reference ?? "") },
    };
  },
};

/** For volumes of pods and for persistent volumes. */
export const ISCSI_SOURCE: TypeDefinition<{ readonly iscsiInterface?: string | undefined }> =
  defaulted({ iscsiInterface: "default" });

export const RBD_SOURCE: TypeDefinition<RBDVolumeSource> = defaulted<RBDVolumeSource>({
  pool: "rbd",
  user: "admin",
  keyring: "/etc/ceph/keyring",
});

export const AZURE_DISK_SOURCE: TypeDefinition<AzureDiskVolumeSource> =
  defaulted<AzureDiskVolumeSource>({
    cachingMode: "ReadWrite",
    kind: "Shared",
    fsType: "ext4",
    readOnly: false,
  });

/** For config maps, secrets, the downward API and projected volumes. */
export const FILES_SOURCE: TypeDefinition<{ readonly defaultMode?: number | undefined }> =
  defaulted({ defaultMode: 0o644 });

export const HOST_PATH_SOURCE: TypeDefinition<HostPathVolumeSource> =
  defaulted<HostPathVolumeSource>({ type: "" });

export const TOKEN_PROJECTION: TypeDefinition<ServiceAccountTokenProjection> =
  defaulted<ServiceAccountTokenProjection>({ expirationSeconds: 3_600 });

/** For variables and files. */
export const FIELD_SELECTOR: TypeDefinition<ObjectFieldSelector> = defaulted<ObjectFieldSelector>({
  apiVersion: "v1",
});

/** The divisor 0 means whole units. */
export const RESOURCE_FIELD_SELECTOR: TypeDefinition<ResourceFieldSelector> =
  defaulted<ResourceFieldSelector>({ divisor: "0" });

/** For claims and claim templates. */
export const CLAIM_SPEC: TypeDefinition<PersistentVolumeClaimSpec> =
  defaulted<PersistentVolumeClaimSpec>({ volumeMode: "Filesystem" });

/** Kubernetes always writes the template's metadata. */
export const CLAIM_TEMPLATE: TypeDefinition<PersistentVolumeClaimTemplate> =
  defaulted<PersistentVolumeClaimTemplate>({ metadata: {} });
