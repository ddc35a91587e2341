import type { HistoryPartId } from "./history-keys.ts";

/**
 * A write's note may end up this many recorder runs after the write. A server stores its notes a
 * few seconds after the write, and at the latest in its own next run.
 */
const LATER_TURNS = 2;

/**
 * Returns the parts that may contain the author notes for the changes in `own`, most likely first.
 * A recorder run takes all notes in the store, even notes for other changes. All parts of one run
 * have the same time. `own` is undefined for changes that are not recorded yet.
 */
export function candidateNoteParts(
  parts: readonly HistoryPartId[],
  own: HistoryPartId | undefined,
): readonly HistoryPartId[] {
  const turns = [...new Set(parts.map(({ ms }) => ms))];
  const at = own ? turns.indexOf(own.ms) : turns.length;
  const near = [...turns.slice(at, at + 1 + LATER_TURNS), turns[at - 1]];
  return near.flatMap((turn) => parts.filter(({ ms }) => ms === turn));
}
