/**
 * The state machine's storage. It extends the MVCC backend with opening, flushing and full
 * snapshots. `LevelBackend` is the real implementation. An in-memory implementation serves tests
 * that need no disk.
 */
import type { Backend, Pair } from "../mvcc/backend.ts";
import type { KeyBounds } from "./databases.ts";
import type { DiskBudget } from "./disk-budget.ts";

export type { KeyBounds, Pair };

export interface SnapshotInstallHooks {
  /** Gets the snapshot as a medium of its own, and may write to it. The snapshot is refused if this rejects. */
  readonly inspect: (snapshot: StateMedium) => Promise<void>;
  /** Called before the old database is closed. Nothing may be read from then on until the installation has ended. */
  readonly beforeSwap: () => void;
}

export interface StateMedium extends Backend {
  readonly space?: DiskBudget | undefined;
  /** Yields the pairs in the order of their keys. Only flushed writes are sure to be among them. */
  scan(bounds?: KeyBounds): AsyncIterable<readonly Pair[]>;
  /** Resolves when all currently committed writes are on disk. */
  flush(): Promise<void>;
  readonly backlogBytes: number;
  /** Milliseconds since the current write to the disk began or made progress; 0 if there is none. */
  readonly writingMs: number;
  /** The size that counts towards the quota. The index is derived from the data, and does not count. */
  sizeBytes(): Promise<number>;
  /** Frees the space of deleted pairs, concurrently with reads and writes. */
  reclaim(): Promise<void>;
  /** `mark` is the applied mark in the snapshot. */
  openSnapshot(): Promise<{
    readonly mark: Uint8Array | undefined;
    /** The value of `GROUP_KEY`. */
    readonly group: Uint8Array | undefined;
    readonly chunks: AsyncIterable<Uint8Array>;
    close(): Promise<void>;
  }>;
  /**
   * Replaces the whole state by a snapshot, which is on disk when this resolves. Rejects with
   * `SnapshotRefusedError` if the old state is still in use. After any other error, the medium is
   * unusable.
   */
  installSnapshot(chunks: AsyncIterable<Uint8Array>, steps: SnapshotInstallHooks): Promise<void>;
  close(): Promise<void>;
}
