/**
 * Orders the inputs of a merge by their current keys. Each input knows how many bytes its key shares
 * with the key before it. These numbers decide most comparisons, so long prefixes are seldom read.
 */
import type { LeafReader } from "./leaf-reader.ts";

export interface MergeInput {
  readonly reader: Pick<LeafReader, "keyBytes">;
  /** The position of the run. Equal keys come from the oldest run first. */
  readonly position: number;
  /** Bytes in common with the previous input's key. For the first input, with the last merged key. */
  common: number;
}

/** Moves the first input to its place. Its `common` and that of the second input refer to the same key. */
export function reorderInputs(queue: MergeInput[]): void {
  const moved = queue[0] as MergeInput; // The caller has just used it.
  let at = 0;
  for (; at + 1 < queue.length; at++) {
    const other = queue[at + 1] as MergeInput; // The index is in range.
    if (moved.common > other.common) break;
    if (moved.common === other.common && breakTie(moved, other) === moved) break;
    queue[at] = other;
  }
  queue[at] = moved;
}

/** Returns the earlier input, and updates `common` of the later one. */
function breakTie(one: MergeInput, other: MergeInput): MergeInput {
  const a = one.reader.keyBytes;
  const b = other.reader.keyBytes;
  const end = Math.min(a.length, b.length);
  let i = one.common;
  while (i < end && a.bytes[i] === b.bytes[i]) i++;
  // The index is in range.
  const order = i < end ? (a.bytes[i] as number) - (b.bytes[i] as number) : a.length - b.length;
  const isEarlier = (order || one.position - other.position) < 0;
  (isEarlier ? other : one).common = i;
  return isEarlier ? one : other;
}
