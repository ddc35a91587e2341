import type { PartName } from "./history-keys.js";

/** A server stores its notes some seconds after the write, and at the latest in its own next turn. */
const LATER_TURNS = 2;

/**
 * The parts that may have the notes of the changes in `own`, the likeliest first. A turn takes the
 * notes that are in the store at that moment, whichever changes they belong to. All parts of one turn
 * have the same time. `own` is undefined for changes that are not recorded yet.
 */
export function partsNear(
  parts: readonly PartName[],
  own: PartName | undefined,
): readonly PartName[] {
  const turns = [...new Set(parts.map(({ ms }) => ms))];
  const at = own ? turns.indexOf(own.ms) : turns.length;
  const near = [...turns.slice(at, at + 1 + LATER_TURNS), turns[at - 1]];
  return near.flatMap((turn) => parts.filter(({ ms }) => ms === turn));
}
