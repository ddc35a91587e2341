/**
 * The interface of a running raft member for its owner (kv's member). The implementation is in this
 * folder: one loop that feeds the pure core and carries out its effects.
 */
import type { MemberChange } from "../core/configuration-change.ts";
import type { LogIndex, LogPosition, NodeId, Term } from "../core/types.ts";
import type { RaftRole, RaftView } from "./raft-view.ts";

export interface RaftStatus {
  readonly nodeId: NodeId;
  readonly role: RaftRole;
  readonly term: Term;
  readonly leaderId: NodeId | undefined;
  readonly commitIndex: LogIndex;
  readonly appliedIndex: LogIndex;
  readonly lastIndex: LogIndex;
}

export interface RaftNode {
  /**
   * Proposes `data` for the log. All proposals of one turn of the event loop form one batch;
   * followers forward theirs to the leader. Acceptance promises nothing: the entry may still be
   * lost with its leader, so the owner waits for it in `StateMachine.apply` with a timeout. Throws
   * `ProposalRefusedError` at once if the proposal cannot be accepted (no leader, too many bytes
   * waiting, node closed). Copies `data`.
   *
   * Returns the only term in which the proposal can enter the log. Once an entry of a later term is
   * applied, a proposal that has not appeared is lost for good. Returns undefined if the leader runs
   * version 0.3.0, which may pass the proposal on.
   */
  propose(data: Uint8Array): number | undefined;
  /**
   * Resolves with a read index. Once a state machine has applied that index, it can serve a
   * linearizable read (thesis §6.4, ReadIndex with a quorum round). Calls in the same turn share
   * one round. Rejects with `ReadIndexRefusedError` if there is no leader, the leader changes, or
   * the node closes.
   */
  readIndex(): Promise<LogIndex>;
  /**
   * Proposes a membership change, with data for the state machine (`readChange`). Like `propose` it
   * promises nothing. The change takes effect when it is applied. Throws `ProposalRefusedError` if
   * this member does not lead or another change is not applied yet, and `RangeError` if the change
   * does not fit the configuration.
   */
  proposeChange(change: MemberChange, context: Uint8Array): void;
  /**
   * On a leader, returns the index up to which the follower's log is known to match the leader's.
   */
  matchOf(id: NodeId): LogIndex | undefined;
  /**
   * Returns how long the peer has been reachable, in milliseconds. Returns undefined if messages to
   * the peer do not get through.
   */
  connectedMs(id: NodeId): number | undefined;
  /** Hands leadership to `target` (thesis §3.10). Resolves when `target` leads; rejects after an election timeout. */
  transferLeadership(target: NodeId): Promise<void>;
  /**
   * Lets a member that was started with `awaitsAdmission` take part. If the member may have taken
   * part before, `point` is its rejoin point. The owner stores the point and passes it at every
   * later start.
   */
  admit(point?: LogPosition): void;
  /** Answers a member that has lost its disk with this member's log position. */
  handleRejoin(id: NodeId): LogPosition;
  /** Starts to drop all applied entries from the disk. The owner repeats the call while the disk is nearly full. */
  shrinkLog(): void;
  status(): RaftStatus;
  /**
   * Duration of the stalled disk write in milliseconds, or 0 if no write has stalled
   * (core/disk-waits.ts).
   */
  diskStalledMs(): number;
  /**
   * Returns the member's state for observers. Always returns the same object during the member's
   * life.
   */
  inspect(): RaftView;
  /**
   * Calls the listener after each change of leader or term, and when an unreachable leader can be
   * reached again. The call is synchronous, from the loop.
   */
  onLeaderChange(listener: (status: RaftStatus) => void): () => void;
  /** Calls the listener once if the node stops itself because storage failed or an invariant broke. */
  onFatal(listener: (error: unknown) => void): () => void;
  /** Calls the listener when a peer reports that this member was removed and that the group no longer needs it. */
  onRemoved(listener: () => void): () => void;
  close(): Promise<void>;
}
