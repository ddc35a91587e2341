/**
 * Manages the time of leases. On the leader, it revokes expired leases and renews those that are
 * kept alive. Other members ask the leader (ask-leader.ts). A revocation deletes the lease's keys
 * (apply/lease-operations.ts).
 *
 * K1 a leader decides about expiry only after it has applied all entries of earlier terms. Until
 *    then, its lessor is not promoted.
 * K2 a revocation contains the term in which the lease was found expired, and has no effect in
 *    another term. So a former leader that does not know about its successor revokes nothing (etcd
 *    #12528, #15247).
 * K3 a client is told that its lease does not exist only after a linearizable read, because a
 *    leader that lags behind in applying entries may not know the lease yet. A lease that has
 *    expired exists until its revocation is applied, because a new leader would renew it.
 * K4 a leader renews a lease only if a majority has confirmed it (leader-confirmation.ts), and no
 *    entry that a follower may have applied revokes the lease (pending-revocations.ts).
 */
import { type Clock, errorText, type Logger, type Timer } from "@sagong/base";
import type { RaftNode, RaftStatus } from "@sagong/raft";
import type { AppliedWaiters } from "../consensus/applied-waiters.ts";
import { StoreError } from "../errors/store-error.ts";
import type { Lessor } from "../lease/lessor.ts";
import type { LeaseCheckpoints } from "./lease-checkpoints.ts";
import { FORMER_LEADER_MS, type LeaderConfirmation } from "./leader-confirmation.ts";

interface LeaseExpiryOptions {
  readonly lessor: Lessor;
  readonly raft: Pick<RaftNode, "status" | "onLeaderChange">;
  readonly confirmation: Pick<LeaderConfirmation, "checkCurrent" | "confirm">;
  readonly applied: Pick<AppliedWaiters, "waitFor" | "appliedIndex">;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly electionTimeoutMs: number;
  /** While this is true, no lease expires or is renewed. Call `resume` when it becomes false. */
  readonly isSuspended?: () => boolean;
  /** Whether a revocation of the lease may be committed but not applied. */
  readonly isRevocationPending: (id: bigint) => boolean;
  /** Returns the keys that the lease has at the time of the call. */
  readonly readKeys: (id: bigint) => Promise<readonly Uint8Array[]>;
  /** Returns the term of the last log entry before `term`. */
  readonly termBefore?: (term: number) => number;
  /** Starts the checkpoints of a term. Undefined if this member writes none. */
  readonly startCheckpoints?: ((term: number) => LeaseCheckpoints) | undefined;
  /** Proposes the revocation. Rejects if it was not applied. */
  readonly revoke: (request: { readonly id: bigint; readonly term: number }) => Promise<void>;
}

interface LeaseTimes {
  /** Remaining time in seconds. −1 if the lease does not exist. */
  readonly ttlSeconds: number;
  readonly grantedSeconds: number;
  readonly keys: readonly Uint8Array[];
}

/** The leader looks for expired leases at most this often. etcd always has this interval. */
const EXPIRY_CHECK_MS = 500;
/** Together with the interval, this allows 1,000 revocations per second, as in etcd. */
const REVOCATIONS_PER_CHECK = 500;
/** Maximum number of concurrent revocations, as in etcd. */
const PENDING_REVOCATIONS_MAX = 16;

export class LeaseExpiry {
  readonly #options: LeaseExpiryOptions;
  /** The revocations under way, by lease. */
  readonly #pending = new Map<bigint, Promise<void>>();
  /** Functions that refuse the waiting requests. */
  readonly #waiting = new Set<(error: Error) => void>();
  readonly #queue: bigint[] = [];
  readonly #unsubscribe: () => void;
  #timer: Timer | undefined;
  /** The time for which the timer is set. */
  #checkMs = Number.POSITIVE_INFINITY;
  /** The term in which this member is the leader and has promoted its lessor. */
  #leadingTerm: number | undefined;
  #checkpoints: LeaseCheckpoints | undefined;
  #closed = false;

