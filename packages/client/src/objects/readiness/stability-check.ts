import type { Clock } from "@sagong/base";
import type { Observation } from "./judge-status.ts";

const MOMENT_MIN_MS = 200;

export const MOMENT_MAX_MS = 1_000;

/** The time that a pod must stay up, as a share of the wait so far. */
const MOMENT_SHARE = 0.25;

/** `startedAt` has a resolution of one second. */
export const SETTLED_MS: number = MOMENT_MAX_MS + 1_000;

/**
 * Returns a predicate that tells whether a pod has stayed up long enough. On a slow machine, a
 * broken program also takes longer to fail, so the required time grows with the wait so far. The
 * wait includes the time since the pod appeared, which `appearedAtMs` returns for a uid.
 */
export function createStabilityCheck(
  clock: Clock,
  appearedAtMs: (uid: string) => number | undefined,
): Observation["hasSettled"] {
  const beganAtMs = clock.monotonicMs();
  const settledAtMs = new Map<string, number>();
  return ({ metadata, status }) => {
    const { restartCount, state } = status?.containerStatuses?.[0] ?? {};
    if (clock.wallMs() - Date.parse(state?.running?.startedAt ?? "") >= SETTLED_MS) return true;
    const [run, nowMs] = [`${metadata.uid} ${restartCount}`, clock.monotonicMs()];
    const sinceMs = Math.min(beganAtMs, appearedAtMs(metadata.uid ?? "") ?? beganAtMs);
    const momentMs = Math.min(
      Math.max((nowMs - sinceMs) * MOMENT_SHARE, MOMENT_MIN_MS),
      MOMENT_MAX_MS,
    );
    const atMs = settledAtMs.getOrInsert(run, nowMs + momentMs);
    return nowMs >= atMs;
  };
}
