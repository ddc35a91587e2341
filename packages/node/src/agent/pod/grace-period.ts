/** The grace period of a container: its time between SIGTERM and SIGKILL. Pure. */
import type { Pod } from "@sagong/api/gen/core-v1";

/** Kubernetes' default for `terminationGracePeriodSeconds`. */
const DEFAULT_GRACE_SECONDS = 30;
/**
 * Minimum time between SIGTERM and SIGKILL, even if the grace period is short or preStop has used
 * most of it.
 */
export const MIN_STOP_MS = 2_000;
/** Minimum time for preStop. */
export const MIN_GRACE_MS = 1_000;

export interface GracePeriodOverrides {
  /** Grace period of a failed probe. The grace period of a deletion takes precedence. */
  readonly graceSeconds?: number | undefined;
  readonly graceSecondsMax?: number | undefined;
}

/** The grace period that the pod itself asks for. */
export function specGracePeriodMs(spec: Pod["spec"]): number {
  return Number(spec?.terminationGracePeriodSeconds ?? DEFAULT_GRACE_SECONDS) * 1_000;
}

/** Returns the grace period for a container that is being stopped now. */
export function graceMsOf(
  { metadata, spec }: Pick<Pod, "metadata" | "spec">,
  { graceSeconds, graceSecondsMax = Infinity }: GracePeriodOverrides,
): number {
  const seconds = metadata.deletionGracePeriodSeconds ?? graceSeconds;
  const graceMs = seconds === undefined ? specGracePeriodMs(spec) : Number(seconds) * 1_000;
  return Math.min(graceMs, graceSecondsMax * 1_000);
}
