/**
 * The consensus algorithm of one member: terms, roles, elections, message handling. Sources: Ongaro
 * and Ousterhout, "In Search of an Understandable Consensus Algorithm" (Raft §n), and Ongaro's
 * thesis (thesis §n). A leader's work is in leadership.ts, a follower's in append-entries.ts. Deterministic: no clock, no I/O. Effects collect
 * in `outbox`, `reads` and the log until the owner takes them (raw-node.ts).
 *
 *   follower ─timeout▶ pre-candidate ─would win▶ candidate ─majority▶ leader
 *       ▲──────────────── a higher term, or a leader of this term ────────┘
 *
 * R1 at most one vote per term, and it is on disk before it is sent (the owner's duty).
 * R2 a leader never changes or drops entries of its own log.
 * R3 only entries of the leader's own term are committed by counting (§5.4.2).
 *
 * As in etcd, check-quorum is always on (thesis §6.2), and pre-vote is on by default (§9.6).
 */
import { AssertionError, totalByteLength, unreachable } from "@sagong/base";
import { commitFromHeartbeat, handleAppendEntries, successResponse } from "./append-entries.ts";
import type { RaftConfig } from "./raft-config.ts";
import { Configuration } from "./configuration.ts";
import { type MemberChange, readChange } from "./configuration-change.ts";
import {
  type DiskWriteDurations,
  isLogSlow,
  isLogStalled,
  isStalled,
  NO_WAITS,
} from "./disk-waits.ts";
import { EarlyCommits } from "./early-commits.ts";
import {
  commitFromCandidate,
  Election,
  isBlockedByLease,
  mayVoteFor,
  retriesBefore,
  requestVotes,
} from "./election.ts";
import { ElectionTimer } from "./election-timer.ts";
import { ProposalRefusedError, ReadIndexRefusedError } from "./errors.ts";
import type { LeaderReads } from "./leader-reads.ts";
import { Leadership, type Refusal, toRefusalError } from "./leadership.ts";
import type { RaftLog } from "./log.ts";
import type { Heartbeat, Message, Propose, Vote, VoteResponse } from "./message.ts";
import { isLeaderMessage } from "./message.ts";
import { furthestLogPoint, isBehind } from "./rejoin-after-disk-loss.ts";
import type { Replication } from "./replication.ts";
import type { ResignReason } from "./resignation.ts";
import type { Entry, LogIndex, LogPosition, NodeId, SnapshotMetadata, Term } from "./types.ts";

export type Role = "follower" | "pre-candidate" | "candidate" | "leader";

export class Raft {
  readonly config: RaftConfig;
  readonly log: RaftLog;
  /** The current configuration, as of the last entry that was handed out for applying. */
  configuration: Configuration;
  role: Role = "follower";
  term: Term;
  vote: NodeId | undefined;
  leader: NodeId | undefined;
  /** Whether no client reads, writes or watches at this member. The owner sets it. */
  isIdle = false;
  /** The durations of the disk's current writes. The owner sets them. */
  diskWaits: DiskWriteDurations = NO_WAITS;
  /** A positive number, far from those of this member's former processes. The owner sets it. */
  runId: number | undefined;
  /** Messages since the owner last took them. */
  outbox: Message[] = [];
  readonly earlyCommits: EarlyCommits = new EarlyCommits(this);
  readonly reads: LeaderReads;
  readonly replication: Replication;
  readonly #leadership: Leadership;
  /** The votes for this member in its current term. They stay valid during a later pre-vote. */
  readonly #election = new Election();
  readonly #preElection = new Election();
  readonly #electionTimer: ElectionTimer;
  /** Set if this member has lost its disk (rejoin-after-disk-loss.ts). */
  #rejoinPoint: LogPosition | undefined;
  /**
   * The successor that this member chose when it was removed as leader. Proposals are forwarded to
   * the successor, because no leader contacts a removed member.
   */
  #successor: NodeId | undefined;
  /** The last term whose leader has resigned. Its appends may arrive after its last heartbeat. */
  #resignedTerm: Term | undefined;

