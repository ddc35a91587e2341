/**
 * Calculates how soon a failed pod is replaced: immediately the first time, then after one second.
 * The delay doubles with each failure, up to 15 minutes. The delay resets once a node has had no
 * failure for twice that maximum (client-go's flowcontrol.Backoff).
 */
import { backoffMs, type Clock } from "@sagong/base";

const POLICY = { firstMs: 1_000, maxMs: 900_000 };

export class FailureBackoff {
  readonly #clock: Clock;
  readonly #failures = new Map<string, { readonly count: number; readonly sinceMs: number }>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** Time until the failed pod of this key may be replaced. */
  waitMs(key: string): number {
    const last = this.#failures.get(key);
    if (!last) return 0;
    return Math.max(0, last.sinceMs + backoffMs(POLICY, last.count) - this.#clock.monotonicMs());
  }

  /** Records that the failed pod is being replaced. */
  recordReplacement(key: string): void {
    const sinceMs = this.#clock.monotonicMs();
    for (const [old, last] of this.#failures) {
      if (sinceMs - last.sinceMs > 2 * POLICY.maxMs) this.#failures.delete(old);
    }
    const count = (this.#failures.get(key)?.count ?? 0) + 1;
    this.#failures.set(key, { count, sinceMs });
  }
}
