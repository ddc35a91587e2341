/**
 * A leader's work. The leader accepts proposals and membership changes, decides what is committed,
 * and sends heartbeats, until it transfers leadership or steps down. replication.ts sends the
 * entries, and leader-reads.ts confirms reads.
 *
 * Call the methods only while this member leads, between `begin` and `end`.
 */
import { applyChange, encodeChange, type MemberChange } from "./configuration-change.ts";
import type { EarlyCommits } from "./early-commits.ts";
import type { ElectionTimer } from "./election-timer.ts";
import { ProposalRefusedError } from "./errors.ts";
import { LeaderReads } from "./leader-reads.ts";
import type { AppendResponse, HeartbeatResponse } from "./message.ts";
import { type Leader, Replication } from "./replication.ts";
import { ResignationMonitor, type ResignReason } from "./resignation.ts";
import type { Entry, EntryKind, LogIndex, NodeId } from "./types.ts";

/** The member that leads. */
export interface LeadingMember extends Leader {
  readonly isLeader: boolean;
  readonly earlyCommits: EarlyCommits;
  /** Ends the leadership. `successor` is the member that this one has asked to take over. */
  stepDown(successor?: NodeId): void;
}

/** Limits of the pause between a quiet leader's heartbeats: in ticks, and per election timeout. */
const QUIET_TICKS_MAX = 3;
const HEARTBEATS_MIN = 3;

const REFUSALS = {
  "no-leader": "there is no leader to propose to",
  "transferring-leadership": "leadership is being handed over",
  "too-much-uncommitted": "too many bytes of proposals are waiting to be committed",
} as const;
export type Refusal = keyof typeof REFUSALS;

export function toRefusalError(refusal: Refusal): ProposalRefusedError {
  return new ProposalRefusedError(refusal, REFUSALS[refusal]);
}

export class Leadership {
  readonly replication: Replication;
  readonly reads: LeaderReads;
  /** The reason for this member's last resignation. Kept until the owner takes it for logging. */
  resignedFor: ResignReason | undefined;
  readonly #resignation: ResignationMonitor;
  readonly #member: LeadingMember;
  readonly #electionTimer: ElectionTimer;
  #heartbeatElapsed = 0;
  #transferTarget: NodeId | undefined;
  /** Set if this leader was removed from the group. It steps down when this index is committed. */
  #leavesAt: LogIndex | undefined;

  constructor(member: LeadingMember, electionTimer: ElectionTimer) {
    this.#member = member;
    this.#electionTimer = electionTimer;
    this.replication = new Replication(member);
    this.reads = new LeaderReads(member, this.replication, member.earlyCommits);
    this.#resignation = new ResignationMonitor(member, this.replication.progress);
  }

  begin(): void {
    const { configuration, id, log } = this.#member;
    this.#electionTimer.resetElapsed();
    this.#heartbeatElapsed = 0;
    this.#member.earlyCommits.announced = 0;
    this.replication.begin();
    this.#resignation.begin();
    // Append an entry of our own term, so that earlier entries can be committed (§5.4.2, §8).
    this.#append([new Uint8Array(0)]);
    if (!configuration.isVoter(id)) this.#leavesAt = log.lastIndex;
    this.replication.broadcast();
  }

  end(): void {
    this.replication.end();
    this.reads.end();
    this.#member.earlyCommits.end();
    this.#transferTarget = undefined;
    this.#leavesAt = undefined;
  }

  /**
   * Advances the heartbeat timer and the deadline by which a majority must answer (§5.2, thesis
   * §6.2).
   */
  tick(isSlept: boolean): void {
    const { config } = this.#member;
    this.replication.tick();
    this.#heartbeatElapsed++;
    if (this.#electionTimer.elapsed >= config.electionTicks) {
      this.#electionTimer.resetElapsed();
      this.#transferTarget = undefined; // The leadership transfer has timed out.
    }
    const reason = this.#resignation.tick();
    if (reason !== undefined) return this.#resign(reason);
    if (this.#resignation.needsProbe && this.refusalOf(0) === undefined) {
      this.propose([new Uint8Array(0)]);
    }
    if (!isSlept && this.#heartbeatElapsed >= config.heartbeatTicks) {
      this.#heartbeatElapsed = 0;
      this.reads.broadcastHeartbeat();
    }
  }

