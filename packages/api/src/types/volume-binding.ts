/**
 * Rules for binding claims to volumes, shared by the scheduler, the controller and the node agent
 * (k8s.io/component-helpers/storage/volume). Pure.
 */
import type { Node, PersistentVolume, PersistentVolumeClaim } from "../gen/core-v1.ts";
import type { ObjectMeta } from "../gen/meta-v1.ts";
import type { StorageClass } from "../gen/storage-v1.ts";
import { matchesLabels } from "../selectors/label-selector.ts";
import { amountOf } from "./resource-requirements.ts";
import { classNameOf } from "./storage-class-name.ts";
import { matchesTerm } from "../selectors/node-selector.ts";

/**
 * The provisioner that creates each volume as a folder, on the node of the first pod that uses it.
 */
export const LOCAL_PROVISIONER = "sagong.dev/local";
/** A claim annotation that names the node of the claim's first pod. */
export const SELECTED_NODE = "volume.kubernetes.io/selected-node";
/**
 * A claim annotation that lists, separated by commas, the nodes where the driver had no room for
 * the volume. The scheduler avoids these nodes until the provisioner removes the annotation.
 */
export const NODES_WITHOUT_ROOM = "sagong.dev/nodes-without-room";
/**
 * A Node annotation that lists, as `NAMESPACE/CLAIM` and separated by commas, the claims whose files
 * the node still has, although a restore of the cluster has removed their volumes.
 */
export const LOST_CLAIMS = "sagong.dev/lost-claims";
/** Annotation of a volume: the provisioner that created it and will delete it. */
export const PROVISIONED_BY = "pv.kubernetes.io/provisioned-by";
/**
 * Claim annotations that name the provisioner for the claim's volume. Each provisioner watches for
 * claims that name it.
 */
export const STORAGE_PROVISIONER = [
  "volume.kubernetes.io/storage-provisioner",
  "volume.beta.kubernetes.io/storage-provisioner",
] as const;
export const BIND_COMPLETED = "pv.kubernetes.io/bind-completed";
export const CLAIM_PROTECTION = "kubernetes.io/pvc-protection";
export const VOLUME_PROTECTION = "kubernetes.io/pv-protection";

/** The node on which `LOCAL_PROVISIONER` has created the volume. */
export function nodeOfVolume({ spec }: PersistentVolume): string | undefined {
  return spec?.nodeAffinity?.required?.nodeSelectorTerms[0]?.matchFields?.[0]?.values?.[0];
}

/** Names of the nodes that have the volume. Empty if the volume is not tied to nodes by name. */
export function nodeNamesOfVolume({ spec }: PersistentVolume): readonly string[] {
  const terms = spec?.nodeAffinity?.required?.nodeSelectorTerms ?? [];
  return terms.flatMap(({ matchFields = [], matchExpressions = [] }) =>
    (matchFields.length > 0 ? matchFields : matchExpressions).flatMap(
      ({ key, operator, values = [] }) =>
        operator === "In" && (key === "metadata.name" || key === "kubernetes.io/hostname")
          ? values
          : [],
    ),
  );
}

/**
 * Whether the volume is created only after the pod has a node. Always true for local folders,
 * whatever the class says.
 */
export function waitsForConsumer(storageClass: StorageClass | undefined): boolean {
  const { volumeBindingMode, provisioner } = storageClass ?? {};
  return volumeBindingMode === "WaitForFirstConsumer" || provisioner === LOCAL_PROVISIONER;
}

/**
 * Whether volumes of the class are created on demand: by the nodes, or by another provisioner that
 * watches claims.
 */
export function hasProvisioner(
  storageClass: StorageClass | undefined,
): storageClass is StorageClass {
  return storageClass !== undefined && storageClass.provisioner !== "kubernetes.io/no-provisioner";
}

/** Whether the claim selects among existing volumes by their labels. No new volume can satisfy it. */
export function selectsVolumes({ spec }: PersistentVolumeClaim): boolean {
  const { matchLabels = {}, matchExpressions = [] } = spec?.selector ?? {};
  return Object.keys(matchLabels).length + matchExpressions.length > 0;
}

