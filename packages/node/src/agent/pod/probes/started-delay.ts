/**
 * Time that a container must run before it counts as started (without a startup probe) and as ready
 * (without a readiness probe). The kubelet reads the containers' states once a second, so it rarely
 * sees one that fails at once. This agent sees every start immediately. Without a delay, a rolling
 * update would replace working pods by failing ones.
 */
import type { ContainerState } from "../../runtime/runtime.js";

/** Minimum delay. Most programs with a wrong setting or a missing module have ended by then. */
const DELAY_MS_MIN = 250;
/** Maximum delay: the kubelet's relist period. */
const DELAY_MS_MAX = 1_000;
/**
 * The delay is the duration of the container's start times this factor. On a machine that starts
 * containers slowly, programs also take longer to fail.
 */
const DELAY_PER_START_TIME = 2;

/** Time left until `state` counts as started; 0 or less if it does already. */
export function startedInMs(
  { createdAtMs, startedAtMs = createdAtMs }: Pick<ContainerState, "createdAtMs" | "startedAtMs">,
  nowMs: number,
): number {
  const startMs = (startedAtMs - createdAtMs) * DELAY_PER_START_TIME;
  const delayMs = Math.min(Math.max(startMs, DELAY_MS_MIN), DELAY_MS_MAX);
  // The machine's clock may have been set back.
  return Math.min(startedAtMs + delayMs - nowMs, delayMs);
}
