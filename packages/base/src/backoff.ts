/** Exponential backoff: each delay is a multiple of the one before, up to a maximum. */

export interface BackoffPolicy {
  readonly firstMs: number;
  /** Default: no maximum, for callers that limit their attempts. */
  readonly maxMs?: number;
  /** Default: 2. */
  readonly factor?: number;
}

/** The delay after `failures` consecutive failures. The first failure gives `firstMs`. */
export function backoffMs(
  { firstMs, maxMs = Infinity, factor = 2 }: BackoffPolicy,
  failures: number,
): number {
  return Math.min(firstMs * factor ** Math.max(0, failures - 1), maxMs);
}

/** Counts the failures of one retry loop. */
export class Backoff {
  readonly #policy: BackoffPolicy;
  #failures = 0;

  constructor(policy: BackoffPolicy) {
    this.#policy = policy;
  }

  /** Counts a failure, and returns the delay before the next attempt. */
  nextMs(): number {
    return backoffMs(this.#policy, ++this.#failures);
  }

  /** Starts again with the first delay, after a success. */
  reset(): void {
    this.#failures = 0;
  }
}
