/**
 * Heartbeats, and the reads that they confirm (thesis §6.4). A read index is confirmed once a
 * majority has answered a heartbeat that was sent after the read arrived. All waiting reads share
 * one round.
 *
 * A follower's request needs no round if that follower and the leader are a majority. The request
 * was sent after the read began and has the leader's term, so it proves as much as such an answer.
 *
 * A read index includes announced entries (E4 in early-commits.ts). It reaches the reader only once
 * it is committed, because a later leader may never commit that many entries. A follower with a
 * token waits for that itself. The leader waits for other followers, which take the index as committed.
 *
 * A busy leader omits the idle followers that the last round did not need. The regular heartbeat
 * repeats the open round to all, so a silent follower delays reads by one interval at most.
 */
import type { EarlyCommits } from "./early-commits.ts";
import { ReadIndexRefusedError } from "./errors.ts";
import type { ReadIndexResponse } from "./message.ts";
import type { LogIndex, NodeId } from "./types.ts";
import { type ConfirmedRead, type PendingRead, ReadIndexQueue } from "./read-index.ts";
import type { Leader, Replication } from "./replication.ts";

/** The answer to a read of this node: the index to wait for, or undefined if there is none. */
export interface ReadAnswer {
  readonly context: number;
  readonly index: LogIndex | undefined;
}

/** Maximum number of reads that wait for a commit. Further ones are dropped, and their members ask again. */
const HELD_MAX = 100_000;

export class LeaderReads {
  readonly #leader: Leader;
  readonly #replication: Replication;
  readonly #earlyCommits: EarlyCommits;
  readonly #queue = new ReadIndexQueue();
  /** Confirmed reads whose index is not committed yet. */
  readonly #held: ConfirmedRead[] = [];
  #answers: ReadAnswer[] = [];
  /** The members that confirmed the last round. */
  #majority: ReadonlySet<NodeId> | undefined;
  #roundsSinceBroadcast = 0;

  constructor(leader: Leader, replication: Replication, earlyCommits: EarlyCommits) {
    this.#leader = leader;
    this.#replication = replication;
    this.#earlyCommits = earlyCommits;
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

  /** Handles the leader's answer to a read of this member. */
  onResponse({ context, index, announcement }: ReadIndexResponse): void {
    if (!announcement) return void this.#answers.push({ context, index });
    this.#earlyCommits.onAnnouncement(announcement);
    this.#confirm({ from: undefined, context, index: announcement.index });
  }

  /** Throws `ReadIndexRefusedError` if the queue is full and the read is this member's own. */
  add(read: PendingRead): void {
    const { id, configuration } = this.#leader;
    const { from } = read;
    if (from !== undefined && this.#isSettled && configuration.isMajorityOfTwo(id, from)) {
      return this.#answerRequest(from, read);
    }
    if (!this.#queue.add(read) && from === undefined)
      throw new ReadIndexRefusedError("too many reads are waiting for a read index");
  }

  #answerRequest(to: NodeId, { context, token }: PendingRead): void {
    const { id: from, term, log } = this.#leader;
    const index = this.#readIndex;
    if (token === undefined || index === log.committed) {
      return this.#confirm({ from: to, context, index });
    }
    const answer = { kind: "read-index-response", from, to, term, context } as const;
    this.#leader.send({ ...answer, index: log.committed, announcement: { index, token } });
  }

  get #readIndex(): LogIndex {
    return Math.max(this.#leader.log.committed, this.#earlyCommits.announced);
  }

  /** Whether an entry of this term is committed. The commit index may be too low before that (§8). */
  get #isSettled(): boolean {
    const { log, term } = this.#leader;
    return log.termAt(log.committed) === term;
  }

  /** Answers the held reads that a commit has reached, and starts a round for the waiting reads. */
  flush(): void {
    const { log, id, configuration, config } = this.#leader;
    if (this.#held.some(({ index }) => index <= log.committed)) {
      for (const read of this.#held.splice(0)) this.#confirm(read);
    }
    if (!this.#queue.hasWaiting || !this.#isSettled) return;
    const round = this.#queue.begin(id, this.#readIndex);
    const isBusy = this.#roundsSinceBroadcast++ >= config.idleFollowers.appendsATick;
    if (configuration.isAlone(id)) this.onHeartbeatAck(id, round);
    else this.#sendHeartbeats(false, isBusy ? this.#majority : undefined);
  }

  broadcastHeartbeat(resigns = false): void {
    this.#roundsSinceBroadcast = 0;
    this.#sendHeartbeats(resigns, undefined);
  }

  #sendHeartbeats(resigns: boolean, needed: ReadonlySet<NodeId> | undefined): void {
    const { id: from, term, log } = this.#leader;
    const round = this.#queue.openRound;
    for (const [to, { match, isIdle }] of this.#replication.progress) {
      if (isIdle && needed?.has(to) === false) continue;
      const commit = Math.min(match, log.committed);
      this.#leader.send({ from, to, term, kind: "heartbeat", commit, round, resigns });
    }
  }

  /** Handles the answer of `from` to a heartbeat of `round`. */
  onHeartbeatAck(from: NodeId, round: number): void {
    const { configuration } = this.#leader;
    const hasQuorum = (acks: ReadonlySet<NodeId>): boolean => {
      const isMajority = configuration.hasMajority((voter) => acks.has(voter));
      if (isMajority) this.#majority = acks;
      return isMajority;
    };
    for (const read of this.#queue.acknowledge(from, round, hasQuorum)) this.#confirm(read);
  }

  #confirm(read: ConfirmedRead): void {
    const { id: from, term, log } = this.#leader;
    const { from: to, context, index } = read;
    if (index > log.committed) {
      if (this.#held.length < HELD_MAX) this.#held.push(read);
    } else if (to === undefined) this.#answers.push({ context, index });
    else this.#leader.send({ kind: "read-index-response", from, to, term, context, index });
  }

  /** Counts the answers again after a membership change: they may be a majority of the new configuration. */
  recountAcks(): void {
    const { id } = this.#leader;
    this.#majority = undefined;
    this.onHeartbeatAck(id, this.#queue.openRound);
  }

  /** Refuses all waiting reads, because they can no longer be answered after a change of leader. */
  end(): void {
    for (const { from, context } of [...this.#held.splice(0), ...this.#queue.reset()]) {
      if (from === undefined) this.#answers.push({ context, index: undefined });
    }
  }
}