  constructor(
    config: RaftConfig,
    log: RaftLog,
    hard: { readonly term: Term; readonly vote: NodeId | undefined },
  ) {
    this.config = config;
    this.log = log;
    this.term = hard.term;
    this.vote = hard.vote;
    this.configuration = new Configuration(log.confStateAt(log.applied));
    this.#electionTimer = new ElectionTimer(config, this);
    this.#leadership = new Leadership(this, this.#electionTimer);
    this.replication = this.#leadership.replication;
    this.reads = this.#leadership.reads;
  }

  get id(): NodeId {
    return this.config.nodeId;
  }

  get isLeader(): boolean {
    return this.role === "leader";
  }

  send(message: Message): void {
    this.outbox.push(message);
  }

  /**
   * Sets the rejoin point. If the member has ever rejoined, this must be the first call after each
   * start.
   */
  rejoin(point: LogPosition): void {
    this.#rejoinPoint = point;
    if (point.term <= this.term) return;
    this.term = point.term;
    this.vote = this.id; // This member may have voted before it lost its disk, so it must not vote again (J2).
  }

  /**
   * Answers a member that has lost its disk with this member's log position. A leader also resets
   * its progress record for the asking member.
   */
  handleRejoin(id: NodeId): LogPosition {
    this.replication.restart(id);
    this.earlyCommits.onRejoinAnswer();
    const { term, log } = this;
    const own = { term, lastTerm: log.lastTerm, lastIndex: log.lastIndex };
    return this.#rejoinPoint ? furthestLogPoint([own, this.#rejoinPoint]) : own;
  }

  /** Whether the log has not yet reached the rejoin point (J3 in rejoin-after-disk-loss.ts). */
  get isRejoining(): boolean {
    return this.#rejoinPoint !== undefined && isBehind(this.log, this.#rejoinPoint);
  }

  /** Whether a write to the disk has taken an election timeout. */
  get isStalled(): boolean {
    return isStalled(this.diskWaits, this.config.electionTicks);
  }

  /** Returns the reason if this member has resigned since the last call. */
  takeResignation(): ResignReason | undefined {
    const reason = this.#leadership.resignedFor;
    this.#leadership.resignedFor = undefined;
    return reason;
  }

  /** `isSlept` marks a tick that the owner counts late. Such a tick sends no heartbeat. */
  tick(isSlept = false): void {
    // Votes and vote requests wait for the disk, so time spent waiting for the disk does not count.
    // A member whose disk hangs thus starts no election, and members with slow disks have time to
    // finish an election.
    if (this.role !== "leader" && isLogSlow(this.diskWaits)) return;
    this.#electionTimer.tick();
    if (this.role === "leader") return this.#leadership.tick(isSlept);
    if (this.#electionTimer.isDue) {
      this.#electionTimer.restart();
      this.#campaign(this.config.preVote === false ? "vote" : "pre-vote");
    }
  }

  /** The ticks until the next one that must be on time, unless something happens before. At least 1. */
  get quietTicks(): number {
    if (this.role === "leader") return this.#leadership.quietTicks;
    return this.leader === undefined ? 1 : this.#electionTimer.quietTicks;
  }

  /** Starts an election now, without waiting for the timeout. */
  campaign(): void {
    if (this.role !== "leader") this.#campaign("pre-vote");
  }

  /** The reason why `bytes` of proposals cannot be accepted now. A later attempt may succeed. */
  refusalOf(bytes: number): Refusal | undefined {
    if (this.role === "leader") return this.#leadership.refusalOf(bytes);
    return this.#proposalTarget === undefined ? "no-leader" : undefined;
  }

