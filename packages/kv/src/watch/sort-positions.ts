import type { Steps } from "../mvcc/steps.js";

const STEP_MOVES = 16_384;
/** A move costs this part of a key. */
const MOVE_COST = 1 / 64;

/** Returns the positions of `numbers` in the order of their values. It is a merge sort in steps. */
export function* sortPositions(numbers: Float64Array): Steps<Uint32Array> {
  const { length } = numbers;
  let from = new Uint32Array(length);
  let to = new Uint32Array(length);
  for (let i = 0; i < length; i++) from[i] = i;
  // All indexes below are in range.
  const valueAt = (i: number): number => numbers[from[i] as number] as number;
  for (let width = 1; width < length; width *= 2) {
    for (let start = 0; start < length; start += 2 * width) {
      const middle = Math.min(start + width, length);
      const end = Math.min(middle + width, length);
      for (let at = start, left = start, right = middle; at < end; at++) {
        const takesLeft = right === end || (left < middle && valueAt(left) <= valueAt(right));
        to[at] = from[takesLeft ? left++ : right++] as number;
        if ((at + 1) % STEP_MOVES === 0) yield STEP_MOVES * MOVE_COST;
      }
    }
    [from, to] = [to, from];
  }
  return from;
}
