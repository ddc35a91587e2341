/** Rebuilds the log from the records of its segments. */
import { MessageDecodeError } from "@sagong/rpc/message";
import type { Entry, HardState, LogIndex, SnapshotMetadata } from "../core/types.ts";
import { LogRecord } from "../gen/raft.ts";
import { ENTRY_FORMAT } from "./entry-format.ts";
import { EMPTY_HARD_STATE, LogStorageError, mergeEntries, type StoredLog } from "./log-storage.ts";
import {
  entryViewOf,
  hardStateFromMessage,
  snapshotFromMessage,
  toOwnedEntry,
} from "./record-codec.ts";

interface ReplayOptions {
  readonly dir: string;
  readonly clusterId: bigint;
  readonly memberId: bigint;
  readonly initial: SnapshotMetadata;
}

interface ReplayedRecord {
  readonly entries: readonly Entry[];
  readonly isReset: boolean;
}

export class SegmentReplay {
  readonly #options: ReplayOptions;
  readonly #records: ReplayedRecord[] = [];
  #hardState: HardState = EMPTY_HARD_STATE;
  #snapshot: SnapshotMetadata;

  constructor(options: ReplayOptions) {
    this.#options = options;
    this.#snapshot = options.initial;
  }

  /** Adds a record. Returns its highest entry index, or 0 if it has no entries. `path` is used in errors. */
  add(payload: Uint8Array, path: string): LogIndex {
    try {
      return this.#add(payload, path);
    } catch (cause) {
      if (!(cause instanceof MessageDecodeError || cause instanceof RangeError)) throw cause;
      throw new LogStorageError(
        `Cannot open the raft log: ${path} has an invalid record (${cause.message}); restore this member from its peers`,
        { cause },
      );
    }
  }

  #add(payload: Uint8Array, path: string): LogIndex {
    const record = LogRecord.decode(payload);
    if (record.identity) this.#checkIdentity(record.identity, path);
    if (record.hardState) this.#hardState = hardStateFromMessage(record.hardState);
    if (record.snapshot) this.#snapshot = snapshotFromMessage(record.snapshot);
    const entries = record.entries.map(entryViewOf);
    this.#records.push({ entries, isReset: record.reset });
    return entries.at(-1)?.index ?? 0;
  }

  /**
   * Returns the log. Only entries after the last mark count: earlier segments may have been
   * removed, so earlier records can begin in the middle.
   */
  finish(): StoredLog {
    const [hardState, snapshot] = [this.#hardState, this.#snapshot];
    const entries: Entry[] = [];
    const lastReset = this.#records.findLastIndex(({ isReset }) => isReset);
    for (const { entries: news } of this.#records.slice(lastReset + 1)) {
      const expected = snapshot.index + entries.length + 1;
      if (news[0] && news[0].index > expected) {
        throw new LogStorageError(
          `Cannot open the raft log in ${this.#options.dir}: entry ${news[0].index} follows where ${expected} was expected; restore this member from its peers`,
        );
      }
      mergeEntries(entries, news, snapshot.index + 1);
    }
    return { hardState, snapshot, entries: entries.map(toOwnedEntry) };
  }

  #checkIdentity(identity: NonNullable<LogRecord["identity"]>, path: string): void {
    const { clusterId, memberId } = this.#options;
    const text = (id: bigint): string => id.toString(16);
    if (identity.clusterId !== clusterId || identity.memberId !== memberId) {
      throw new LogStorageError(
        `Cannot open the raft log: ${path} is of member ${text(identity.memberId)} in cluster ${text(identity.clusterId)}, expected member ${text(memberId)} in cluster ${text(clusterId)}`,
      );
    }
    if (identity.format !== ENTRY_FORMAT) {
      throw new LogStorageError(
        `Cannot open the raft log: ${path} has entries of format ${identity.format}, expected ${ENTRY_FORMAT}; it was written by another version: move this member's data directory aside and let it join with an empty one, or restore it from a snapshot file`,
      );
    }
  }
}