  /** Appends one entry per item of `data`; a follower sends them to its leader. */
  propose(data: readonly Uint8Array[], isUnbound?: true): void {
    const refusal = this.refusalOf(totalByteLength(data));
    if (refusal !== undefined) throw toRefusalError(refusal);
    if (this.role === "leader") {
      this.#leadership.propose(data);
    } else if (this.#proposalTarget !== undefined) {
      const { id: from, term, earlyCommits } = this;
      const token = earlyCommits.isWanted ? earlyCommits.token : undefined;
      this.send({ kind: "propose", from, to: this.#proposalTarget, term, data, token, isUnbound });
    }
  }

  /** Called when a follower has forwarded proposals, before they become entries. */
  onForwarded(message: Propose): void {
    this.replication.markActive(message.from);
    if (this.role === "leader") this.earlyCommits.onForwarded(message);
  }

  get #proposalTarget(): NodeId | undefined {
    return this.leader ?? this.#successor;
  }

  /** Proposes a membership change. Throws `ProposalRefusedError`. */
  proposeChange(change: MemberChange, context: Uint8Array): void {
    if (this.role !== "leader") {
      throw new ProposalRefusedError("not-leader", "only the leader changes the group");
    }
    this.#leadership.proposeChange(change, context);
  }

  /** Applies a committed membership change when its entry is handed out for applying, as in etcd. */
  applyConfChange(entry: Entry): void {
    this.configuration = new Configuration(readChange(entry).confState);
    if (this.role === "leader") this.#leadership.applyConfChange();
  }

  /** Requests a read index. Throws `ReadIndexRefusedError` if no leader is known. */
  readIndex(context: number): void {
    if (this.role === "leader") return this.reads.add({ from: undefined, context });
    if (this.leader === undefined) throw new ReadIndexRefusedError("there is no leader to ask");
    const { id: from, leader: to, term } = this;
    this.send({ kind: "read-index", from, to, term, context, token: this.earlyCommits.token });
  }

  /** Hands leadership to `target` (thesis §3.10). The owner sees success as a change of leader. */
  transferLeadership(target: NodeId): void {
    if (this.role === "leader" && target !== this.id) this.#leadership.transfer(target);
  }

  /** Called when messages to `to` are lost. A new connection would take `reconnectTicks`. */
  reportUnreachable(to: NodeId, reconnectTicks = 0): void {
    this.replication.reportUnreachable(to);
    if (this.role === "follower" && this.leader === to) {
      this.#electionTimer.suspectLeader(reconnectTicks);
    }
  }

  /** Called when the state machine holds the snapshot that `metadata` describes (§7). */
  onSnapshotRestored(metadata: SnapshotMetadata, from: NodeId): void {
    if (metadata.index > this.log.committed) {
      this.log.restore(metadata);
      this.configuration = new Configuration(metadata.confState);
    }
    this.send(successResponse(this, from, this.log.committed));
  }

  /** Entries up to (index, term) are on disk. A leader then counts itself (thesis §10.2.1). */
  onPersisted(index: LogIndex, term: Term): void {
    this.log.stableTo(index, term);
    if (this.role !== "leader") return this.earlyCommits.maybeCommit();
    this.#leadership.maybeCommit();
    this.earlyCommits.announce();
  }

  step(message: Message): void {
    if (message.term > this.term) {
      const { isInLease } = this.#electionTimer;
      if (isBlockedByLease({ leader: this.leader, isInLease }, message)) return;
      this.#adoptTerm(message);
    } else if (message.term < this.term) {
      return this.#refuseOldTerm(message);
    }
    switch (message.kind) {
      case "pre-vote":
      case "vote":
        return this.#onVote(message);
      case "pre-vote-response":
      case "vote-response":
        return this.#onVoteResponse(message);
      case "append":
        this.#followLeader(message.from);
        // Entries for a stalled log would collect in memory. The leader sends them again.
        if (isLogStalled(this.diskWaits, this.config.electionTicks)) return;
        return this.send(handleAppendEntries(this, message));
      case "commit":
        this.#followLeader(message.from);
        if (this.log.termAt(message.index) === message.logTerm) {
          this.log.commitTo(Math.min(message.commit, message.index));
        }
        if (message.announcement) this.earlyCommits.onAnnouncement(message.announcement);
        return;
      case "heartbeat":
        return this.#onHeartbeat(message);
      case "append-response":
        if (this.role === "leader") this.#leadership.onAppendResponse(message);
        return;
      case "heartbeat-response":
        if (this.role === "leader") this.#leadership.onHeartbeatResponse(message);
        return;
      case "propose":
        this.onForwarded(message);
        // The follower regards this member as its leader, because a leadership transfer to this
        // member was lost.
        if (message.from === this.leader) return this.#campaign("vote", { transfer: true });
        // Dropped otherwise: the owner keeps proposals that this member cannot accept
        // (start-raft-node.ts).
        if (this.role === "leader" && this.refusalOf(totalByteLength(message.data)) === undefined) {
          this.propose(message.data);
        }
        return;
      case "read-index":
        this.replication.markActive(message.from);
        if (this.role === "leader") this.reads.add(message);
        return;
      case "read-index-response":
        // The notice of this commit may wait behind large appends.
        commitFromHeartbeat(this, message.index);
        return this.reads.onResponse(message);
      case "timeout-now":
        if (this.role !== "leader" && !this.isStalled) this.#campaign("vote", { transfer: true });
        return;
      case "snapshot":
        return this.#followLeader(message.from); // The snapshot itself has its own stream.
      default:
        return unreachable(message, "message");
    }
  }

  #onHeartbeat({ from, commit, round, resigns }: Heartbeat): void {
    this.#followLeader(from);
    commitFromHeartbeat(this, commit);
    if (resigns) {
      this.#resignedTerm = this.term;
      this.#becomeFollower(this.term, undefined);
      if (!this.isStalled) this.#electionTimer.suspectLeader();
      return;
    }
    const { id, term, isIdle: idle, isStalled: stalled } = this;
    this.send({ from: id, to: from, term, kind: "heartbeat-response", round, idle, stalled });
  }

