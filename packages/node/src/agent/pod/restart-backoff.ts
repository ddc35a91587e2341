/**
 * Backoff for restarting an ended container, as in the kubelet. The first restart has no delay. The
 * delay then starts at 10 s and doubles up to 5 min. The backoff resets after 10 min of running.
 * The current delay and the time of the first crash are stored in container annotations.
 */
import { backoffMs, type BackoffPolicy } from "@sagong/base";
import type { ContainerState } from "../runtime/model/container-state.ts";

export const BACKOFF_ANNOTATION = "sagong.dev/restart-backoff-ms";
/**
 * Time at which the first crashed attempt ended. Unlike the backoff, this time survives an agent
 * restart.
 */
export const CRASHING_SINCE_ANNOTATION = "sagong.dev/crashing-since-ms";

export const RESTART_BACKOFF: BackoffPolicy = { firstMs: 10_000, maxMs: 300_000 };
const RESET_AFTER_MS = 600_000;

/** Returns the delay between the container's exit and its next start. */
export function restartDelayMs(ended: ContainerState): number {
  if (ranLongEnough(ended)) return 0;
  const recorded = Number(ended.annotations[BACKOFF_ANNOTATION] ?? "0");
  return Number.isFinite(recorded) ? recorded : 0;
}

/**
 * Resets the backoff of a container that ended before this agent started, because the node or the
 * missing agent may have caused the exit. The kubelet also forgets its backoff when it restarts.
 */
export function withoutBackoff(ended: ContainerState): ContainerState {
  return { ...ended, annotations: { ...ended.annotations, [BACKOFF_ANNOTATION]: "0" } };
}

/** Returns the backoff to store in the attempt after `ended`. `ended` is undefined for the first attempt. */
export function nextBackoffMs(ended: ContainerState | undefined): number {
  if (!ended) return 0;
  // The annotation holds the last delay and no count, so the series continues from that delay.
  const nextMs = backoffMs({ ...RESTART_BACKOFF, firstMs: restartDelayMs(ended) }, 2);
  return Math.max(RESTART_BACKOFF.firstMs, nextMs);
}

/** Returns the time at which the container began to crash. `ended` is its latest attempt. */
export function crashingSinceMs(ended: ContainerState): number | undefined {
  const recorded = Number(ended.annotations[CRASHING_SINCE_ANNOTATION]);
  return recorded > 0 && !ranLongEnough(ended) ? recorded : ended.finishedAtMs;
}

function ranLongEnough({ startedAtMs, finishedAtMs }: ContainerState): boolean {
  return (
    startedAtMs !== undefined &&
    finishedAtMs !== undefined &&
    finishedAtMs - startedAtMs >= RESET_AFTER_MS
  );
}
