/**
 * Tracks writes that got no response, per owner. Such a write may have succeeded or may still
 * succeed, and the informer cannot tell. The controller must ask the API server before it decides
 * anything that depends on the write. Otherwise it could create surplus pods or scale twice.
 */
import { isApiError } from "@sagong/api";
import type { Clock } from "@sagong/base";

/**
 * Delay before asking the API server. An aborted request may still be in flight, so an earlier
 * answer would be unreliable.
 */
const SETTLE_MS = 1_000;

export class PendingWrites {
  readonly #clock: Clock;
  readonly #sinceMs = new Map<string, number>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Records that a write for `owner` failed with `error`. */
  recordFailure(owner: string, error: unknown): void {
    if (isUncertainWrite(error)) this.#sinceMs.set(owner, this.#clock.monotonicMs());
  }

  /** Time until the API server can be asked. Undefined if there is nothing to ask. */
  waitMs(owner: string): number | undefined {
    const sinceMs = this.#sinceMs.get(owner);
    if (sinceMs === undefined) return undefined;
    return Math.max(0, sinceMs + SETTLE_MS - this.#clock.monotonicMs());
  }

  /**
   * Forgets the writes of `owner`, because the server's answer has been processed or the owner is
   * gone.
   */
  forget(owner: string): void {
    this.#sinceMs.delete(owner);
  }
}

/**
 * Whether a failed write may have taken effect: the connection broke, the request timed out, or the
 * server failed. After a refusal (Conflict, NotFound, Forbidden, …), nothing was written.
 */
function isUncertainWrite(error: unknown): boolean {
  if (!isApiError(error)) return true;
  return isApiError(
    error,
    "ServiceUnavailable",
    "Timeout",
    "ServerTimeout",
    "InternalError",
    "Unknown",
  );
}
