/** The log in memory, for tests and simulations; durable as long as the object lives. */
import type { Entry, SnapshotMetadata } from "../core/types.ts";
import {
  EMPTY_HARD_STATE,
  type LogBatch,
  type LogStorage,
  LogStorageError,
  mergeEntries,
  type StoredLog,
} from "./log-storage.ts";

export class MemoryLogStorage implements LogStorage {
  #log: StoredLog;
  #closed = false;

  constructor(log: StoredLog) {
    this.#log = log;
  }

  static create(snapshot: SnapshotMetadata): MemoryLogStorage {
    return new MemoryLogStorage({ hardState: EMPTY_HARD_STATE, snapshot, entries: [] });
  }

  /** The current content, which a restart would find. */
  get stored(): StoredLog {
    return this.#log;
  }

  async append({ hardState, entries = [] }: LogBatch): Promise<void> {
    this.#checkOpen();
    const all = [...this.#log.entries];
    mergeEntries(all, entries, this.#log.snapshot.index + 1);
    this.#log = { ...this.#log, ...(hardState ? { hardState } : {}), entries: all };
  }

  async compact(snapshot: SnapshotMetadata): Promise<void> {
    this.#checkOpen();
    const entries = this.#log.entries.filter((entry: Entry) => entry.index > snapshot.index);
    this.#log = { ...this.#log, snapshot, entries };
  }

  async reset(snapshot: SnapshotMetadata): Promise<void> {
    this.#checkOpen();
    this.#log = { ...this.#log, snapshot, entries: [] };
  }

  async close(): Promise<void> {
    this.#closed = true;
  }

  #checkOpen(): void {
    if (this.#closed) throw new LogStorageError("Cannot use the log: it is closed");
  }
}
