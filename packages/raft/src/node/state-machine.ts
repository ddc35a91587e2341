/**
 * The interface of the replicated state machine that the raft node drives, including snapshots for
 * members that are too far behind. kv's member implements it. Raft's own tests use an in-memory
 * implementation.
 */
import type { ConfState, Entry, LogIndex, SnapshotMetadata, Term } from "../core/types.ts";

export interface StateMachine {
  /** Index of the last applied entry. Valid right after opening, too. */
  readonly appliedIndex: LogIndex;
  /** Term of the last applied entry, or 0 if nothing has been applied. */
  readonly appliedTerm: Term;
  /**
   * The configuration as of the last applied entry (`readChange` of the last change). Used for
   * snapshots.
   */
  readonly confState: ConfState;
  /**
   * Reads what the entries need from the disk, and changes nothing. If it returns a promise, the node
   * waits for it before it applies them. The promise must not reject.
   */
  prepare?(entries: readonly Entry[]): Promise<void> | undefined;
  /**
   * Applies committed entries in order. Each entry is applied as a whole (all its proposals:
   * `proposalsOf`), and exactly once over the life of the data directory: the implementation stores
   * its applied index with its data. Synchronous. A throw stops the member, so deterministic
   * refusals are results, not errors.
   */
  apply(entries: readonly Entry[]): void;
  /**
   * Whether `apply` has left work for later turns of the event loop. While this is true, the node
   * calls `resume` once per turn, and passes on no entries.
   */
  readonly isPaused?: boolean;
  /**
   * Defined if the paused work waits for the disk. The node calls `resume` after it, but an earlier call
   * must have the same result. The promise must not reject.
   */
  readonly pendingRead?: Promise<unknown> | undefined;
  resume?(): void;
  /** Makes everything that is applied durable. Resolves with the applied index that this covers. */
  flush(): Promise<LogIndex>;
  /** Opens a consistent snapshot at the current applied index. Later applies do not affect it. */
  openSnapshot(): Promise<StateMachineSnapshot>;
  /**
   * Replaces the whole state with a snapshot, and resolves when the snapshot is on disk. While the
   * snapshot arrives, entries are applied as usual. `onWhole` is called once the snapshot is
   * complete and valid, and nothing is applied after that. If `onWhole` rejects, the snapshot is
   * refused. Rejects with `SnapshotRefusedError` if the snapshot is incomplete or was refused; the
   * old state is then unchanged. Any other rejection stops the member.
   */
  installSnapshot(
    metadata: SnapshotMetadata,
    chunks: AsyncIterable<Uint8Array>,
    onWhole: () => Promise<void>,
  ): Promise<void>;
}

export interface StateMachineSnapshot {
  readonly index: LogIndex;
  readonly term: Term;
  /** The configuration at `index`. */
  readonly confState: ConfState;
  /** The bytes, in chunks of at most 64 KiB. Can be iterated once. */
  readonly chunks: AsyncIterable<Uint8Array>;
  close(): Promise<void>;
}

/** The snapshot is incomplete or invalid. The old state is unchanged. */
export class SnapshotRefusedError extends Error {
  override readonly name: string = "SnapshotRefusedError";
}
