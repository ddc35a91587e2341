/**
 * Heartbeats, and the reads that they confirm (thesis §6.4). A read index is confirmed once a
 * majority has answered a heartbeat that was sent after the read arrived. All waiting reads share
 * one round.
 */
import { ReadIndexRefusedError } from "./errors.js";
import type { LogIndex, NodeId } from "./types.js";
import { type PendingRead, ReadIndexQueue } from "./read-index.js";
import type { Leader, Replication } from "./replication.js";

/** The answer to a read of this node: the index to wait for, or undefined if there is none. */
export interface ReadAnswer {
  readonly context: number;
  readonly index: LogIndex | undefined;
}

export class LeaderReads {
  readonly #leader: Leader;
  readonly #replication: Replication;
  readonly #queue = new ReadIndexQueue();
  #answers: ReadAnswer[] = [];

  constructor(leader: Leader, replication: Replication) {
    this.#leader = leader;
    this.#replication = replication;
  }

  get hasAnswers(): boolean {
    return this.#answers.length > 0;
  }

  /** Returns the answers to this member's reads since the last call. */
  takeAnswers(): ReadAnswer[] {
    const answers = this.#answers;
    if (answers.length > 0) this.#answers = [];
    return answers;
  }

  /** Adds an answer that came from a remote leader, or a refusal. */
  answer(answer: ReadAnswer): void {
    this.#answers.push(answer);
  }

  /** Throws `ReadIndexRefusedError` if the queue is full and the read is this member's own. */
  add(read: PendingRead): void {
    if (this.#queue.add(read)) return;
    if (read.from === undefined)
      throw new ReadIndexRefusedError("too many reads are waiting for a read index");
  }

  /**
   * Starts a round for the waiting reads. A leader may do so only after an entry of its own term is
   * committed (§8).
   */
  flush(): void {
    const { log, term, id, configuration } = this.#leader;
    if (!this.#queue.hasWaiting || log.termAt(log.committed) !== term) return;
    const round = this.#queue.begin(id, log.committed);
    if (configuration.isAlone(id)) this.onHeartbeatAck(id, round);
    else this.broadcastHeartbeat();
  }

  broadcastHeartbeat(resigns = false): void {
    const { id: from, term, log } = this.#leader;
    const round = this.#queue.openRound;
    for (const [to, { match }] of this.#replication.progress) {
      const commit = Math.min(match, log.committed);
      this.#leader.send({ from, to, term, kind: "heartbeat", commit, round, resigns });
    }
  }

  /** Handles the answer of `from` to a heartbeat of `round`. */
  onHeartbeatAck(from: NodeId, round: number): void {
    const { id, term, configuration } = this.#leader;
    const hasQuorum = (acks: ReadonlySet<NodeId>): boolean =>
      configuration.hasMajority((voter) => acks.has(voter));
    for (const read of this.#queue.acknowledge(from, round, hasQuorum)) {
      const { context, index } = read;
      if (read.from === undefined) this.#answers.push({ context, index });
      else {
        const { from: to } = read;
        this.#leader.send({ kind: "read-index-response", from: id, to, term, context, index });
      }
    }
  }

  /** Counts the answers again after a membership change: they may be a majority of the new configuration. */
  recountAcks(): void {
    const { id } = this.#leader;
    this.onHeartbeatAck(id, this.#queue.openRound);
  }

  /**
   * Refuses all waiting reads, because they can no longer be confirmed after leadership has ended.
   */
  end(): void {
    for (const { from, context } of this.#queue.reset()) {
      if (from === undefined) this.#answers.push({ context, index: undefined });
    }
  }
}
