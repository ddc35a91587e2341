/**
 * Builds the CreateVolume request for a claim, and the PersistentVolume from the driver's response
 * (external-provisioner). Pure.
 */
import { PERSISTENT_VOLUME_CLAIMS } from "@sagong/api";
import type {
  NodeSelector,
  PersistentVolume,
  PersistentVolumeClaim,
  SecretReference,
} from "@sagong/api/gen/core-v1";
import {
  CapacityRange,
  CreateVolumeRequest,
  type Entry,
  type Topology,
  TopologyRequirement,
  type Volume,
  type VolumeContentSource,
} from "@sagong/api/gen/grpc/csi";
import type { StorageClass } from "@sagong/api/gen/storage-v1";
import { bytesText, toWholeUnits } from "@sagong/api/meta";
import {
  capabilityOf,
  classNameOf,
  entriesOf,
  PROVISIONED_BY,
  VOLUME_PROTECTION,
} from "@sagong/api/types";
import { referenceTo } from "@sagong/client/controller";
import { secretReference } from "../volume-snapshot/secret-reference.ts";

/** Volume annotations that name the secret needed to delete the volume. */
export const REMOVAL_SECRET = {
  name: "volume.kubernetes.io/provisioner-deletion-secret-name",
  namespace: "volume.kubernetes.io/provisioner-deletion-secret-namespace",
} as const;
/**
 * Finalizer of a volume that a driver created. The object stays until the driver has deleted the
 * volume.
 */
export const REMOVAL = "external-provisioner.volume.kubernetes.io/finalizer";

const PREFIX = "csi.storage.k8s.io/";
const DEFAULTS = ["fstype", "fsType", `${PREFIX}fstype`];

export interface VolumeSecrets {
  readonly provisioner: SecretReference | undefined;
  readonly controllerPublish: SecretReference | undefined;
  readonly nodeStage: SecretReference | undefined;
  readonly nodePublish: SecretReference | undefined;
  readonly controllerExpand: SecretReference | undefined;
  readonly nodeExpand: SecretReference | undefined;
}

export function volumeNameOf({ metadata }: PersistentVolumeClaim): string {
  return `pvc-${metadata.uid}`;
}

/** Resolves the secret templates of the storage class. Throws `SecretTemplateError`. */
export function volumeSecrets(
  claim: PersistentVolumeClaim,
  { parameters }: StorageClass,
): VolumeSecrets {
  const { name, namespace, annotations = {} } = claim.metadata;
  const own = { "pv.name": volumeNameOf(claim), "pvc.namespace": namespace };
  const marks = Object.entries(annotations).map(([key, value]) => [
    `pvc.annotations['${key}']`,
    value,
  ]);
  const values = {
    namespace: own,
    name: { ...own, "pvc.name": name, ...Object.fromEntries(marks) },
  };
  const of = (what: string, key: string, older: string): SecretReference | undefined => {
    const keys = (end: string, old: string): readonly string[] => [
      `${PREFIX}${key}-secret-${end}`,
      `csi${older}Secret${old}`,
      `${PREFIX}secret-${end}`,
    ];
    const [nameKeys, namespaceKeys] = [keys("name", "Name"), keys("namespace", "Namespace")];
    return secretReference({ what, nameKeys, namespaceKeys }, parameters, values);
  };
  return {
    provisioner: of("Provisioner", "provisioner", "Provisioner"),
    controllerPublish: of("ControllerPublish", "controller-publish", "ControllerPublish"),
    nodeStage: of("NodeStage", "node-stage", "NodeStage"),
    nodePublish: of("NodePublish", "node-publish", "NodePublish"),
    controllerExpand: of("ControllerExpand", "controller-expand", "ControllerExpand"),
    nodeExpand: of("NodeExpand", "node-expand", "NodeExpand"),
  };
}

export interface VolumeRequestInput {
  readonly claim: PersistentVolumeClaim;
  readonly storageClass: StorageClass;
  readonly source: VolumeContentSource | undefined;
  /**
   * Topology labels of the selected node. Empty if the driver's volumes are accessible from every
   * node.
   */
  readonly topology: Readonly<Record<string, string>>;
}

