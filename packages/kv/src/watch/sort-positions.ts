import type { Steps } from "../mvcc/steps.ts";

const STEP_MOVES = 16_384;
/** A move costs this part of a key. */
const MOVE_COST = 1 / 64;

/** Returns the positions below `length` in the order of `compare`. It is a merge sort in steps. */
export function* sortPositions(
  length: number,
  compare: (a: number, b: number) => number,
): Steps<Uint32Array> {
  let from = new Uint32Array(length);
  let to = new Uint32Array(length);
  for (let i = 0; i < length; i++) from[i] = i;
  // All indexes below are in range.
  const isInOrder = (i: number, j: number): boolean =>
    compare(from[i] as number, from[j] as number) <= 0;
  for (let width = 1; width < length; width *= 2) {
    for (let start = 0; start < length; start += 2 * width) {
      const middle = Math.min(start + width, length);
      const end = Math.min(middle + width, length);
      for (let at = start, left = start, right = middle; at < end; at++) {
        const takesLeft = right === end || (left < middle && isInOrder(left, right));
        to[at] = from[takesLeft ? left++ : right++] as number;
        if ((at + 1) % STEP_MOVES === 0) yield STEP_MOVES * MOVE_COST;
      }
    }
    [from, to] = [to, from];
  }
  return from;
}
