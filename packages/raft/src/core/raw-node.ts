/** The interface of the core: all input comes through these calls, and all effects leave as `Ready`. */
import { assert } from "@sagong/base";
import { type RaftConfig, validateConfig } from "./raft-config.ts";
import type { MemberChange } from "./configuration-change.ts";
import { RaftLog } from "./log.ts";
import { isLeaderMessage, type Message } from "./message.ts";
import type { ReadAnswer } from "./leader-reads.ts";
import { Raft, type Role } from "./raft.ts";
import type { Ready } from "./ready.ts";
import type { Entry, HardState, LogIndex, NodeId, SnapshotMetadata, Term } from "./types.ts";

/** The state that was read from disk. */
export interface RestoredState {
  readonly hardState: HardState;
  readonly snapshot: SnapshotMetadata;
  readonly entries: readonly Entry[];
  /** The index up to which the state machine has applied entries. They are never applied again. */
  readonly applied: LogIndex;
}

export interface RawStatus {
  readonly role: Role;
  readonly term: Term;
  readonly leader: NodeId | undefined;
  readonly committed: LogIndex;
  readonly applied: LogIndex;
  readonly lastIndex: LogIndex;
}

export class RawNode {
  readonly raft: Raft;
  /** If set, a commit index that no append carries is not sent to followers for now. */
  holdsCommit = false;
  #hardState: HardState;
  /** The newest term that is on disk. */
  #stableTerm: Term;
  /** Responses that may only be sent after the next Ready is on disk. */
  #afterPersist: Message[] = [];
  #pending: Ready | undefined;

  constructor(config: RaftConfig, restored: RestoredState) {
    validateConfig(config);
    const log = new RaftLog(restored.snapshot, restored.entries);
    log.committed = Math.max(restored.applied, Math.min(restored.hardState.commit, log.lastIndex));
    log.applied = restored.applied;
    assert(
      restored.applied >= log.firstIndex - 1 && restored.applied <= log.lastIndex,
      `the state machine has applied ${restored.applied}, outside the log ${log.firstIndex - 1}..${log.lastIndex}`,
    );
    this.raft = new Raft(config, log, restored.hardState);
    this.#hardState = { ...restored.hardState, commit: log.committed };
    this.#stableTerm = restored.hardState.term;
  }

  get status(): RawStatus {
    const { role, term, leader, log } = this.raft;
    return {
      role,
      term,
      leader,
      committed: log.committed,
      applied: log.applied,
      lastIndex: log.lastIndex,
    };
  }

  tick(): void {
    this.raft.tick();
  }

  step(message: Message): void {
    this.raft.step(message);
  }

  /**
   * Whether the log lacks the snapshot's last entry. If the log has that entry, the later entries
   * must stay, because this member may have acknowledged them (§7: "retain log entries following
   * it").
   */
  needsSnapshot({ index, term }: SnapshotMetadata): boolean {
    const { log } = this.raft;
    return index > log.committed && log.termAt(index) !== term;
  }

  /**
   * Called when the state machine has installed the snapshot that `metadata` describes, or did not
   * need the snapshot (§7).
   */
  onSnapshotRestored(metadata: SnapshotMetadata, from: NodeId): void {
    if (!this.needsSnapshot(metadata)) this.raft.log.commitTo(metadata.index);
    this.raft.onSnapshotRestored(metadata, from);
  }

  /** Proposes entries. Throws `ProposalRefusedError`. */
  propose(data: readonly Uint8Array[], isUnbound?: true): void {
    this.raft.propose(data, isUnbound);
  }

  /**
   * Proposes a membership change. Throws `ProposalRefusedError`, or `RangeError` if the change does
   * not fit the configuration.
   */
  proposeChange(change: MemberChange, context: Uint8Array): void {
    this.raft.proposeChange(change, context);
  }

  /** Requests a read index. Throws `ReadIndexRefusedError`. */
  readIndex(context: number): void {
    this.raft.readIndex(context);
  }

  /**
   * Removes and returns the messages that may be sent now. Messages that must wait for the disk
   * stay for the next Ready.
   */
  takeMessages(): Message[] {
    if (!this.holdsCommit) this.raft.replication.announceCommit();
    this.raft.reads.flush();
    const { outbox } = this.raft;
    if (outbox.length === 0) return [];
    const now: Message[] = [];
    for (const message of outbox) {
      if (dependsOnDisk(message, this.#stableTerm)) this.#afterPersist.push(message);
      else now.push(message);
    }
    this.raft.outbox = [];
    return now;
  }

  takeReads(): ReadAnswer[] {
    return this.raft.reads.takeAnswers();
  }

  /** Removes and returns the committed entries that are on disk and not yet handed out for applying. */
  takeCommitted(): Entry[] {
    const entries = this.raft.log.entriesToApply();
    const last = entries.at(-1);
    if (last) this.raft.log.appliedTo(last.index);
    for (const entry of entries) if (entry.kind === "conf-change") this.raft.applyConfChange(entry);
    return entries;
  }

  get currentHardState(): HardState {
    const { term, vote, log } = this.raft;
    return { term, vote, commit: log.committed };
  }

  /** Returns the effects to carry out. Must not be called again before `advance`. */
  ready(): Ready {
    assert(this.#pending === undefined, "ready() was called twice without advance()");
    const messages = this.takeMessages();
    const { term, vote, log } = this.raft;
    const hardState = this.currentHardState;
    const before = this.#hardState;
    const voted = term !== before.term || vote !== before.vote;
    const entries = log.unstable();
    const afterPersist = this.#afterPersist;
    this.#afterPersist = [];
    const ready: Ready = {
      hardState: voted || hardState.commit !== before.commit ? hardState : undefined,
      mustSync: voted || entries.length > 0,
      entries,
      messages,
      afterPersist,
      committed: this.takeCommitted(),
      reads: this.takeReads(),
    };
    this.#hardState = hardState;
    this.#pending = ready;
    return ready;
  }

  /** Called when everything in the last `ready()` is done and its entries are on disk. */
  advance(): void {
    const { hardState, entries = [] } = this.#pending ?? {};
    const last = entries.at(-1);
    if (hardState) this.#stableTerm = hardState.term;
    this.#pending = undefined;
    if (last) this.raft.onPersisted(last.index, last.term);
  }

  /** Whether `ready()` would return any effect. */
  get hasReady(): boolean {
    const { term, vote, log, outbox, reads } = this.raft;
    const { term: oldTerm, vote: oldVote } = this.#hardState;
    return (
      outbox.length > 0 ||
      this.#afterPersist.length > 0 ||
      reads.hasAnswers ||
      log.lastIndex > log.stable ||
      Math.min(log.committed, log.stable) > log.applied ||
      term !== oldTerm ||
      vote !== oldVote
    );
  }
}

/**
 * Whether the message promises that something is on disk (figure 2). A leader's own messages
 * promise nothing. Neither does a heartbeat response, which only reports the member's current term.
 * That shows that the member has not voted in a later term, because such a vote would be on disk.
 * Reads therefore do not wait for a batch to be written.
 *
 * There is one exception. A single voter becomes leader by its own vote before this vote is on
 * disk. After a crash, it would lead the same term again with different entries, while learners
 * still have the earlier entries.
 */
function dependsOnDisk(message: Message, stableTerm: Term): boolean {
  switch (message.kind) {
    case "append-response":
    case "vote":
    case "vote-response":
    case "pre-vote-response":
      return true;
    default:
      return message.term > stableTerm && isLeaderMessage(message);
  }
}
