/**
 * Estimates the space that a key takes on V8's heap, including its entries in the tree and the hash
 * table. The figures are for 64-bit Node.js, rounded up.
 */
import type { KeyHistory } from "./key-history.js";
import { LONG } from "./revision-list.js";

const KEY_BYTES = 160;
/** The array of one older revision. */
const PAIR_BYTES = 64;
/**
 * Size of an array that has grown: its header and 16 spare elements. Each pair also needs 50 %
 * spare room.
 */
const ARRAY_BYTES = 176;
const GROWN_PAIR_BYTES = 24;
/** A `LongList` without its numbers, which are outside the heap. */
const LONG_LIST_BYTES = 256;

export function historyHeapBytes({ key, count }: Pick<KeyHistory, "key" | "count">): number {
  return KEY_BYTES + key.length + olderRevisionsBytes(count - 1);
}

function olderRevisionsBytes(pairs: number): number {
  if (pairs <= 1) return pairs === 1 ? PAIR_BYTES : 0;
  return 2 * pairs > LONG ? LONG_LIST_BYTES : ARRAY_BYTES + GROWN_PAIR_BYTES * pairs;
}
