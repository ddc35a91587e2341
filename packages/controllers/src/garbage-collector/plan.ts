/**
 * Decides what happens to an object, given the state of its owners (k8s.io/kubernetes
 * pkg/controller/garbagecollector, attemptToDeleteItem). Pure.
 */
import type { KubeObject } from "@sagong/api";
import type { OwnerReference } from "@sagong/api/gen/meta-v1";

/**
 * State of an owner.
 * - `solid`: the owner exists.
 * - `dangling`: the owner is gone.
 * - `waiting`: the owner is in a foreground deletion, and is removed after its blocking dependents.
 */
export type OwnerState = "solid" | "dangling" | "waiting";

export type CollectorAction =
  | { readonly kind: "keep" }
  | { readonly kind: "set-owners"; readonly owners: readonly OwnerReference[] }
  | {
      readonly kind: "delete";
      readonly policy: "Background" | "Foreground" | "Orphan";
      /**
       * Non-blocking owner references to write before the deletion. Without them, objects that own
       * each other would wait forever.
       */
      readonly unblocked?: readonly OwnerReference[];
    };

export interface CollectorInput {
  readonly object: KubeObject;
  readonly stateOf: (owner: OwnerReference) => OwnerState;
  /** Dependents of the object. Only called if an owner waits for the object. */
  readonly dependents: () => readonly KubeObject[];
}

export const FOREGROUND = "foregroundDeletion";
export const ORPHAN = "orphan";

export function planCollection({ object, stateOf, dependents }: CollectorInput): CollectorAction {
  const owners = object.metadata.ownerReferences ?? [];
  if (owners.length === 0) return { kind: "keep" };
  const solid = owners.filter((owner) => stateOf(owner) === "solid");
  if (solid.length === owners.length) return { kind: "keep" };
  if (solid.length > 0) return { kind: "set-owners", owners: solid };
  const isWaitedFor = owners.some((owner) => stateOf(owner) === "waiting");
  const owned = isWaitedFor ? dependents() : [];
  if (owned.length > 0) {
    // The owner waits for this object, so this object must in turn wait for its own dependents.
    if (!owned.some(isForegroundDeleting)) return { kind: "delete", policy: "Foreground" };
    const unblocked = owners.map((owner) => ({ ...owner, blockOwnerDeletion: false }));
    return { kind: "delete", policy: "Foreground", unblocked };
  }
  const { finalizers = [] } = object.metadata;
  if (finalizers.includes(ORPHAN)) return { kind: "delete", policy: "Orphan" };
  if (finalizers.includes(FOREGROUND)) return { kind: "delete", policy: "Foreground" };
  return { kind: "delete", policy: "Background" };
}

export function isForegroundDeleting({ metadata }: KubeObject): boolean {
  const { deletionTimestamp, finalizers = [] } = metadata;
  return deletionTimestamp !== undefined && finalizers.includes(FOREGROUND);
}

/** Whether `dependent` must be deleted before the owner with this UID. */
export function blocksOwnerDeletion({ metadata }: KubeObject, owner: string | undefined): boolean {
  return (metadata.ownerReferences ?? []).some(
    ({ uid, blockOwnerDeletion }) => uid === owner && blockOwnerDeletion === true,
  );
}