  constructor(options: LeaseExpiryOptions) {
    this.#options = options;
    this.#unsubscribe = options.raft.onLeaderChange((status) => this.#onStatusChange(status));
    this.#onStatusChange(options.raft.status());
    options.lessor.onGranted = (expiresMs) => this.#scheduleCheck(expiresMs);
  }

  /** Whether this member answers renewals itself. */
  get isPrimary(): boolean {
    return this.#leadingTerm !== undefined;
  }

  /** Returns the granted TTL in seconds, or 0 if the lease does not exist. Call it only if this member is primary. */
  renew(id: bigint): number | Promise<number> {
    const { clock, confirmation, isRevocationPending } = this.#options;
    const nowMs = clock.monotonicMs();
    const isCurrent = confirmation.checkCurrent(nowMs) && !isRevocationPending(id);
    const ttl = isCurrent ? this.#renewNow(id, nowMs) : undefined;
    return ttl ?? this.#renewLater(id);
  }

  async #renewLater(id: bigint): Promise<number> {
    const { clock, confirmation, lessor, isRevocationPending } = this.#options;
    const survives = (): boolean => lessor.get(id) !== undefined && !isRevocationPending(id);
    const term = await this.#whileLeading(confirmation.confirm(survives));
    const ttl = this.#renewNow(id, clock.monotonicMs());
    if (ttl !== undefined) return await ttl;
    const revocation = this.#revokeIfExpired(id, term);
    if (revocation) await this.#whileLeading(revocation);
    if (this.#isExpired(id)) throw new StoreError("timeout");
    return 0;
  }

  /** Call it only if this member is primary. */
  async timesOf(id: bigint, options: { readonly withKeys: boolean }): Promise<LeaseTimes> {
    const { lessor, confirmation, readKeys } = this.#options;
    await this.#whileLeading(confirmation.confirm());
    const lease = lessor.get(id);
    if (!lease) return { ttlSeconds: -1, grantedSeconds: 0, keys: [] };
    return {
      ttlSeconds: lessor.remainingSeconds(lease, this.#options.clock.monotonicMs()),
      grantedSeconds: lease.ttlSeconds,
      keys: options.withKeys ? await readKeys(id) : [],
    };
  }

  /** Gives every lease its full TTL if this member leads and was suspended. */
  resume(): void {
    this.#onStatusChange(this.#options.raft.status());
  }

  close(): void {
    this.#closed = true;
    this.#unsubscribe();
    this.#timer?.cancel();
    this.#checkpoints?.close();
    this.#queue.length = 0;
  }

  /** An expired lease is not renewed, because its revocation may already have been proposed. */
  #renewNow(id: bigint, nowMs: number): number | Promise<number> | undefined {
    const { lessor } = this.#options;
    const lease = lessor.get(id);
    if (!lease || lease.expiresMs <= nowMs) return undefined;
    const ttl = lessor.renew(id, nowMs);
    const removed = this.#checkpoints?.remove(id);
    return removed ? this.#whileLeading(removed).then(() => lease.ttlSeconds) : ttl;
  }

