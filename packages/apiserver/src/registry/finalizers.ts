/** Decides when a deleted object leaves the store: only after its last finalizer is gone. Pure. */
import type { KubeObject } from "@sagong/api";
import type { KindDefinition } from "@sagong/api/kinds";

/**
 * Whether the object is marked as deleted and nothing holds it. A finalizer, a grace period or a
 * rule of its kind can hold an object.
 */
export function canBeRemoved({ strategy }: KindDefinition, object: KubeObject): boolean {
  const { deletionTimestamp, finalizers = [], deletionGracePeriodSeconds = 0 } = object.metadata;
  return (
    deletionTimestamp !== undefined &&
    finalizers.length === 0 &&
    deletionGracePeriodSeconds === 0 &&
    !strategy.isHeld(object)
  );
}
