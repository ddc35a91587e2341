/**
 * Cache for the decisions of a remote authorizer. Positive decisions are kept longer, because more
 * depends on them.
 */
import { BoundedMap, type Clock } from "@sagong/base";
import type { Decision } from "./authorizer.ts";

export interface DecisionCacheTimes {
  readonly allowedMs: number;
  /** The cache lifetime of decisions that do not allow the request. */
  readonly refusedMs: number;
}

const KEPT_MAX = 8_192;

export class DecisionCache {
  readonly #times: DecisionCacheTimes;
  readonly #clock: Clock;
  readonly #kept = new BoundedMap<string, { readonly decision: Decision; readonly endMs: number }>(
    KEPT_MAX,
  );

  constructor(times: DecisionCacheTimes, { clock }: { readonly clock: Clock }) {
    this.#times = times;
    this.#clock = clock;
  }

  find(question: string): Decision | undefined {
    const known = this.#kept.get(question);
    return known && known.endMs > this.#clock.monotonicMs() ? known.decision : undefined;
  }

  keep(question: string, decision: Decision): Decision {
    const { allowedMs, refusedMs } = this.#times;
    const lifeMs = decision.verdict === "allow" ? allowedMs : refusedMs;
    this.#kept.delete(question);
    if (lifeMs > 0)
      this.#kept.set(question, { decision, endMs: this.#clock.monotonicMs() + lifeMs });
    return decision;
  }
}
