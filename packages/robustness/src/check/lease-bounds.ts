/**
 * Limits on how late a lease may end, and the allowed uncertainty in times and clocks. leases.ts
 * gives the reasons.
 */

export interface LeaseBounds {
  /** Maximum time between the end of the TTL and the deletion of the lease's keys. */
  readonly outliveMs: number;
  /** Maximum time that a new leader adds to a lease. */
  readonly extensionMs: number;
  /**
   * Fraction by which a member's clock may run faster than the observer's clock. 0.01 means one
   * percent.
   */
  readonly driftShare: number;
  /** Longest time after which a request without an answer may still be executed. */
  readonly delayMs: number;
  /**
   * Periods during which no leader can commit, in order. A normal leader change is a period of
   * length zero.
   */
  readonly unsettled?: readonly { readonly fromMs: number; readonly toMs: number }[];
}

/** Interval at which the leader checks for expired leases (etcd's). */
const EXPIRY_CHECK_MS = 500;
/** etcd's request timeout, without the two election timeouts that are added to it. */
const REQUEST_TIMEOUT_MS = 5_000;
/** Time that a working leader needs to commit the revocation. */
const COMMIT_MS = 1_000;

/** The bounds for a store whose election timeout is at most `electionMs`. */
export function leaseBounds({
  electionMs,
  driftShare = 0,
  unsettled = [],
}: { readonly electionMs: number } & Partial<
  Pick<LeaseBounds, "driftShare" | "unsettled">
>): LeaseBounds {
  // A new leader extends leases by two election timeouts. The check and the revocation take time,
  // too.
  const extensionMs = 2 * electionMs;
  const outliveMs = extensionMs + EXPIRY_CHECK_MS + COMMIT_MS;
  return {
    outliveMs,
    extensionMs,
    driftShare,
    delayMs: REQUEST_TIMEOUT_MS + 2 * electionMs,
    unsettled,
  };
}
