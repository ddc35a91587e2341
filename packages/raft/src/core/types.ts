/**
 * The basic types of consensus (Raft §5). Terms and indexes count from 1. They are safe integers,
 * checked on entry (message decoding, log reading). Ids are random 64-bit numbers.
 */
declare const brand: unique symbol;

/** A member's id: unsigned 64 bits, never 0. */
export type NodeId = bigint & { readonly [brand]?: "NodeId" };
/** A logical clock (Raft §5.1); 0 before the first election. */
export type Term = number & { readonly [brand]?: "Term" };
/** A position in the log; 0 is before the first entry. */
export type LogIndex = number & { readonly [brand]?: "LogIndex" };

export type EntryKind = "normal" | "conf-change";

export interface Entry {
  readonly index: LogIndex;
  readonly term: Term;
  readonly kind: EntryKind;
  /**
   * A batch of proposals (proposal-batch.ts). Empty in the entry that a new leader appends to
   * commit its term (Raft §8). The log, the messages and the disk share these bytes, so the bytes
   * are never changed.
   */
  readonly data: Uint8Array;
}

/** The state that must be on disk before any message that depends on it is sent (Raft figure 2). */
export interface HardState {
  readonly term: Term;
  /** The candidate that got this member's vote; undefined if it has not voted in this term. */
  readonly vote: NodeId | undefined;
  readonly commit: LogIndex;
}

/** The members of the group, as stored in snapshots and logs (see configuration.ts). */
export interface ConfState {
  readonly voters: readonly NodeId[];
  /** Default: no learners. */
  readonly learners?: readonly NodeId[];
}

/** Describes the state that a snapshot replaces (Raft §7). */
export interface SnapshotMetadata {
  readonly index: LogIndex;
  readonly term: Term;
  readonly confState: ConfState;
}

/** The position of a member: its term, and the end of its log. */
export interface LogPosition {
  readonly term: Term;
  readonly lastTerm: Term;
  readonly lastIndex: LogIndex;
}
