/**
 * A lease that the client keeps alive. The client renews it three times per TTL, until the lease is
 * revoked or renewals fail for too long. `ended` is then aborted, and the lease's keys are deleted
 * or soon will be.
 */
import { type Clock, delay, errorText } from "@sagong/base";
import { EtcdError, type EtcdClient } from "../client/index.ts";

/**
 * A lease. Attached keys are deleted when the lease ends. The client renews the lease until it is
 * revoked.
 */
export interface Lease extends AsyncDisposable {
  readonly id: bigint;
  /**
   * Aborted when the lease has ended or may have ended: revoked, expired, or not renewed in time.
   * The signal's reason says which.
   */
  readonly ended: AbortSignal;
  /** Ends the lease immediately and deletes its keys. */
  revoke(): Promise<void>;
}

/** TTL in seconds of locks, leaderships and registrations. */
export const DEFAULT_TTL = 10;
/** Renewals per TTL, the same as in clientv3. */
const RENEWALS_PER_TTL = 3;
/** Delay after a failed renewal. Another member may answer. */
const RETRY_MS = 100;

/** A lease has ended, or a key in a queue was deleted. */
export class LostError extends Error {}

export class HeldLease implements Lease {
  readonly id: bigint;
  readonly #client: EtcdClient;
  readonly #clock: Clock;
  readonly #end = new AbortController();
  #isRevoked = false;

  constructor(grant: LeaseGrant, { client, clock, closed }: LeaseDependencies) {
    const { id, ttlSeconds, askedAtMs } = grant;
    this.id = id;
    this.#client = client;
    this.#clock = clock;
    const release = (): void => this.release("the client was closed");
    if (closed.aborted) release();
    closed.addEventListener("abort", release, { once: true });
    this.ended.addEventListener("abort", () => closed.removeEventListener("abort", release), {
      once: true,
    });
    void this.#keepAlive(ttlSeconds * 1000, askedAtMs); // Never rejects.
  }

  get ended(): AbortSignal {
    return this.#end.signal;
  }

  async revoke(): Promise<void> {
    if (this.#isRevoked) return;
    this.#isRevoked = true;
    const hasEnded = this.ended.aborted;
    this.release();
    const revoked = this.#client.leaseRevoke(this.id, { isRepeatable: true });
    // The store may still have a lease that was not renewed in time, and its keys block others. The
    // caller does not wait for that store. If this fails, the lease expires.
    if (hasEnded) return void revoked.catch(() => {});
    try {
      await revoked;
    } catch (error) {
      // The lease has already ended, which is the wanted result.
      if (!(error instanceof EtcdError) || error.reason !== "leaseNotFound") throw error;
    }
  }

  /** Stops the renewals. The lease expires at the end of its TTL. */
  release(why = "the lease was given up"): void {
    this.#end.abort(new LostError(why));
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.revoke();
  }

  async #keepAlive(ttlMs: number, askedAtMs: number): Promise<void> {
    const paceMs = ttlMs / RENEWALS_PER_TTL;
    let endsAtMs = askedAtMs + ttlMs;
    let waitMs = paceMs;
    let why = "it was not renewed in time";
    while (!this.ended.aborted) {
      const restMs = endsAtMs - this.#clock.monotonicMs();
      if (restMs <= 0) return this.release(`lease ${this.id} has ended: ${why}`);
      try {
        await delay(this.#clock, Math.min(waitMs, restMs), this.ended);
        const renewedAtMs = this.#clock.monotonicMs();
        // A short timeout, so that a member that hangs fails only one renewal. The next one goes to another member.
        const timeoutMs = Math.max(1, Math.min(paceMs, endsAtMs - renewedAtMs));
        const { ttl } = await this.#client.leaseKeepAliveOnce(this.id, {
          timeoutMs,
          signal: this.ended,
        });
        if (ttl <= 0)
          return this.release(`lease ${this.id} has ended: the store has no such lease`);
        endsAtMs = renewedAtMs + ttl * 1000;
        waitMs = paceMs;
      } catch (error) {
        why = errorText(error);
        waitMs = RETRY_MS;
      }
    }
  }
}

/** The store's response to a lease request. */
export interface LeaseGrant {
  readonly id: bigint;
  readonly ttlSeconds: number;
  /** Monotonic time before the request was sent. The lease expires no earlier than `ttlSeconds` after it. */
  readonly askedAtMs: number;
}

export interface LeaseDependencies {
  readonly client: EtcdClient;
  readonly clock: Clock;
  /** Stops the renewals. */
  readonly closed: AbortSignal;
}
