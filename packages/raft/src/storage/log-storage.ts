/**
 * The interface of a member's log storage. Stores the term, the vote, the entries, and the index up
 * to which the state machine has everything. The file and in-memory implementations pass the same
 * test suite.
 */
import type { Entry, HardState, LogIndex, SnapshotMetadata } from "../core/types.ts";

export interface LogBatch {
  readonly hardState?: HardState | undefined;
  /** The entries to write. If the first index exists already, it and everything after it are replaced. */
  readonly entries?: readonly Entry[];
}

export interface CompactOptions {
  /** The disk is nearly full. The log frees as much space as it can, even if that costs time. */
  readonly isUrgent?: boolean;
}

export interface StoredLog {
  readonly hardState: HardState;
  readonly snapshot: SnapshotMetadata;
  /** The entries after the snapshot. */
  readonly entries: readonly Entry[];
}

/**
 * Calls must not overlap. After a rejection the storage is closed for good: the state on disk is
 * unknown until it is opened again, and a failed fsync must not be retried.
 */
export interface LogStorage {
  /** The content of the log when it was opened. */
  readonly stored: StoredLog;
  /** Appends a batch with one write and one fsync. Resolves when it is durable. */
  append(batch: LogBatch): Promise<void>;
  /** Allows the log to drop everything up to `snapshot`, which the state machine has on disk. */
  compact(snapshot: SnapshotMetadata, options?: CompactOptions): Promise<void>;
  /** Drops all entries because a snapshot replaced the state machine (Raft §7). Durable when this resolves. */
  reset(snapshot: SnapshotMetadata): Promise<void>;
  close(): Promise<void>;
}

export const EMPTY_HARD_STATE: HardState = { term: 0, vote: undefined, commit: 0 };

/**
 * Appends `entries` to `log` or overwrites its tail, in place. `first` is the index of the first
 * entry in `log`. Entries before `first` are not kept, but everything after the first written index
 * is replaced.
 */
export function mergeEntries(log: Entry[], entries: readonly Entry[], first: LogIndex): void {
  const start = entries[0];
  if (!start) return;
  log.length = Math.min(log.length, Math.max(0, start.index - first));
  for (const entry of entries) if (entry.index >= first) log.push(entry);
}

/** The log cannot be trusted or written, and the member must stop. `message` names the file and the offset. */
export class LogStorageError extends Error {
  override readonly name: string = "LogStorageError";
}
