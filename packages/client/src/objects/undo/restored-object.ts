/**
 * An object to restore. References to missing objects, and values that are now taken, have been
 * adjusted.
 */
import type { KubeObject } from "@sagong/api";
import type { PersistentVolume } from "@sagong/api/gen/core-v1";

export interface RestoredObject<T extends KubeObject = KubeObject> {
  readonly object: T;
  /** Messages for the user about differences from the former object. */
  readonly notes: readonly string[];
  /** The volume that still contains a claim's data, without its reference to the former claim. */
  readonly releasedVolume?: PersistentVolume | undefined;
}
