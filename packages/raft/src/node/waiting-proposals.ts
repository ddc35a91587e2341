/**
 * Queues proposals that wait for the disk, a leader or followers. Holds both this member's own
 * proposals and forwarded ones. The queue's size is limited. Without a leader, the proposals are
 * dropped after a while. Bound proposals never outlast their term, so that their owner can learn
 * their fate and repeat them. Nobody repeats a proposal from or for a member of version 0.3.0. Such
 * a proposal is unbound, and waits for the next leader.
 */
import { type Clock, errorText, type Logger } from "@sagong/base";
import { ProposalRefusedError } from "../core/errors.ts";
import type { Propose } from "../core/message.ts";
import { ProposalQueue } from "../core/proposal-batch.ts";

/** Maximum size of all waiting proposals. More are refused. */
const WAITING_BYTES_MAX = 67_108_864;
/**
 * Maximum time that proposals wait for a leader, the same as for etcd's clients. A write that the
 * client has abandoned must not be executed an hour later.
 */
const LEADERLESS_MS = 5_000;

export interface WaitingProposalsDependencies {
  readonly clock: Pick<Clock, "monotonicMs">;
  readonly logger: Logger;
}

export class WaitingProposals {
  readonly #dependencies: WaitingProposalsDependencies;
  readonly #bound = new ProposalQueue();
  readonly #unbound = new ProposalQueue();
  #term = 0;
  /** Set while proposals wait because there is no leader. */
  #leaderlessSinceMs: number | undefined;

  constructor(dependencies: WaitingProposalsDependencies) {
    this.#dependencies = dependencies;
  }

  get bytes(): number {
    return this.#bound.bytes + this.#unbound.bytes;
  }

  /** Drops the bound proposals of earlier terms. */
  enterTerm(term: number): void {
    if (term === this.#term) return;
    this.#term = term;
    this.dropBound();
    if (this.bytes === 0) this.onLeader();
  }

  /** Throws `ProposalRefusedError` if too many bytes are waiting. */
  add(data: Uint8Array, isUnbound = false): void {
    if (this.bytes + data.length > WAITING_BYTES_MAX) {
      throw new ProposalRefusedError(
        "too-much-uncommitted",
        "too many bytes of proposals are waiting",
      );
    }
    (isUnbound ? this.#unbound : this.#bound).add(data);
  }

  /** Adds forwarded proposals to the next batch, together with this member's own. */
  addForwarded({ from, data, isUnbound }: Propose): void {
    const { logger } = this.#dependencies;
    for (const batch of data) {
      // Dropping the batch is safe, because the proposer waits with a timeout.
      if (this.bytes + batch.length > WAITING_BYTES_MAX) {
        logger.debug("forwarded proposals dropped", { from: from.toString(16) });
        continue;
      }
      try {
        (isUnbound ? this.#unbound : this.#bound).addBatch(batch);
      } catch (error) {
        if (!(error instanceof RangeError)) throw error;
        // If such data reached the log, it would stop every member.
        logger.warn("a peer forwarded data that is not a batch of proposals", {
          from: from.toString(16),
          error: errorText(error),
        });
      }
    }
  }

  /** Removes and returns the unbound batches or, if there are none, the bound ones. */
  take(): Pick<Propose, "data" | "isUnbound"> {
    if (this.#unbound.bytes === 0) return { data: this.#bound.take() };
    return { data: this.#unbound.take(), isUnbound: true };
  }

  /** Called in each pass without a leader. Drops the proposals after `LEADERLESS_MS`. */
  onNoLeader(): void {
    const nowMs = this.#dependencies.clock.monotonicMs();
    this.#leaderlessSinceMs ??= nowMs;
    if (nowMs - this.#leaderlessSinceMs < LEADERLESS_MS) return;
    this.#leaderlessSinceMs = undefined;
    this.clear();
  }

  /** Called in each pass with a leader. */
  onLeader(): void {
    this.#leaderlessSinceMs = undefined;
  }

  dropBound(): void {
    this.#bound.clear();
  }

  clear(): void {
    this.#bound.clear();
    this.#unbound.clear();
  }
}