/** Whether the volume is bound to this claim. */
export function isBoundTo(volume: PersistentVolume, { metadata }: PersistentVolumeClaim): boolean {
  const { uid } = volume.spec?.claimRef ?? {};
  return uid !== undefined && uid === metadata.uid;
}

/**
 * Whether the volume is reserved for this claim. The name must match. If the reservation has a uid,
 * the uid must match too.
 */
export function isVolumeReservedFor(
  { spec }: PersistentVolume,
  { metadata }: PersistentVolumeClaim,
): boolean {
  const { name, namespace, uid } = spec?.claimRef ?? {};
  const isNamed = name === metadata.name && namespace === metadata.namespace;
  return isNamed && (!uid || uid === metadata.uid);
}

export function isAccessibleFromNode({ spec }: PersistentVolume, node: Node): boolean {
  const terms = spec?.nodeAffinity?.required?.nodeSelectorTerms;
  return !terms || terms.some((term) => matchesTerm(term, node));
}

/** Whether the class allows volumes on this node. */
export function classAllowsNode(
  { allowedTopologies = [] }: StorageClass,
  { metadata }: Node,
): boolean {
  const { labels = {} } = metadata;
  if (allowedTopologies.length === 0) return true;
  return allowedTopologies.some(({ matchLabelExpressions = [] }) =>
    matchLabelExpressions.every(({ key, values }) => values.includes(labels[key] ?? "")),
  );
}

/** The volume that is reserved for the claim, or else the smallest one that fits. */
export function findVolume<T extends PersistentVolume>(
  claim: PersistentVolumeClaim,
  volumes: readonly T[],
  node?: Node,
): T | undefined {
  const fitting = volumes.filter(
    (volume) => satisfiesClaim(volume, claim) && (!node || isAccessibleFromNode(volume, node)),
  );
  const reserved = fitting.find((volume) => isVolumeReservedFor(volume, claim));
  if (reserved) return reserved;
  const attributesClass = claim.spec?.volumeAttributesClassName ?? "";
  const free = fitting.filter(
    ({ spec }) => !spec?.claimRef && (spec?.volumeAttributesClassName ?? "") === attributesClass,
  );
  return free.toSorted((a, b) => (sizeOf(a) < sizeOf(b) ? -1 : 1))[0];
}

function satisfiesClaim(volume: PersistentVolume, claim: PersistentVolumeClaim): boolean {
  const { metadata, spec = {} } = volume;
  const wanted = claim.spec ?? {};
  const { accessModes = [] } = spec;
  return (
    metadata.deletionTimestamp === undefined &&
    (!wanted.volumeName || wanted.volumeName === metadata.name) &&
    (classNameOf(volume) ?? "") === (classNameOf(claim) ?? "") &&
    (spec.volumeMode ?? "Filesystem") === (wanted.volumeMode ?? "Filesystem") &&
    (wanted.accessModes ?? []).every((mode) => accessModes.includes(mode)) &&
    sizeOf(volume) >= amountOf(wanted.resources?.requests?.["storage"]) &&
    (!wanted.selector || matchesLabels(wanted.selector, metadata.labels))
  );
}

function sizeOf({ spec }: PersistentVolume): bigint {
  return amountOf(spec?.capacity?.["storage"]);
}

/**
 * The patch that binds the claim to the volume. Contains the claim's resource version, so it is
 * refused if the claim has changed in the meantime. Undefined if the claim is already bound.
 */
export function bindingPatch(
  { metadata, spec }: PersistentVolumeClaim,
  volumeName: string | undefined,
): object | undefined {
  const { uid, resourceVersion, annotations = {}, finalizers = [] } = metadata;
  const isProtected = finalizers.includes(CLAIM_PROTECTION);
  if (spec?.volumeName === volumeName && annotations[BIND_COMPLETED] && isProtected)
    return undefined;
  return {
    metadata: {
      uid,
      resourceVersion,
      annotations: { [BIND_COMPLETED]: "yes" },
      finalizers: isProtected ? finalizers : [...finalizers, CLAIM_PROTECTION],
    },
    spec: { volumeName },
  };
}

/** Whether the node has the files of a lost claim with this name. */
export function hasLostClaim({ metadata }: Node, { namespace, name }: ObjectMeta): boolean {
  return metadata.annotations?.[LOST_CLAIMS]?.split(",").includes(`${namespace}/${name}`) ?? false;
}
