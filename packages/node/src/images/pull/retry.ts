/**
 * Retries actions after failures that may be temporary. The delays grow, and the number of attempts
 * is limited.
 */
import { backoffMs, type Clock, delay, type Random, randomFraction } from "@sagong/base";
import { ImageError, NoConnectionError } from "../image-error.ts";

export interface RetryOptions {
  readonly clock: Clock;
  readonly random: Random;
  readonly signal?: AbortSignal | undefined;
  /** Called before each wait. */
  readonly onRetry: (error: ImageError, inMs: number) => void;
}

/** Maximum attempts in a row without progress. */
const TRIES = 5;
/** Maximum attempts in total, even if each one makes some progress. */
const TRIES_MAX = 50;
const FIRST_WAIT_MS = 500;
/**
 * Maximum delay, even if the registry requests a longer one. The longer wait is left to the next
 * pull.
 */
const WAIT_MS_MAX = 30_000;

/**
 * Runs `action` until it succeeds. Only `unreachable` errors are retried. Errors from hosts that
 * were never reached go to the caller at once. The failure count resets when `progress` has grown.
 */
export async function retry<T>(
  options: RetryOptions,
  action: () => Promise<T>,
  progress: () => number = () => 0,
): Promise<T> {
  const { clock, random, signal, onRetry } = options;
  let failures = 0;
  for (let tries = 1; ; tries++) {
    const before = progress();
    try {
      return await action();
    } catch (error) {
      const isTemporary =
        error instanceof ImageError &&
        error.reason === "unreachable" &&
        !(error instanceof NoConnectionError);
      failures = progress() > before ? 1 : failures + 1;
      if (!isTemporary || failures === TRIES || tries === TRIES_MAX || signal?.aborted) throw error;
      const waitMs = retryDelayMs(failures, error, random);
      onRetry(error, waitMs);
      await delay(clock, waitMs, signal);
    }
  }
}

/**
 * Doubles the delay each time and adds random jitter, so that a hundred nodes do not return at the
 * same moment.
 */
function retryDelayMs(failures: number, { retryAfterMs = 0 }: ImageError, random: Random): number {
  const ownMs = backoffMs({ firstMs: FIRST_WAIT_MS }, failures) * (0.5 + randomFraction(random));
  return Math.round(Math.min(WAIT_MS_MAX, Math.max(ownMs, retryAfterMs)));
}
