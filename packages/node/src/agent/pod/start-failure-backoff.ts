/**
 * Backoff of containers that cannot be started, for example because their image cannot be pulled:
 * 10 s, doubled each time up to 5 min. Pure.
 */
import { backoffMs } from "@sagong/base";
import type { StartFailure } from "./pod-observation.ts";
import { RESTART_BACKOFF } from "./restart-backoff.ts";

/**
 * Returns the delay after `failures` consecutive starts that failed before a process existed. If
 * only configuration is missing, the start is tried every ten seconds, because the missing object
 * may be created at any moment.
 */
export function startFailureDelayMs(failures: number, reason = ""): number {
  if (reason === "CreateContainerConfigError") return RESTART_BACKOFF.firstMs;
  return backoffMs(RESTART_BACKOFF, failures);
}

/** Defines how long the status shows a failure's reason before it shows the backoff. */
const REASON_MS = 1_000;
/** Failures that are later shown as ImagePullBackOff or CrashLoopBackOff. */
const BACKED_OFF: readonly string[] = ["ErrImagePull", "RunContainerError"];

/**
 * Returns the time at which the status changes from the failure to its backoff. Undefined for
 * failures without a backoff status.
 */
export function backOffAtMs({ reason, atMs }: StartFailure): number | undefined {
  return BACKED_OFF.includes(reason) ? atMs + REASON_MS : undefined;
}