  /** A leader with nothing to do needs fewer heartbeats, as long as every follower answers them. */
  get quietTicks(): number {
    const { config, log } = this.#member;
    const ticks = Math.min(QUIET_TICKS_MAX, Math.floor(config.electionTicks / HEARTBEATS_MIN));
    if (log.committed < log.lastIndex || this.#transferTarget !== undefined) return 1;
    for (const { state, match, silentTicks } of this.replication.progress.values()) {
      if (state !== "replicate" || match < log.lastIndex || silentTicks > ticks) return 1;
    }
    return Math.max(1, ticks);
  }

  // ── Proposals and membership ─────────────────────────────────────────────────────────────────

  /** The reason why `bytes` of proposals cannot be accepted now. A later attempt may succeed. */
  refusalOf(bytes: number): Refusal | undefined {
    const { log, config } = this.#member;
    const isLeaving = this.#transferTarget !== undefined || this.#leavesAt !== undefined;
    if (isLeaving) return "transferring-leadership";
    const waiting = log.bytesIn(log.committed, log.lastIndex);
    // A large batch is accepted if nothing else is uncommitted. Otherwise it would be refused
    // forever.
    const isTooMuch = waiting > 0 && waiting + bytes > config.maxUncommittedBytes;
    return isTooMuch ? "too-much-uncommitted" : undefined;
  }

  /** Appends one entry per item of `data`. */
  propose(data: readonly Uint8Array[]): void {
    this.#append(data);
    this.#member.earlyCommits.onProposed();
    this.replication.broadcast();
  }

  /**
   * Proposes a membership change. Only one change may be in progress (thesis §4.1). The leader must
   * first commit an entry from its own term. Otherwise two leaders might each make a change without
   * knowing the other's (Ongaro's 2015 correction of the thesis).
   */
  proposeChange(change: MemberChange, context: Uint8Array): void {
    const { log, term, configuration } = this.#member;
    const refusal = this.refusalOf(context.length);
    if (refusal !== undefined) throw toRefusalError(refusal);
    const isSettled = log.termAt(log.committed) === term;
    if (!isSettled || log.hasChangeIn(log.applied, log.lastIndex)) {
      throw new ProposalRefusedError(
        "change-under-way",
        "another change of the group is under way",
      );
    }
    this.#append([encodeChange(applyChange(configuration, change), context)], "conf-change");
    this.replication.broadcast();
  }

  /** Called when the member's configuration has changed. */
  applyConfChange(): void {
    const { configuration, id } = this.#member;
    this.replication.applyConfChange();
    if (!configuration.isVoter(id)) this.#prepareToLeave();
    // With fewer voters, the existing answers may already be a majority.
    this.maybeCommit();
    this.reads.recountAcks();
  }

  /**
   * Makes a removed leader step down once a majority of the other members have one more entry. That
   * entry tells them that the removal is committed, so they can hold an election without this
   * leader (thesis §4.2.2).
   */
  #prepareToLeave(): void {
    this.#append([new Uint8Array(0)]);
    this.#leavesAt = this.#member.log.lastIndex;
    this.replication.broadcast();
  }

  #append(data: readonly Uint8Array[], kind: EntryKind = "normal"): void {
    const { log, term } = this.#member;
    const { lastIndex } = log;
    log.append(data.map((one, i): Entry => ({ index: lastIndex + 1 + i, term, kind, data: one })));
  }

  // ── Answers of followers ─────────────────────────────────────────────────────────────────────

  onAppendResponse(message: AppendResponse): void {
    const progress = this.replication.handleAppendResponse(message);
    if (!progress) return;
    this.maybeCommit();
    if (!this.#member.isLeader) return; // A removed leader has stepped down.
    this.replication.maybeSendAppends(message.from, progress);
    if (this.#transferTarget === message.from && progress.match === this.#member.log.lastIndex) {
      this.#sendTimeoutNow(message.from);
    }
  }

  onHeartbeatResponse(message: HeartbeatResponse): void {
    const { from, round } = message;
    if (!this.replication.progress.has(from)) return;
    this.replication.handleHeartbeatResponse(message);
    if (round > 0) this.reads.onHeartbeatAck(from, round);
  }

  /** Commits the entries that a majority has stored. */
  maybeCommit(): void {
    const index = this.replication.committableIndex();
    if (index === undefined) return;
    this.#member.log.commitTo(index);
    if (this.#leavesAt !== undefined && index >= this.#leavesAt) return this.#handOverAndStepDown();
    this.reads.flush();
  }

  // ── The end of the leadership ────────────────────────────────────────────────────────────────

  /** Hands leadership to `target` (thesis §3.10). The owner sees success as a change of leader. */
  transfer(target: NodeId): void {
    const progress = this.replication.progress.get(target);
    if (!progress) return;
    this.replication.markActive(target); // The target is about to get clients.
    this.#transferTarget = target;
    this.#electionTimer.resetElapsed();
    if (progress.match === this.#member.log.lastIndex) this.#sendTimeoutNow(target);
    else this.replication.probe(target);
  }

  /** Steps down and tells the followers, which may still hear this member. */
  #resign(reason: ResignReason): void {
    this.resignedFor = reason;
    this.reads.broadcastHeartbeat(true);
    this.#member.stepDown();
  }

  #handOverAndStepDown(): void {
    const successor = this.replication.mostAdvancedVoter();
    if (successor !== undefined) this.#sendTimeoutNow(successor);
    this.replication.announceCommit();
    this.#member.stepDown(successor);
  }

  #sendTimeoutNow(to: NodeId): void {
    const { id: from, term } = this.#member;
    this.#member.send({ from, to, term, kind: "timeout-now" });
  }
}
