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
} from "../gen/core-v1.ts";
import { defineDefaults, type TypeDefinition } from "../validation/type-definition.ts";
import { defaultPullPolicy } from "./container.ts";

export const VOLUME: TypeDefinition<Volume> = {
  complete: (volume) => {
    const isSourceless = Object.keys(volume).every((key) => key === "name");
    if (isSourceless) return { ...volume, emptyDir: {} };
    const { image } = volume;
    if (!image || image.pullPolicy) return volume;
    // Only the reference is copied: Sagong 0.3.0 stored this default under a wrong name.
    const { reference } = image;
    const pullPolicy = defaultPullPolicy(reference ?? "");
    return {
      ...volume,
      image: reference === undefined ? { pullPolicy } : { reference, pullPolicy },
    };
  },
};

/** The iSCSI source, which pod volumes and persistent volumes share. */
export const ISCSI_SOURCE: TypeDefinition<{ readonly iscsiInterface?: string | undefined }> =
  defineDefaults({ iscsiInterface: "default" });

export const RBD_SOURCE: TypeDefinition<RBDVolumeSource> = defineDefaults<RBDVolumeSource>({
  pool: "rbd",
  user: "admin",
  keyring: "/etc/ceph/keyring",
});

export const AZURE_DISK_SOURCE: TypeDefinition<AzureDiskVolumeSource> =
  defineDefaults<AzureDiskVolumeSource>({
    cachingMode: "ReadWrite",
    kind: "Shared",
    fsType: "ext4",
    readOnly: false,
  });

/** The definition that config map, secret, downward API and projected volumes share. */
export const FILES_SOURCE: TypeDefinition<{ readonly defaultMode?: number | undefined }> =
  defineDefaults({ defaultMode: 0o644 });

export const HOST_PATH_SOURCE: TypeDefinition<HostPathVolumeSource> =
  defineDefaults<HostPathVolumeSource>({ type: "" });

export const TOKEN_PROJECTION: TypeDefinition<ServiceAccountTokenProjection> =
  defineDefaults<ServiceAccountTokenProjection>({ expirationSeconds: 3_600 });

/** Selects a field of the pod for an environment variable or a file. */
export const FIELD_SELECTOR: TypeDefinition<ObjectFieldSelector> =
  defineDefaults<ObjectFieldSelector>({
    apiVersion: "v1",
  });

/** The divisor 0 means whole units. */
export const RESOURCE_FIELD_SELECTOR: TypeDefinition<ResourceFieldSelector> =
  defineDefaults<ResourceFieldSelector>({ divisor: "0" });

/** The spec that claims and claim templates share. */
export const CLAIM_SPEC: TypeDefinition<PersistentVolumeClaimSpec> =
  defineDefaults<PersistentVolumeClaimSpec>({ volumeMode: "Filesystem" });

/** Kubernetes always writes the template's metadata. */
export const CLAIM_TEMPLATE: TypeDefinition<PersistentVolumeClaimTemplate> =
  defineDefaults<PersistentVolumeClaimTemplate>({ metadata: {} });
