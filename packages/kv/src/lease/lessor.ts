/**
 * The leases and, on the leader, their expiry times. This module reads no clock:
 * `nowMs` is the time of a monotonic clock. The keys of leases are in mvcc/keys/lease-index.ts.
 *
 * Every member knows the ids and TTLs, because they are in the log. Only the leader knows
 * expiry times. A new leader gives every lease its full TTL and an extension, so that none expires
 * early because a renewal was lost with the old leader. This is etcd's rule. `LeaseExpiry` defines the
 * extension. A checkpoint replaces the full TTL (lease-expiry/lease-checkpoints.ts).
 */
import { crc32c, encodeUtf8 } from "@sagong/base";
export interface Lease {
  readonly id: bigint;
  readonly ttlSeconds: number;
  /** The expiry time on the leader. Infinity on other members. */
  expiresMs: number;
  /** The log index of the grant. 0 if the lease was loaded from the database. */
  grantIndex: number;
  /** The remaining time that the leader of `term` has written to the log. */
  checkpoint: { readonly remainingSeconds: number; readonly term: number } | undefined;
}

export class Lessor {
  #leases = new Map<bigint, Lease>();
  #isLeader = false;
  /** Number of renewals by this member, for metrics. */
  renewals = 0;
  /** Called with the expiry time of each new lease. */
  onGranted: ((expiresMs: number) => void) | undefined;
  #check = 0;
  /** The applied index of the database from which leases were loaded. */
  loadedIndex = 0;
  /** Stored checkpoints of earlier terms do not count (P3 in lease-expiry/lease-checkpoints.ts). */
  firstCheckpointTerm = 1;

  /**
   * A checksum of all ids and TTLs, independent of their order. Never 0. It is stored in the
   * applied mark, to detect leases that a damaged database has lost.
   */
  get check(): number {
    return this.#check || 1;
  }

  get size(): number {
    return this.#leases.size;
  }

  get(id: bigint): Lease | undefined {
    return this.#leases.get(id);
  }

  /** Sorted by id. */
  all(): Lease[] {
    return [...this.#leases.values()].toSorted((a, b) => (a.id < b.id ? -1 : 1));
  }

  /**
   * Sorted by expiry. If this member is not the leader, it knows no expiry times, and the leases
   * are sorted by id.
   */
  sortedByExpiry(): Lease[] {
    return this.all().toSorted((a, b) =>
      a.expiresMs === b.expiresMs ? 0 : a.expiresMs - b.expiresMs,
    );
  }

  grant(id: bigint, ttlSeconds: number, nowMs: number): Lease {
    const expiresMs = this.#isLeader ? nowMs + ttlSeconds * 1000 : Number.POSITIVE_INFINITY;
    const lease = {
      id,
      ttlSeconds,
      expiresMs,
      grantIndex: 0,
      checkpoint: undefined,
    };
    this.#leases.set(id, lease);
    this.#check = (this.#check ^ checksumOf(lease)) >>> 0;
    this.onGranted?.(expiresMs);
    return lease;
  }

  /** The caller must delete the lease's keys. */
  revoke(id: bigint): void {
    const lease = this.#leases.get(id);
    if (!lease) return;
    this.#leases.delete(id);
    this.#check = (this.#check ^ checksumOf(lease)) >>> 0;
  }

  /**
   * Renews the lease and returns its TTL. Returns undefined if it does not exist. Call it only on
   * the leader. A renewal never shortens the expiry time set by `promote`. A former leader may not
   * know about its successor yet, and may still promise later expiry times for a while.
   */
  renew(id: bigint, nowMs: number): number | undefined {
    const lease = this.#leases.get(id);
    if (!lease) return undefined;
    this.renewals++;
    lease.expiresMs = Math.max(lease.expiresMs, nowMs + lease.ttlSeconds * 1000);
    return lease.ttlSeconds;
  }

  /**
   * Returns the remaining time in whole seconds, at least 0. If this member is not the leader,
   * returns the granted TTL.
   */
  remainingSeconds(lease: Lease, nowMs: number): number {
    if (!Number.isFinite(lease.expiresMs)) return lease.ttlSeconds;
    return Math.max(0, Math.floor((lease.expiresMs - nowMs) / 1000));
  }

  /** `previousTerm` is the term of the last leader. Only its checkpoints count. */
  promote(nowMs: number, extendMs: number, previousTerm?: number): void {
    this.#isLeader = true;
    for (const lease of this.#leases.values()) {
      const { checkpoint, ttlSeconds } = lease;
      const isCurrent = checkpoint !== undefined && checkpoint.term === previousTerm;
      const seconds = isCurrent ? checkpoint.remainingSeconds : ttlSeconds;
      lease.expiresMs = nowMs + seconds * 1000 + extendMs;
    }
  }

  demote(): void {
    this.#isLeader = false;
    for (const lease of this.#leases.values()) lease.expiresMs = Number.POSITIVE_INFINITY;
  }

  get isLeader(): boolean {
    return this.#isLeader;
  }

  /**
   * Returns at most `limit` expired leases, sorted by expiry. Returns an empty list if this member
   * is not the leader.
   */
  listExpired(nowMs: number, limit: number): bigint[] {
    if (!this.#isLeader) return [];
    return [...this.#leases.values()]
      .filter(({ expiresMs }) => expiresMs <= nowMs)
      .toSorted((a, b) => a.expiresMs - b.expiresMs)
      .slice(0, limit)
      .map(({ id }) => id);
  }

  /** Returns the earliest expiry time. Returns Infinity if there is no lease, or this member is not the leader. */
  firstExpiryMs(): number {
    let firstMs = Number.POSITIVE_INFINITY;
    for (const { expiresMs } of this.#leases.values()) firstMs = Math.min(firstMs, expiresMs);
    return firstMs;
  }

  dropCheckpointsBefore(term: number): void {
    this.firstCheckpointTerm = term;
    for (const lease of this.#leases.values()) {
      if (lease.checkpoint && lease.checkpoint.term < term) lease.checkpoint = undefined;
    }
  }

  /** Takes over the loaded content of `other`, which must not be used afterwards. */
  adopt(other: Lessor): void {
    this.#leases = other.#leases;
    this.#check = other.#check;
    this.loadedIndex = other.loadedIndex;
    this.firstCheckpointTerm = other.firstCheckpointTerm;
  }
}

function checksumOf({ id, ttlSeconds }: Lease): number {
  return crc32c(encodeUtf8(`${id} ${ttlSeconds}`));
}
