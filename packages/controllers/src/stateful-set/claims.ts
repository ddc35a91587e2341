/**
 * The volume claims of a stateful set's pods, and their owners. A claim is deleted together with
 * its owner (persistentVolumeClaimRetentionPolicy). Pure.
 */
import type { Stored } from "@sagong/api";
import type {
  StatefulSet,
  StatefulSetPersistentVolumeClaimRetentionPolicy,
} from "@sagong/api/gen/apps-v1";
import type { PersistentVolumeClaim, Pod } from "@sagong/api/gen/core-v1";
import type { OwnerReference } from "@sagong/api/gen/meta-v1";
import { controllerRef } from "@sagong/client/controller";
import { claimNameOf, firstOrdinalOf, podNameOf } from "./identity.ts";

const SET_KIND = { apiVersion: "apps/v1", kind: "StatefulSet" };
const POD_KIND = { apiVersion: "v1", kind: "Pod" };

/** The claims from the templates for the pod with this ordinal. */
export function claimsOf(
  set: Stored<StatefulSet>,
  ordinal: number,
): readonly PersistentVolumeClaim[] {
  const { spec, metadata } = set;
  return (spec?.volumeClaimTemplates ?? []).map((template) => {
    const { name = "", labels, annotations, finalizers } = template.metadata;
    return {
      metadata: {
        name: claimNameOf(set, { template: name, ordinal }),
        namespace: metadata.namespace,
        labels: { ...labels, ...spec?.selector.matchLabels },
        ...(annotations ? { annotations } : {}),
        ...(finalizers ? { finalizers } : {}),
        ownerReferences: ownersForActivePod(set),
      },
      spec: template.spec,
    };
  });
}

/**
 * Returns the new owners of a pod's claim. The stateful set owns the claim if deleting the set
 * should delete the claim. The pod owns the claim if a scale-down has made the pod surplus.
 * Undefined if the owners are already correct, or if another client manages them.
 */
export function newOwnersOf(
  set: Stored<StatefulSet>,
  { claim, pod, ordinal }: { claim: PersistentVolumeClaim; pod: Stored<Pod>; ordinal: number },
): readonly OwnerReference[] | undefined {
  const before = claim.metadata.ownerReferences ?? [];
  const others = before.filter(
    (one) => !refersToSet(one, set) && !refersToPod(one, pod.metadata.name),
  );
  const ours = before.filter((one) => !others.includes(one));
  const uids = new Set([set.metadata.uid, pod.metadata.uid]);
  // The owner is an earlier set or pod with the same name. The claim will be deleted with that
  // owner.
  const isOthers = others.some(({ controller }) => controller === true);
  if (isOthers || ours.some(({ uid }) => !uids.has(uid))) return undefined;
  const first = firstOrdinalOf(set);
  const isPresent = ordinal >= first && ordinal < first + (set.spec?.replicas ?? 1);
  const goesWithPod = !isPresent && policyOf(set).whenScaled === "Delete";
  const wanted = goesWithPod ? [controllerRef(pod, POD_KIND)] : ownersForActivePod(set);
  const isSame =
    ours.length === wanted.length &&
    wanted.every(({ uid }) => ours.some((one) => one.uid === uid && one.controller === true));
  return isSame ? undefined : [...others, ...wanted];
}

/**
 * Whether the claim is being deleted, or will be deleted with an earlier pod of the same name. The
 * next pod must not use it.
 */
export function willClaimBeDeleted(
  set: StatefulSet,
  { claim, ordinal }: { readonly claim: PersistentVolumeClaim; readonly ordinal: number },
): boolean {
  const { deletionTimestamp, ownerReferences = [] } = claim.metadata;
  if (deletionTimestamp !== undefined) return true;
  return (
    policyOf(set).whenScaled === "Delete" &&
    ownerReferences.some((one) => refersToPod(one, podNameOf(set, ordinal)))
  );
}

function ownersForActivePod(set: Stored<StatefulSet>): readonly OwnerReference[] {
  return policyOf(set).whenDeleted === "Delete" ? [controllerRef(set, SET_KIND)] : [];
}

function policyOf({ spec }: StatefulSet): StatefulSetPersistentVolumeClaimRetentionPolicy {
  return spec?.persistentVolumeClaimRetentionPolicy ?? {};
}

function refersToSet({ kind, name }: OwnerReference, { metadata }: StatefulSet): boolean {
  return kind === SET_KIND.kind && name === metadata.name;
}

function refersToPod({ kind, name }: OwnerReference, podName: string | undefined): boolean {
  return kind === POD_KIND.kind && name === podName;
}
