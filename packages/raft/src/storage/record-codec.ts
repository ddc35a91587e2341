/** Converts between the core's types and the generated messages of proto/sagong/raft.proto. */
import { toOwnedBytes } from "../core/own-bytes.ts";
import type { ConfState, Entry, HardState, SnapshotMetadata } from "../core/types.ts";
import {
  HardState as HardStateMessage,
  type LogEntry,
  LogEntryType,
  Snapshot as SnapshotMessage,
} from "../gen/raft.ts";

export function entryToMessage(entry: Entry): LogEntry {
  const type = entry.kind === "conf-change" ? LogEntryType.CONF_CHANGE : LogEntryType.NORMAL;
  return { index: entry.index, term: entry.term, type, data: entry.data };
}

/**
 * Decodes an entry. Copies the data if a view would keep a whole file or socket buffer in memory.
 * Throws `RangeError` if a counter is not a safe integer, or if the kind is unknown.
 */
export function entryFromMessage(message: LogEntry): Entry {
  return toOwnedEntry(entryViewOf(message));
}

export function toOwnedEntry({ index, term, kind, data }: Entry): Entry {
  return { index, term, kind, data: toOwnedBytes(data) };
}

/** Like `entryFromMessage`, but never copies the data. */
export function entryViewOf(message: LogEntry): Entry {
  if (message.type !== LogEntryType.NORMAL && message.type !== LogEntryType.CONF_CHANGE) {
    throw new RangeError(`entry ${message.index} has the unknown type ${message.type}`);
  }
  return {
    index: checkTermOrIndex(message.index, "entry index"),
    term: checkTermOrIndex(message.term, "entry term"),
    kind: message.type === LogEntryType.CONF_CHANGE ? "conf-change" : "normal",
    data: message.data,
  };
}

export function hardStateToMessage({ term, vote, commit }: HardState): HardStateMessage {
  return HardStateMessage.create({ term, vote: vote ?? 0n, commit });
}

export function hardStateFromMessage(message: HardStateMessage): HardState {
  return {
    term: checkTermOrIndex(message.term, "term"),
    vote: message.vote === 0n ? undefined : message.vote,
    commit: checkTermOrIndex(message.commit, "commit index"),
  };
}

export function snapshotToMessage({ index, term, confState }: SnapshotMetadata): SnapshotMessage {
  const { voters, learners = [] } = confState;
  return SnapshotMessage.create({ index, term, voters, learners });
}

export function snapshotFromMessage(message: SnapshotMessage): SnapshotMetadata {
  return {
    index: checkTermOrIndex(message.index, "snapshot index"),
    term: checkTermOrIndex(message.term, "snapshot term"),
    confState: confStateOf(message),
  };
}

function confStateOf({ voters, learners }: SnapshotMessage): ConfState {
  return learners.length > 0 ? { voters, learners } : { voters };
}

/** Checks an incoming term or index, so that all numbers used internally are safe integers. */
export function checkTermOrIndex(value: number, what: string): number {
  if (Number.isSafeInteger(value) && value >= 0) return value;
  throw new RangeError(`${what} ${value} is not a whole number below 2^53`);
}
