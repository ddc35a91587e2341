/**
 * Writes the remaining time of long leases to the log, so that the next leader continues from there
 * (etcd's feature gate LeaseCheckpoint). A checkpoint must never end a lease early:
 *
 * P1 a lease is marked before its checkpoint is proposed. A renewal of a marked lease is answered
 *    only after an entry has removed the checkpoint. One entry is under way at a time.
 * P2 a checkpoint counts only for the direct successor of the leader that wrote it. A leader in
 *    between may have renewed the lease without P1, because its gate is off or its release is
 *    older. So each new leader writes the checkpoints again.
 * P3 a release without checkpoints keeps their records, but ignores their removal. So a member
 *    that loads a database of such a release drops the checkpoints of all terms up to then.
 */
import { type Clock, errorText, type Logger, type Timer } from "@sagong/base";
import type { LeaseCheckpoint } from "../gen/store.ts";
import type { Lessor } from "../lease/lessor.ts";

interface LeaseCheckpointsOptions {
  readonly lessor: Lessor;
  readonly clock: Clock;
  readonly logger: Logger;
  /** Leases with a longer TTL get checkpoints at this interval, and more often in a young term. */
  readonly intervalMs: number;
  /** Rejects if the entry was not applied in `term`. */
  readonly propose: (checkpoints: readonly LeaseCheckpoint[], term: number) => Promise<void>;
}

/** Maximum number of leases per log entry, as in etcd. */
const ENTRY_LEASES_MAX = 1_000;
/** The pause between checkpoints, as a share of the interval or of the term's age. */
const YOUNG_TERM_SHARE = 0.1;

/** The checkpoints of one term, in which this member leads. */
export class LeaseCheckpoints {
  readonly #options: LeaseCheckpointsOptions;
  readonly #term: number;
  readonly #startedMs: number;
  readonly #marked = new Set<bigint>();
  /** Settles after the last entry that was queued. Never rejects. */
  #last: Promise<void> = Promise.resolve();
  /** The removals that wait for their turn. */
  #removal: { readonly ids: Set<bigint>; readonly done: Promise<void> } | undefined;
  #timer: Timer | undefined;
  #isClosed = false;

  constructor(options: LeaseCheckpointsOptions, term: number) {
    this.#options = options;
    this.#term = term;
    this.#startedMs = options.clock.monotonicMs();
    void this.#writeAll();
  }

  /** Call it after a renewal. The answer must wait for the result, if there is one (P1). */
  remove(id: bigint): Promise<void> | undefined {
    if (!this.#marked.has(id)) return undefined;
    if (this.#removal === undefined || this.#removal.ids.size >= ENTRY_LEASES_MAX) {
      const ids = new Set<bigint>();
      this.#removal = { ids, done: this.#enqueue(() => this.#removeNow(ids)) };
    }
    this.#removal.ids.add(id);
    return this.#removal.done;
  }

  close(): void {
    this.#isClosed = true;
    this.#timer?.cancel();
  }

  /** Never rejects. */
  async #writeAll(): Promise<void> {
    const { lessor, clock, logger, intervalMs } = this.#options;
    for (const id of this.#marked) if (!lessor.get(id)) this.#marked.delete(id);
    const ids = lessor.all().flatMap((one) => (one.ttlSeconds * 1000 > intervalMs ? [one.id] : []));
    try {
      for (let at = 0; at < ids.length && !this.#isClosed; at += ENTRY_LEASES_MAX) {
        await this.#enqueue(() => this.#writeNow(ids.slice(at, at + ENTRY_LEASES_MAX)));
      }
    } catch (error) {
      logger.info("failed to write lease checkpoints", { error: errorText(error) });
    }
    // With a fixed interval, leases would never expire while each term is shorter than it.
    const ageMs = clock.monotonicMs() - this.#startedMs;
    const delayMs = Math.min(intervalMs, Math.max(intervalMs, ageMs) * YOUNG_TERM_SHARE);
    if (!this.#isClosed) this.#timer = clock.schedule(delayMs, () => void this.#writeAll());
  }

  async #writeNow(ids: readonly bigint[]): Promise<void> {
    const { lessor, clock, propose } = this.#options;
    const nowMs = clock.monotonicMs();
    const checkpoints = ids.flatMap((id) => {
      const lease = lessor.get(id);
      if (!lease) return [];
      const remainingTtl = Math.ceil((lease.expiresMs - nowMs) / 1000);
      return remainingTtl > 0 && remainingTtl < lease.ttlSeconds ? [{ id, remainingTtl }] : [];
    });
    for (const { id } of checkpoints) this.#marked.add(id);
    if (checkpoints.length > 0) await propose(checkpoints, this.#term);
  }

  async #removeNow(ids: ReadonlySet<bigint>): Promise<void> {
    if (this.#removal?.ids === ids) this.#removal = undefined;
    const removals = [...ids].map((id) => ({ id, remainingTtl: 0 }));
    await this.#options.propose(removals, this.#term);
    for (const id of ids) this.#marked.delete(id);
  }

  #enqueue(write: () => Promise<void>): Promise<void> {
    const done = this.#last.then(write);
    this.#last = done.catch(() => {}); // The caller gets the error.
    return done;
  }
}
