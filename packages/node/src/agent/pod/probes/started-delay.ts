/**
 * Computes how long a container must run before it counts as started (without a startup probe) and
 * as ready (without a readiness probe). The kubelet reads container states once a second, so it
 * rarely sees a container running that fails immediately. This agent sees every start at once.
 * Without a delay, a rolling update would replace working pods with failing ones.
 */
import type { ContainerState } from "../../runtime/model/container-state.ts";

/** Minimum delay. Most programs with a wrong setting or a missing module have ended by then. */
const DELAY_MS_MIN = 250;
/** Maximum delay: the kubelet's relist period. */
const DELAY_MS_MAX = 1_000;
/**
 * The delay is this factor times the time that the container took to start. On a machine that
 * starts containers slowly, programs also take longer to fail.
 */
const DELAY_PER_START_TIME = 2;

/**
 * Returns the time left until the container counts as started. The result is 0 or less if it has
 * started already.
 */
export function msUntilStarted(
  { createdAtMs, startedAtMs = createdAtMs }: Pick<ContainerState, "createdAtMs" | "startedAtMs">,
  nowMs: number,
): number {
  const startMs = (startedAtMs - createdAtMs) * DELAY_PER_START_TIME;
  const delayMs = Math.min(Math.max(startMs, DELAY_MS_MIN), DELAY_MS_MAX);
  // The machine's clock may have been set back.
  return Math.min(startedAtMs + delayMs - nowMs, delayMs);
}
