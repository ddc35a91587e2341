/**
 * Limits how many requests are processed at once. Beyond the limit, clients are asked to retry. If
 * priority and fairness (`../fairness`) is enabled, this limit only protects the memory.
 */
import { ApiError } from "@sagong/api";
import type { MetricsRegistry } from "@sagong/base";

export interface InFlightLimits {
  readonly maxReads: number;
  readonly maxWrites: number;
}

/** Defaults of kube-apiserver's --max-requests-inflight and --max-mutating-requests-inflight. */
export const DEFAULT_LIMITS: InFlightLimits = { maxReads: 400, maxWrites: 200 };

/**
 * Limits when priority and fairness is enabled. They also count requests that wait for a seat or
 * need no seat.
 */
export const FAIR_LIMITS: InFlightLimits = { maxReads: 10_000, maxWrites: 10_000 };

/** "long": watches and logs, which are counted but not limited. */
export type RequestKind = "readOnly" | "mutating" | "long";

export class InFlightLimiter {
  readonly #limits: InFlightLimits;
  readonly #counts: Record<RequestKind, number> = { readOnly: 0, mutating: 0, long: 0 };

  constructor(limits: InFlightLimits, metrics?: MetricsRegistry) {
    this.#limits = limits;
    const current = {
      name: "apiserver_current_inflight_requests",
      help: "Maximal number of currently used inflight request limit of this apiserver per request kind in last second.",
      kind: "gauge",
    } as const;
    for (const kind of ["readOnly", "mutating"] as const) {
      metrics?.read(current, () => this.#counts[kind], { request_kind: kind });
    }
    const long = {
      name: "apiserver_longrunning_requests",
      help: "Gauge of all active long-running apiserver requests: watches and logs.",
      kind: "gauge",
    } as const;
    metrics?.read(long, () => this.#counts.long);
  }

  /**
   * Counts a request. The caller must call the returned function once, when the request ends.
   * Throws `ApiError` TooManyRequests.
   */
  enter(kind: RequestKind): () => void {
    const { maxReads, maxWrites } = this.#limits;
    const max = { readOnly: maxReads, mutating: maxWrites, long: Infinity }[kind];
    if (this.#counts[kind] >= max) {
      throw new ApiError("TooManyRequests", "Too many requests, please try again later.", {
        retryAfterSeconds: 1,
      });
    }
    this.#counts[kind]++;
    let inside = true;
    return () => {
      if (inside) this.#counts[kind]--;
      inside = false;
    };
  }
}
