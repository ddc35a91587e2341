/**
 * Calculates when a candidate may take a lease. Only the time since the last observed change
 * counts, measured on the local clock. The holder's timestamps are ignored. Pure: the time is
 * passed in.
 */
import type { Lease } from "@sagong/api/gen/coordination-v1";

/** Duration of a lease that does not specify one. */
export const LEASE_SECONDS = 15;

export class ObservedLease {
  #text = "";
  #changedMs = Number.NEGATIVE_INFINITY;

  /** Time at which the lease expires unless it is renewed. `nowMs` if it has no holder. */
  expiryMs({ spec }: Lease, nowMs: number): number {
    if (!spec?.holderIdentity) return nowMs;
    const text = `${spec.holderIdentity}/${spec.renewTime}`;
    if (text !== this.#text) {
      this.#text = text;
      this.#changedMs = nowMs;
    }
    return this.#changedMs + (spec.leaseDurationSeconds ?? LEASE_SECONDS) * 1000;
  }
}
