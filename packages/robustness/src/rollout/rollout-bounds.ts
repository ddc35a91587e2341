/**
 * The bounds that a Deployment promises, computed independently of the controllers (apps/v1
 * RollingUpdateDeployment: maxSurge is rounded up, and maxUnavailable down. If both are 0, one pod
 * may be unavailable, because otherwise nothing could change).
 */
import type { Deployment } from "@sagong/api/gen/apps-v1";

export interface RolloutBounds {
  /** Maximum number of pods. */
  readonly most: number;
  /** Minimum number of available pods. */
  readonly least: number;
}

const DEFAULT_AMOUNT = "25%";

export function boundsOf({ spec }: Deployment): RolloutBounds {
  const replicas = spec?.replicas ?? 1;
  // All old pods may be deleted before the first new one is created.
  if (spec?.strategy?.type === "Recreate") return { most: replicas, least: 0 };
  const { maxSurge = DEFAULT_AMOUNT, maxUnavailable = DEFAULT_AMOUNT } =
    spec?.strategy?.rollingUpdate ?? {};
  const surge = typeof maxSurge === "number" ? maxSurge : Math.ceil(shareOf(maxSurge, replicas));
  const asked =
    typeof maxUnavailable === "number"
      ? maxUnavailable
      : Math.floor(shareOf(maxUnavailable, replicas));
  const unavailable = surge === 0 && asked === 0 ? 1 : asked;
  return { most: replicas + surge, least: Math.max(0, replicas - unavailable) };
}

/** Calculated with integers, which is exact: 7 % of 100 is 7, not 7.000000000000001. */
function shareOf(percent: string, of: number): number {
  return (Number(percent.slice(0, -1)) * of) / 100;
}
