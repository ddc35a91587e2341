/**
 * Reads that wait until the leader has proved that it still leads (thesis §6.4). All reads of one
 * round share one heartbeat exchange. A round number is never used twice in a term, so that an
 * answer from before a pause cannot confirm a read that arrived after it (etcd issue 20418).
 */
import type { LogIndex, NodeId } from "./types.ts";

/** A read from this node (`from` undefined), or one that a follower forwarded. */
export interface PendingRead {
  readonly from: NodeId | undefined;
  readonly context: number;
  readonly token?: number | undefined;
}

interface Round {
  readonly number: number;
  /** The read index when the round began. The reads of the round must see it. */
  readonly index: LogIndex;
  readonly reads: readonly PendingRead[];
  readonly acks: Set<NodeId>;
}

export interface ConfirmedRead extends PendingRead {
  readonly index: LogIndex;
}

/**
 * Maximum number of waiting reads. Without this limit, a leader that is cut off from its majority
 * would collect reads forever.
 */
const MAX_WAITING = 100_000;

export class ReadIndexQueue {
  #waiting: PendingRead[] = [];
  #rounds: Round[] = [];
  #lastRound = 0;

  /** Adds a read. Returns false if too many reads wait already. */
  add(read: PendingRead): boolean {
    if (this.#waiting.length >= MAX_WAITING) return false;
    this.#waiting.push(read);
    return true;
  }

  get hasWaiting(): boolean {
    return this.#waiting.length > 0;
  }

  /** The newest round that still needs answers, or 0. Heartbeats carry this number. */
  get openRound(): number {
    return this.#rounds.at(-1)?.number ?? 0;
  }

  /** Turns the waiting reads into a round. The caller must then send its heartbeats. */
  begin(self: NodeId, index: LogIndex): number {
    const number = ++this.#lastRound;
    this.#rounds.push({ number, index, reads: this.#waiting, acks: new Set([self]) });
    this.#waiting = [];
    return number;
  }

  /** Counts an answer, which confirms its round and all earlier ones. Returns the confirmed reads. */
  acknowledge(
    from: NodeId,
    round: number,
    hasQuorum: (acks: ReadonlySet<NodeId>) => boolean,
  ): ConfirmedRead[] {
    let confirmed = -1;
    for (const [i, pending] of this.#rounds.entries()) {
      if (pending.number > round) break;
      pending.acks.add(from);
      if (hasQuorum(pending.acks)) confirmed = i;
    }
    const done = this.#rounds.splice(0, confirmed + 1);
    return done.flatMap(({ reads, index }) => reads.map((read) => ({ ...read, index })));
  }

  /** Removes and returns all reads: leadership ended, so they can no longer be confirmed. */
  reset(): PendingRead[] {
    const dropped = [...this.#rounds.flatMap(({ reads }) => reads), ...this.#waiting];
    this.#rounds = [];
    this.#waiting = [];
    return dropped;
  }
}
