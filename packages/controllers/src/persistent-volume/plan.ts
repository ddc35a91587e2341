/** Plans the next step of claims and volumes (pkg/controller/volume/persistentvolume). Pure. */
import type {
  Node,
  PersistentVolume,
  PersistentVolumeClaim,
  PersistentVolumeClaimStatus,
  PersistentVolumeStatus,
} from "@sagong/api/gen/core-v1";
import type { StorageClass } from "@sagong/api/gen/storage-v1";
import {
  CLAIM_PROTECTION,
  classNameOf,
  findVolume,
  hasProvisioner,
  isBoundTo,
  isVolumeReservedFor,
  LOCAL_PROVISIONER,
  PROVISIONED_BY,
  STORAGE_PROVISIONER,
  VOLUME_PROTECTION,
  waitsForConsumer,
} from "@sagong/api/types";
import { isBeingDeleted } from "@sagong/client/controller";

/**
 * Annotation of a volume that this controller has bound to a claim. Such a volume may be bound to
 * another claim later.
 */
export const BOUND_BY_CONTROLLER = "pv.kubernetes.io/bound-by-controller";

export interface ClaimObservation {
  readonly claim: PersistentVolumeClaim;
  readonly volumes: readonly PersistentVolume[];
  readonly storageClass: StorageClass | undefined;
  readonly defaultClass: string | undefined;
  /** Node on which the claim's first pod will run. */
  readonly node: Node | undefined;
  /** Whether an unfinished pod on a node mounts the claim. */
  readonly isUsed: boolean;
}

export type ClaimPlan =
  | { readonly kind: "nothing" }
  /** Nothing uses the deleted claim any more, so its finalizer can be removed. */
  | { readonly kind: "release"; readonly finalizers: readonly string[] }
  | { readonly kind: "set-class"; readonly name: string }
  | { readonly kind: "bind"; readonly volume: PersistentVolume }
  | { readonly kind: "lost" }
  /** The claim needs an external provisioner. These annotations ask the provisioner to act. */
  | { readonly kind: "ask"; readonly annotations: Readonly<Record<string, string>> }
  | { readonly kind: "wait"; readonly event: ClaimEvent };

export interface ClaimEvent {
  readonly type: "Normal" | "Warning";
  readonly reason: string;
  readonly message: string;
}

export function planClaim(observation: ClaimObservation): ClaimPlan {
  const { claim, defaultClass, storageClass, isUsed } = observation;
  if (isBeingDeleted(claim)) {
    const { finalizers = [] } = claim.metadata;
    if (isUsed || !finalizers.includes(CLAIM_PROTECTION)) return { kind: "nothing" };
    return { kind: "release", finalizers: finalizers.filter((one) => one !== CLAIM_PROTECTION) };
  }
  const volume = volumeFor(observation);
  if (volume) return { kind: "bind", volume };
  if (claim.status?.phase === "Bound") return { kind: "lost" };
  if (claim.status?.phase === "Lost") return { kind: "nothing" };
  if (classNameOf(claim) === undefined && defaultClass !== undefined && !claim.spec?.volumeName)
    return { kind: "set-class", name: defaultClass };
  const isBeingMade = observation.node && storageClass?.provisioner === LOCAL_PROVISIONER;
  if (isBeingMade) return { kind: "nothing" };
  const event = waitingEvent(observation);
  if (event.reason !== "ExternalProvisioning") return { kind: "wait", event };
  const provisioner = storageClass?.provisioner ?? "";
  const { annotations = {} } = claim.metadata;
  if (STORAGE_PROVISIONER.every((key) => annotations[key] === provisioner))
    return { kind: "wait", event };
  const asked = STORAGE_PROVISIONER.map((key) => [key, provisioner]);
  return { kind: "ask", annotations: Object.fromEntries(asked) };
}

function waitingEvent({ claim, storageClass, node }: ClaimObservation): ClaimEvent {
  const className = classNameOf(claim);
  if (waitsForConsumer(storageClass) && !node) {
    const message = "waiting for first consumer to be created before binding";
    return { type: "Normal", reason: "WaitForFirstConsumer", message };
  }
  if (className && !storageClass) {
    const message = `storageclass.storage.k8s.io "${className}" not found`;
    return { type: "Warning", reason: "ProvisioningFailed", message };
  }
  if (hasProvisioner(storageClass)) {
    const message = `Waiting for a volume to be created either by the external provisioner '${storageClass.provisioner}' or manually by the system administrator. If volume creation is delayed, please verify that the provisioner is running and correctly registered.`;
    return { type: "Normal", reason: "ExternalProvisioning", message };
  }
  const message = "no persistent volumes available for this claim and no storage class is set";
  return { type: "Normal", reason: "FailedBinding", message };
}

