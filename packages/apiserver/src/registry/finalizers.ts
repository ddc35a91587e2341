/** Decides when a deleted object leaves the store: only after its last finalizer is gone. Pure. */
import type { KubeObject } from "@sagong/api";
import type { KindDefinition } from "@sagong/api/kinds";

/** Whether the object is marked as deleted, and no finalizer, grace period or rule of its kind holds it. */
export function canBeRemoved({ strategy }: KindDefinition, object: KubeObject): boolean {
  const { deletionTimestamp, finalizers = [], deletionGracePeriodSeconds = 0 } = object.metadata;
  return (
    deletionTimestamp !== undefined &&
    finalizers.length === 0 &&
    deletionGracePeriodSeconds === 0 &&
    !strategy.isHeld(object)
  );
}
