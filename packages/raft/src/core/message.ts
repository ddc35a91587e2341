/**
 * The messages between members. Every message carries the sender's term. A higher term first makes
 * the receiver a follower of that term (Raft §5.1). Pre-votes are the exception, because they only
 * ask.
 */
import type { Entry, LogIndex, NodeId, SnapshotMetadata, Term } from "./types.ts";

interface Envelope {
  readonly from: NodeId;
  readonly to: NodeId;
  readonly term: Term;
}

/** The leader's disk has its log up to `index`. `token` is from the follower's request (early-commits.ts). */
export interface Announcement {
  readonly index: LogIndex;
  readonly token: number;
}

/** Leader to follower: the entries after (prevIndex, prevTerm), and the commit index (§5.3). */
export interface Append extends Envelope {
  readonly kind: "append";
  readonly prevIndex: LogIndex;
  readonly prevTerm: Term;
  readonly entries: readonly Entry[];
  readonly commit: LogIndex;
}

/**
 * Follower to leader, sent after the entries are on disk. If accepted, the logs agree up to
 * `index`. If rejected, the logs differ at `index` but may agree at (hintIndex, hintTerm). The hint
 * is the last position that is not above the conflicting term (the optimization at the end of
 * §5.3).
 */
export interface AppendResponse extends Envelope {
  readonly kind: "append-response";
  readonly index: LogIndex;
  readonly rejected: boolean;
  readonly hintIndex: LogIndex;
  readonly hintTerm: Term;
}

/**
 * Leader to follower: the commit index, sent if no append can carry it. Applies only if the
 * follower's log contains the entry (index, logTerm). This message is never answered. Losing it
 * does no harm, because the next heartbeat repeats the commit index.
 */
interface Commit extends Envelope {
  readonly kind: "commit";
  readonly index: LogIndex;
  readonly logTerm: Term;
  readonly commit: LogIndex;
  readonly announcement?: Announcement | undefined;
}

/** Leader to follower: proof of leadership. `round` is the read round that waits for answers, or 0. */
export interface Heartbeat extends Envelope {
  readonly kind: "heartbeat";
  readonly commit: LogIndex;
  readonly round: number;
  /**
   * True in the last heartbeat of a leader that resigns (resignation.ts). Followers then elect a
   * new leader without waiting for their timeout.
   */
  readonly resigns?: boolean;
}

export interface HeartbeatResponse extends Envelope {
  readonly kind: "heartbeat-response";
  readonly round: number;
  /**
   * True if no client reads, writes or watches at this member, so that the leader may delay its
   * appends (idle-follower.ts).
   */
  readonly idle: boolean;
  /** True if a write to this member's disk has taken an election timeout. */
  readonly stalled?: boolean;
}

/** Candidate to all (§5.2). A pre-vote asks whether a campaign would succeed (thesis §9.6). */
export interface Vote extends Envelope {
  readonly kind: "vote" | "pre-vote";
  readonly lastIndex: LogIndex;
  readonly lastTerm: Term;
  /** Whether the leader itself asked for this campaign. If so, leases do not block it (thesis §3.10). */
  readonly transfer: boolean;
  /** The candidate's commit index and that entry's term. */
  readonly commit: LogIndex;
  readonly commitTerm: Term;
  /** Identifies the candidate's process (J4 in rejoin-after-disk-loss.ts). */
  readonly runId?: number | undefined;
}

export interface VoteResponse extends Envelope {
  readonly kind: "vote-response" | "pre-vote-response";
  readonly granted: boolean;
  /** The `runId` of the request. */
  readonly runId?: number | undefined;
}

/** Leader to its own node: this follower needs entries that are compacted. Send it a snapshot (§7). */
export interface SnapshotNeeded extends Envelope {
  readonly kind: "snapshot";
  readonly metadata: SnapshotMetadata;
}

/** Follower to leader: append these proposals. */
export interface Propose extends Envelope {
  readonly kind: "propose";
  /** Batches of proposals. A leader may merge them with its own. */
  readonly data: readonly Uint8Array[];
  /** Set if the follower asks for an announcement. */
  readonly token?: number | undefined;
  /** Set if the owner does not repeat lost proposals, so that they may enter a later term. */
  readonly isUnbound?: true | undefined;
}

/** Follower to leader: confirm a read index for the request `context` (thesis §6.4). */
interface ReadIndexRequest extends Envelope {
  readonly kind: "read-index";
  readonly context: number;
  /** Set if the follower understands an announcement in the answer. */
  readonly token?: number | undefined;
}

/** `index` is committed. If there is an announcement, the read must wait for that index instead. */
export interface ReadIndexResponse extends Envelope {
  readonly kind: "read-index-response";
  readonly context: number;
  readonly index: LogIndex;
  readonly announcement?: Announcement | undefined;
}

/** Leader to its chosen successor: start a campaign at once (thesis §3.10). */
interface TimeoutNow extends Envelope {
  readonly kind: "timeout-now";
}

export type Message =
  | Append
  | AppendResponse
  | Commit
  | Heartbeat
  | HeartbeatResponse
  | Vote
  | VoteResponse
  | SnapshotNeeded
  | Propose
  | ReadIndexRequest
  | ReadIndexResponse
  | TimeoutNow;

/** Whether messages of this kind are sent only by a term's leader. */
export function isLeaderMessage({ kind }: Message): boolean {
  return kind === "append" || kind === "commit" || kind === "heartbeat" || kind === "snapshot";
}
