/**
 * A running member's consensus state, for simulations and tests that check it from outside. It is
 * the live state, not a copy: looking costs the member nothing, and every change is visible.
 * Callers must only read it. Each start of a member has its own view.
 */
import type { ConfState, Entry, LogIndex, NodeId, SnapshotMetadata, Term } from "../core/types.ts";

export type RaftRole = "follower" | "pre-candidate" | "candidate" | "leader";

export interface RaftView {
  readonly id: NodeId;
  readonly role: RaftRole;
  readonly term: Term;
  readonly vote: NodeId | undefined;
  /** Whether the member has lost its disk and may not vote yet. */
  readonly isRejoining: boolean;
  /** The current configuration. Each change creates a new object. */
  readonly configuration: Pick<ConfState, "voters">;
  readonly log: RaftLogView;
  /** For a leader: followers may have applied entries up to `announced`, even beyond its commit index. */
  readonly earlyCommits: { readonly announced: LogIndex };
}

export interface RaftLogView {
  readonly snapshot: SnapshotMetadata;
  readonly lastIndex: LogIndex;
  readonly committed: LogIndex;
  readonly applied: LogIndex;
  /**
   * Returns the entry at `index`, or undefined if it is compacted or does not exist yet. Returns
   * the same object for as long as the entry stays in the log.
   */
  entryAt(index: LogIndex): Entry | undefined;
}
