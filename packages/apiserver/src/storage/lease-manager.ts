/**
 * Shares leases among objects, like kube-apiserver's lease manager. Granting a lease is itself a
 * write, so one lease per event would double the writes. Objects with a TTL of an hour may live a
 * minute longer, so all objects of that minute share a lease.
 */
import type { Clock } from "@sagong/base";

interface Lease {
  readonly id: Promise<bigint>;
  readonly untilMs: number;
  objects: number;
}

/** Maximum additional lifetime of an object. */
const MAX_MORE_SECONDS = 60;
const MAX_MORE_SHARE = 0.05;
/**
 * Maximum number of objects per lease. When a lease ends, all its objects are deleted in one write.
 */
const MAX_OBJECTS = 1_000;

export class LeaseManager {
  readonly #clock: Clock;
  readonly #leases = new Map<number, Lease>();

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  /** A lease that lasts at least `ttlSeconds` from now on. */
  async get(ttlSeconds: number, grant: (ttlSeconds: number) => Promise<bigint>): Promise<bigint> {
    const moreSeconds = Math.floor(Math.min(MAX_MORE_SECONDS, ttlSeconds * MAX_MORE_SHARE));
    const nowMs = this.#clock.monotonicMs();
    const known = this.#leases.get(ttlSeconds);
    const isOpen = known && nowMs < known.untilMs && known.objects < MAX_OBJECTS;
    const lease = isOpen
      ? known
      : { id: grant(ttlSeconds + moreSeconds), untilMs: nowMs + moreSeconds * 1_000, objects: 0 };
    this.#leases.set(ttlSeconds, lease);
    lease.objects++;
    try {
      return await lease.id;
    } catch (error) {
      if (this.#leases.get(ttlSeconds) === lease) this.#leases.delete(ttlSeconds);
      throw error;
    }
  }

  /** Makes the next objects get new leases. */
  clear(): void {
    this.#leases.clear();
  }
}