  // ── Terms and roles ──────────────────────────────────────────────────────────────────────────

  #adoptTerm(message: Message): void {
    // A pre-vote request does not start a term, and a granted pre-vote names a term that does not
    // exist yet.
    if (message.kind === "pre-vote") return;
    if (message.kind === "pre-vote-response" && message.granted) return;
    const wasAsking = this.role === "pre-candidate" && message.kind === "pre-vote-response";
    this.#becomeFollower(message.term, isLeaderMessage(message) ? message.from : undefined);
    // The timeout has passed already, and this member may have the only log that can win.
    if (wasAsking && !this.isStalled) this.#electionTimer.suspectLeader();
  }

  /** Tells a deposed leader or a lagging candidate our term (§5.1). */
  #refuseOldTerm(message: Message): void {
    if (isLeaderMessage(message)) {
      this.send(successResponse(this, message.from, this.log.committed));
    } else if (message.kind === "vote" || message.kind === "pre-vote") {
      const { id: from, term } = this;
      const kind = message.kind === "vote" ? "vote-response" : "pre-vote-response";
      this.send({ kind, from, to: message.from, term, granted: false });
    }
  }

  #followLeader(leader: NodeId): void {
    if (this.role === "leader") {
      throw new AssertionError(`two leaders in term ${this.term}: ${this.id} and ${leader}`);
    }
    if (this.term === this.#resignedTerm) return;
    if (this.role !== "follower" || this.leader !== leader) this.#becomeFollower(this.term, leader);
    this.#electionTimer.resetElapsed();
  }

  #becomeFollower(term: Term, leader: NodeId | undefined): void {
    if (term !== this.term) this.vote = undefined;
    this.term = term;
    this.role = "follower";
    this.leader = leader;
    if (leader !== undefined) this.#successor = undefined;
    this.#leadership.end();
    this.#election.end();
    this.#electionTimer.restart();
  }

  /** Ends the leadership. `successor` is the member that this one has asked to take over. */
  stepDown(successor?: NodeId): void {
    this.#becomeFollower(this.term, undefined);
    if (successor !== undefined) this.#successor = successor;
  }

  #becomeLeader(): void {
    this.role = "leader";
    this.leader = this.id;
    this.#election.end();
    this.#leadership.begin();
  }

  // ── Elections (§5.2, §5.4.1, thesis §9.6) ────────────────────────────────────────────────────

  #campaign(
    kind: "pre-vote" | "vote",
    { transfer }: { transfer: boolean } = { transfer: false },
  ): void {
    if (this.isRejoining || !this.#mayLead) {
      this.#becomeFollower(this.term, undefined);
      // This member cannot win, but it needs the answers: it may have been removed without being
      // told.
      if (this.isRejoining || this.#isLearner)
        requestVotes(this, { kind: "pre-vote", term: this.term + 1 });
      return;
    }
    this.leader = undefined;
    this.#leadership.end();
    this.role = kind === "pre-vote" ? "pre-candidate" : "candidate";
    const term = this.term + 1;
    if (kind === "vote") {
      this.term = term;
      this.vote = this.id;
      this.#electionTimer.restart();
    }
    const election = kind === "vote" ? this.#election : this.#preElection;
    election.begin(this.id);
    if (!this.#applyElectionResult(election)) requestVotes(this, { kind, term, transfer });
  }

  /**
   * Whether this member may lead. The member must first apply every membership change that it knows
   * to be committed, because majorities that are two changes apart might share no member. Learners
   * never lead. A removed member may have to lead, because it may be the only one with this log
   * (thesis §4.2.2).
   */
  get #mayLead(): boolean {
    const { log } = this;
    return !this.#isLearner && !log.hasChangeIn(log.applied, log.committed);
  }

  get #isLearner(): boolean {
    return this.configuration.learners.includes(this.id);
  }

  #onVote(message: Vote): void {
    if (this.role !== "leader") commitFromCandidate(this.log, message);
    const granted = !this.isRejoining && mayVoteFor(this, message);
    if (granted && message.kind === "vote") {
      this.vote = message.from;
      this.#electionTimer.resetElapsed();
    }
    // After a split vote one of the rivals asks again soon, instead of after a whole timeout.
    const isRival = this.role === "candidate" && message.kind === "vote";
    if (isRival && retriesBefore(this, message)) this.#electionTimer.suspectLeader();
    this.send({
      from: this.id,
      to: message.from,
      // A granted vote carries the candidate's term. A refusal carries our own term.
      term: granted ? message.term : this.term,
      kind: message.kind === "pre-vote" ? "pre-vote-response" : "vote-response",
      granted,
      runId: message.runId,
    });
  }

  #onVoteResponse(message: VoteResponse): void {
    // A former process may have asked in the same term, and then lost its disk (J4).
    if (message.runId !== undefined && message.runId !== this.runId) return;
    // A vote from a slow disk may arrive after the candidate's timeout. It still counts.
    const isPreVote = message.kind === "pre-vote-response";
    if (isPreVote ? this.role !== "pre-candidate" : !this.#election.isOpen) return;
    if (isPreVote && message.granted && message.term !== this.term + 1) return;
    const election = isPreVote ? this.#preElection : this.#election;
    election.count(message.from, message.granted);
    this.#applyElectionResult(election);
  }

  /** Changes the role according to the election's result. Returns false while the election is undecided. */
  #applyElectionResult(election: Election): boolean {
    switch (election.result(this.configuration)) {
      case "won":
        if (election === this.#preElection) this.#campaign("vote");
        else this.#becomeLeader();
        return true;
      case "lost":
        this.#becomeFollower(this.term, undefined);
        return true;
      case "pending":
        return false;
    }
  }
}
