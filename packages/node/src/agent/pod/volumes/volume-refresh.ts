/**
 * Schedules volume updates for a running pod. The updates pick up changes to config maps and
 * secrets. Pure.
 */
import type { Pod } from "@sagong/api/gen/core-v1";
import { hasEnded } from "@sagong/api/types";
import { isTerminating } from "../pod-observation.ts";

/** The kubelet's sync period. */
const REFRESH_MS = 60_000;

/** Time of the next update. Undefined if the pod's volumes are not updated any more. */
export function volumeRefreshAtMs(
  pod: Pod,
  { preparedAtMs }: { readonly preparedAtMs: number },
): number | undefined {
  // After the pod has ended, its devices may already belong to another pod.
  if (isTerminating(pod) || hasEnded(pod)) return undefined;
  if ((pod.spec?.volumes ?? []).length === 0) return undefined;
  return preparedAtMs + REFRESH_MS;
}