function volumeFor(observation: ClaimObservation): PersistentVolume | undefined {
  const { claim, volumes, storageClass, node } = observation;
  const { volumeName } = claim.spec ?? {};
  const held = volumes.find(
    (volume) => volume.metadata.name === volumeName && isBoundTo(volume, claim),
  );
  if (held || claim.status?.phase === "Bound") return held;
  const isEarly = waitsForConsumer(storageClass) && !node && !volumeName;
  const open = isEarly ? volumes.filter((volume) => isVolumeReservedFor(volume, claim)) : volumes;
  return findVolume(claim, open, node);
}

/**
 * Status of a bound claim. The capacity is copied from the volume once and then only changes with
 * an expansion: a volume may already be larger than the file system on it.
 */
export function boundStatus(
  { status }: PersistentVolumeClaim,
  { spec }: PersistentVolume,
): PersistentVolumeClaimStatus {
  const { accessModes, capacity } = spec ?? {};
  if (status?.phase === "Bound")
    return { ...status, accessModes, capacity: status.capacity ?? capacity };
  // After the binding, only the storage driver's resizer changes the current class.
  const name = spec?.volumeAttributesClassName;
  const current = name === undefined ? {} : { currentVolumeAttributesClassName: name };
  return { ...status, phase: "Bound", accessModes, capacity, ...current };
}

/** Sets the condition `Unused`, whose time shows since when no unfinished pod names the claim. */
export function withUnusedCondition(
  status: PersistentVolumeClaimStatus,
  isNamed: boolean,
  nowText: string,
): PersistentVolumeClaimStatus {
  const { conditions = [] } = status;
  const wanted = isNamed ? IN_USE : UNUSED;
  const old = conditions.find(({ type }) => type === "Unused");
  if (old?.status === wanted.status) return status;
  const condition = { type: "Unused", ...wanted, lastTransitionTime: nowText };
  return { ...status, conditions: [...conditions.filter((one) => one !== old), condition] };
}

const IN_USE = {
  status: "False",
  reason: "PodUsingPVC",
  message: "A pod is currently referencing this PVC",
};
const UNUSED = {
  status: "True",
  reason: "NoPodsUsingPVC",
  message: "No pods are currently referencing this PVC",
};

export interface VolumePlan {
  readonly status: PersistentVolumeStatus;
  /** New finalizers. Omitted if they stay unchanged. */
  readonly finalizers?: readonly string[];
  /** Whether the volume must be released, because its claim has been bound to another volume. */
  readonly isTakenBack: boolean;
}

/**
 * Plans the next step of a volume. `claim` is the claim that the volume refers to by name and UID;
 * undefined if that claim is gone.
 */
export function planVolume(
  volume: PersistentVolume,
  claim: PersistentVolumeClaim | undefined,
): VolumePlan {
  const { metadata, spec = {} } = volume;
  const { finalizers = [], annotations = {} } = metadata;
  const taken = claim?.spec?.volumeName;
  const isElsewhere = Boolean(taken) && taken !== metadata.name;
  const isTakenBack = isElsewhere && annotations[BOUND_BY_CONTROLLER] !== undefined;
  const status = { ...volume.status, ...phaseOf() };
  const isFree = isBeingDeleted(volume) && status.phase !== "Bound";
  const isLeft = isFree && finalizers.includes(VOLUME_PROTECTION);
  const rest = finalizers.filter((one) => one !== VOLUME_PROTECTION);
  return { status, isTakenBack, ...(isLeft ? { finalizers: rest } : {}) };

  function phaseOf(): PersistentVolumeStatus {
    if (!spec.claimRef?.uid || isTakenBack) return { phase: "Available", message: undefined };
    if (claim && !isElsewhere) return { phase: taken ? "Bound" : "Available", message: undefined };
    const { persistentVolumeReclaimPolicy: policy = "Retain" } = spec;
    if (policy === "Retain" || annotations[PROVISIONED_BY]) return { phase: "Released" };
    const message =
      policy === "Delete"
        ? `error getting deleter volume plugin for volume "${metadata.name}": no deletable volume plugin matched`
        : "No recycler plugin found for the volume!";
    return { phase: "Failed", message };
  }
}
