/**
 * Decides whether one member's log contains all entries of another log (Raft §5.3, Log Matching).
 * Pure.
 */
import type { RaftView } from "@sagong/raft";

type Log = RaftView["log"];

/**
 * Whether `other` contains all entries of `log`. Comparing lengths is not enough, because a former
 * leader may have appended entries that nobody else has. `log` must contain only committed entries,
 * so that snapshots include them.
 */
export function hasAllEntries(other: Log, log: Log): boolean {
  const index = log.lastIndex;
  return other.snapshot.index >= index || termAt(other, index) === termAt(log, index);
}

function termAt(log: Log, index: number): number | undefined {
  return index === log.snapshot.index ? log.snapshot.term : log.entryAt(index)?.term;
}