  /**
   * Waits for `work`, and returns the term in which this member leads. Rejects as soon as it no
   * longer leads, so that the request goes to the next leader even if this member's disk hangs.
   */
  async #whileLeading(work: Promise<void>): Promise<number> {
    await new Promise<void>((resolve, reject) => {
      this.#waiting.add(reject);
      void work.then(resolve, reject).finally(() => this.#waiting.delete(reject));
    });
    if (this.#leadingTerm === undefined) throw new StoreError("leaderChanged");
    return this.#leadingTerm;
  }

  #onStatusChange(status: RaftStatus): void {
    const leads = status.role === "leader";
    if (leads && this.#leadingTerm === status.term) return;
    if (this.#leadingTerm !== undefined) this.#demote();
    if (leads) void this.#promote(status.term, status.lastIndex);
  }

  #demote(): void {
    this.#leadingTerm = undefined;
    this.#queue.length = 0;
    this.#checkpoints?.close();
    this.#checkpoints = undefined;
    this.#options.lessor.demote();
    for (const refuse of this.#waiting) refuse(new StoreError("leaderChanged"));
    this.#waiting.clear();
  }

  /** Waits until all entries of earlier terms have been applied (K1). Never rejects. */
  async #promote(term: number, lastIndex: number): Promise<void> {
    const { applied, raft, lessor, clock, electionTimeoutMs, logger } = this.#options;
    const previousTerm = this.#options.termBefore?.(term);
    try {
      await applied.waitFor(lastIndex);
    } catch {
      return; // The member is closing.
    }
    const now = raft.status();
    if (this.#closed || now.role !== "leader" || now.term !== term) return;
    if (this.#options.isSuspended?.()) return;
    this.#leadingTerm = term;
    // A former leader may still renew leases. In older releases, it does so until its own quorum
    // check ends its leadership. That can take up to two election timeouts after its last contact.
    lessor.promote(
      clock.monotonicMs(),
      Math.max(2 * electionTimeoutMs, FORMER_LEADER_MS),
      previousTerm,
    );
    this.#checkpoints?.close();
    this.#checkpoints = this.#options.startCheckpoints?.(term);
    this.#scheduleCheck(lessor.firstExpiryMs());
    logger.debug("this member manages the leases now", { term, leases: lessor.size });
  }

  /** Sets the timer for a lease that expires at `expiresMs`, unless the timer fires earlier. */
  #scheduleCheck(expiresMs: number): void {
    if (this.#closed || expiresMs >= this.#checkMs) return;
    const { clock, lessor } = this.#options;
    this.#timer?.cancel();
    this.#checkMs = expiresMs;
    // Node's timers may fire up to a millisecond early.
    const delayMs = Math.max(Math.ceil(expiresMs - clock.monotonicMs()) + 1, EXPIRY_CHECK_MS);
    this.#timer = clock.schedule(delayMs, () => {
      this.#checkMs = Number.POSITIVE_INFINITY;
      this.#checkExpiries();
      this.#scheduleCheck(lessor.firstExpiryMs());
    });
  }

  #checkExpiries(): void {
    if (this.#leadingTerm === undefined) return;
    const { lessor, clock } = this.#options;
    this.#queue.length = 0;
    for (const id of lessor.listExpired(clock.monotonicMs(), REVOCATIONS_PER_CHECK)) {
      if (!this.#pending.has(id) && !this.#options.isRevocationPending(id)) this.#queue.push(id);
    }
    this.#startRevocations();
  }

  #startRevocations(): void {
    while (this.#pending.size < PENDING_REVOCATIONS_MAX) {
      const id = this.#queue.shift();
      const term = this.#leadingTerm;
      if (id === undefined || term === undefined) return;
      void this.#revokeIfExpired(id, term);
    }
  }

  /**
   * Checks the expiry again. A client may have revoked the lease and reused its id in the meantime.
   */
  #revokeIfExpired(id: bigint, term: number): Promise<void> | undefined {
    if (!this.#pending.has(id) && this.#isExpired(id)) {
      this.#pending.set(id, this.#revoke(id, term));
    }
    return this.#pending.get(id);
  }

  #isExpired(id: bigint): boolean {
    const { lessor, clock } = this.#options;
    return (lessor.get(id)?.expiresMs ?? Infinity) <= clock.monotonicMs();
  }

  /** Never rejects. After a failure, the next check finds the lease expired again. */
  async #revoke(id: bigint, term: number): Promise<void> {
    const { revoke, logger } = this.#options;
    try {
      await revoke({ id, term });
      logger.debug("lease expired", { lease: id.toString(16) });
    } catch (error) {
      const lease = id.toString(16);
      logger.debug("failed to revoke an expired lease", { lease, error: errorText(error) });
    } finally {
      this.#pending.delete(id);
      this.#startRevocations();
    }
  }
}
