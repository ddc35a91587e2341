/**
 * Builds the parameters that a CSI driver's node service needs for a volume. Persistent volumes and
 * inline volumes use the same format (pkg/volume/csi). Pure.
 */
import type { CSIVolumeSource, PersistentVolume, Pod, SecretReference } from "../gen/core-v1.ts";
import type { CSIDriver } from "../gen/storage-v1.ts";
import { AccessModeKind, type Entry, type VolumeCapability } from "../gen/grpc/csi.ts";
import type { Stored } from "../resource.ts";
import { mountOptionsOf } from "./mount-options.ts";

export interface CsiVolume {
  /** The name of the persistent volume, or of the volume in the pod. */
  readonly name: string;
  readonly driver: string;
  readonly handle: string;
  readonly attributes: Readonly<Record<string, string>>;
  readonly fsType: string;
  readonly mountOptions: readonly string[];
  readonly accessMode: string;
  readonly isReadOnly: boolean;
  readonly isBlock: boolean;
  /** True for an inline volume. It exists as long as its pod, and is neither attached nor staged. */
  readonly isInline: boolean;
  readonly secrets: {
    readonly stage: SecretReference | undefined;
    readonly publish: SecretReference | undefined;
    readonly expand: SecretReference | undefined;
  };
}

/** The CSI volume. Undefined if the persistent volume has another source. */
export function csiVolumeOf(volume: Stored<PersistentVolume>): CsiVolume | undefined {
  const { metadata, spec = {} } = volume;
  const { csi, accessModes = [], volumeMode } = spec;
  if (!csi) return undefined;
  return {
    name: metadata.name,
    driver: csi.driver,
    handle: csi.volumeHandle,
    attributes: csi.volumeAttributes ?? {},
    fsType: csi.fsType ?? "",
    mountOptions: mountOptionsOf(volume),
    accessMode: accessModes[0] ?? "ReadWriteOnce",
    isReadOnly: csi.readOnly ?? false,
    isBlock: volumeMode === "Block",
    isInline: false,
    secrets: {
      stage: csi.nodeStageSecretRef,
      publish: csi.nodePublishSecretRef,
      expand: csi.nodeExpandSecretRef,
    },
  };
}

export function inlineVolumeOf(
  pod: Pod,
  { name, csi }: { readonly name: string; readonly csi: CSIVolumeSource },
): CsiVolume {
  const { namespace } = pod.metadata;
  const secret = csi.nodePublishSecretRef?.name;
  return {
    name,
    driver: csi.driver,
    handle: `csi-${pod.metadata.uid}-${name}`,
    attributes: csi.volumeAttributes ?? {},
    fsType: csi.fsType ?? "",
    mountOptions: [],
    accessMode: "ReadWriteOnce",
    isReadOnly: csi.readOnly ?? false,
    isBlock: false,
    isInline: true,
    secrets: {
      stage: undefined,
      publish: secret ? { name: secret, namespace } : undefined,
      expand: undefined,
    },
  };
}

/**
 * Each entry has two CSI access modes. The second is for drivers with the capability
 * SINGLE_NODE_MULTI_WRITER. Other drivers cannot tell ReadWriteOnce from ReadWriteOncePod
 * (KEP-2485).
 */
const MODES: Readonly<Record<string, readonly [plain: number, exact: number]>> = {
  ReadWriteOnce: [AccessModeKind.SINGLE_NODE_WRITER, AccessModeKind.MANY_WRITERS_ON_SINGLE_NODE],
  ReadWriteOncePod: [AccessModeKind.SINGLE_NODE_WRITER, AccessModeKind.SINGLE_NODE_SINGLE_WRITER],
  ReadOnlyMany: [AccessModeKind.MULTI_NODE_READER_ONLY, AccessModeKind.MULTI_NODE_READER_ONLY],
  ReadWriteMany: [AccessModeKind.MULTI_NODE_MULTI_WRITER, AccessModeKind.MULTI_NODE_MULTI_WRITER],
};

export function capabilityOf(
  {
    accessMode,
    isBlock,
    fsType,
    mountOptions,
  }: Pick<CsiVolume, "accessMode" | "fsType" | "isBlock" | "mountOptions">,
  { isExact, group }: { readonly isExact: boolean; readonly group?: number | undefined },
): VolumeCapability {
  const [plain, exact] = MODES[accessMode] ?? [AccessModeKind.ACCESS_MODE_UNKNOWN, undefined];
  const mode = isExact && exact !== undefined ? exact : plain;
  const volumeMountGroup = group === undefined ? "" : String(group);
  return {
    accessMode: { mode },
    block: isBlock ? {} : undefined,
    mount: isBlock ? undefined : { fsType, mountFlags: [...mountOptions], volumeMountGroup },
  };
}

/** The volume's attributes for the driver, including information about the pod if the driver requests it. */
export function volumeContextOf(
  { attributes, isInline }: CsiVolume,
  { metadata, spec }: Stored<Pod>,
  driver: CSIDriver | undefined,
): Readonly<Record<string, string>> {
  if (!driver?.spec.podInfoOnMount) return attributes;
  return {
    ...attributes,
    "csi.storage.k8s.io/pod.name": metadata.name,
    "csi.storage.k8s.io/pod.namespace": metadata.namespace ?? "",
    "csi.storage.k8s.io/pod.uid": metadata.uid,
    "csi.storage.k8s.io/serviceAccount.name": spec?.serviceAccountName ?? "",
    "csi.storage.k8s.io/ephemeral": String(isInline),
  };
}

/** Whether the node must change the group of the volume's files to the pod's group (KEP-1682). */
export function needsGroupChange(volume: CsiVolume, driver: CSIDriver | undefined): boolean {
  if (volume.isReadOnly || volume.isBlock) return false;
  const { fsGroupPolicy = "ReadWriteOnceWithFSType" } = driver?.spec ?? {};
  if (fsGroupPolicy !== "ReadWriteOnceWithFSType") return fsGroupPolicy === "File";
  return volume.fsType !== "" && volume.accessMode.startsWith("ReadWriteOnce");
}

export function entriesOf(map: Readonly<Record<string, string>> = {}): readonly Entry[] {
  return Object.entries(map).map(([key, value]) => ({ key, value }));
}