export function volumeRequest(
  { claim, storageClass, source, topology }: VolumeRequestInput,
  secrets: readonly Entry[],
): CreateVolumeRequest {
  const { accessModes = [], resources, volumeMode } = claim.spec ?? {};
  const { parameters = {}, mountOptions = [] } = storageClass;
  const place = { segments: entriesOf(topology) };
  const isAnywhere = place.segments.length === 0;
  const own = Object.entries(parameters).filter(([key]) => !key.startsWith(PREFIX));
  const volume = { isBlock: volumeMode === "Block", fsType: fsTypeOf(storageClass), mountOptions };
  return CreateVolumeRequest.create({
    name: volumeNameOf(claim),
    capacityRange: CapacityRange.create({
      requiredBytes: toWholeUnits(resources?.requests?.["storage"] ?? "0"),
    }),
    volumeCapabilities: accessModes.map((accessMode) =>
      capabilityOf({ ...volume, accessMode }, { isExact: false }),
    ),
    parameters: entriesOf(Object.fromEntries(own)),
    secrets,
    volumeContentSource: source,
    accessibilityRequirements: isAnywhere
      ? undefined
      : TopologyRequirement.create({ requisite: [place], preferred: [place] }),
  });
}

function fsTypeOf({ parameters = {} }: StorageClass): string {
  return DEFAULTS.map((key) => parameters[key]).find((type) => type !== undefined) ?? "";
}

/**
 * Checks a volume that a driver has created. Drivers ignore unknown request fields, so the volume
 * may be empty or too small.
 */
export function validateCreatedVolume(
  { capacityBytes, contentSource }: Volume,
  { capacityRange, volumeContentSource }: CreateVolumeRequest,
): string | undefined {
  const wanted = capacityRange?.requiredBytes ?? 0;
  // 0 means that the driver does not know the capacity.
  if (capacityBytes > 0 && capacityBytes < wanted)
    return `created volume capacity ${capacityBytes} less than requested capacity ${wanted}`;
  return volumeContentSource && !contentSource ? "volume content source missing" : undefined;
}

export function volumeOf(
  { claim, storageClass }: Pick<VolumeRequestInput, "claim" | "storageClass">,
  made: Volume,
  secrets: VolumeSecrets,
): PersistentVolume {
  const { accessModes, resources, volumeMode } = claim.spec ?? {};
  const { provisioner: driver, mountOptions, reclaimPolicy } = storageClass;
  const asked = resources?.requests?.["storage"] ?? "0";
  const fsType = volumeMode === "Block" ? "" : fsTypeOf(storageClass);
  const attributes = made.volumeContext.map(({ key, value }) => [key, value]);
  return {
    metadata: {
      name: volumeNameOf(claim),
      annotations: {
        [PROVISIONED_BY]: driver,
        [REMOVAL_SECRET.name]: secrets.provisioner?.name ?? "",
        [REMOVAL_SECRET.namespace]: secrets.provisioner?.namespace ?? "",
      },
      finalizers: [VOLUME_PROTECTION, REMOVAL],
    },
    spec: {
      accessModes,
      capacity: { storage: made.capacityBytes > 0 ? bytesText(made.capacityBytes) : asked },
      claimRef: referenceTo(PERSISTENT_VOLUME_CLAIMS, claim),
      storageClassName: classNameOf(claim),
      persistentVolumeReclaimPolicy: reclaimPolicy,
      volumeMode,
      mountOptions,
      nodeAffinity: affinityOf(made.accessibleTopology),
      csi: {
        driver,
        volumeHandle: made.volumeId,
        ...(fsType === "" ? {} : { fsType }),
        volumeAttributes: Object.fromEntries(attributes) as Record<string, string>,
        controllerPublishSecretRef: secrets.controllerPublish,
        nodeStageSecretRef: secrets.nodeStage,
        nodePublishSecretRef: secrets.nodePublish,
        controllerExpandSecretRef: secrets.controllerExpand,
        nodeExpandSecretRef: secrets.nodeExpand,
      },
    },
  };
}

/** Node affinity that allows the nodes of any of the given topologies. */
function affinityOf(places: readonly Topology[]): { readonly required: NodeSelector } | undefined {
  const terms = places.filter(({ segments }) => segments.length > 0);
  if (terms.length === 0) return undefined;
  return {
    required: {
      nodeSelectorTerms: terms.map(({ segments }) => ({
        matchExpressions: segments.map(({ key, value }) => ({
          key,
          operator: "In",
          values: [value],
        })),
      })),
    },
  };
}
