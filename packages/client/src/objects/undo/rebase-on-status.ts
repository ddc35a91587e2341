/**
 * Lets a planned write survive the writes of controllers. A new status gives the object a new
 * resource version, but does not outdate the plan. Pure.
 */
import type { KubeObject } from "@sagong/api";
import { changedFields } from "@sagong/api/patch";
import { restoreFields } from "./restore-fields.ts";

/** Maximum number of writes, if controllers keep changing the status. */
export const MAX_WRITE_ATTEMPTS = 10;

/**
 * Returns `wanted` with the version and status of `latest`. Undefined if `latest` differs from
 * `planned` in more than that.
 */
export function rebaseOnStatus(
  wanted: KubeObject,
  { planned, latest }: { readonly planned: KubeObject; readonly latest: KubeObject },
): KubeObject | undefined {
  const isSame =
    latest.metadata.uid === planned.metadata.uid &&
    latest.metadata.deletionTimestamp === planned.metadata.deletionTimestamp &&
    changedFields(latest, restoreFields(latest, planned)).length === 0;
  return isSame ? restoreFields(latest, wanted) : undefined;
}
