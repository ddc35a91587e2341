/**
 * Sorts histories by their keys, using three characters at a time as numbers. A common prefix is
 * then read only once, not in every comparison. Each key is accessed a few times instead of twenty.
 * The keys of a store are long and have long common prefixes. Comparing whole keys took several
 * times as long.
 *
 *     group ─▶ length of the common prefix ─▶ next three characters and position, in one number
 *           ─▶ numbers sorted ─▶ groups with the same three characters
 */
import type { KeyHistory } from "./key-history.js";

/** Smaller groups are sorted by comparing keys. */
const FEW = 8;
const DIGITS = 3;
/** Number of possible values: a byte, or the end of the key, which sorts first. */
const CODES = 257;
/** Limit of the position within a group. 257^3 times this number is below 2^53. */
const PLACES = 2 ** 28;

/**
 * Checks whether the histories are nearly sorted: samples pairs at this distance, and allows a few
 * of them in the wrong order.
 */
const SAMPLES = 1_024;
const NEAR = 4_096;
const BEHIND_MAX = 8;

interface SortRange {
  readonly from: number;
  readonly to: number;
  /** Length of the prefix that all keys of the group have in common. */
  readonly depth: number;
}

export function sortHistories(histories: KeyHistory[]): void {
  if (isNearlySorted(histories)) {
    // TimSort needs only a few passes if the elements are nearly in order.
    histories.sort((a, b) => (a.key < b.key ? -1 : 1));
    return;
  }
  const numbers = new Float64Array(histories.length);
  const groups: SortRange[] = [{ from: 0, to: histories.length, depth: 0 }];
  for (let group = groups.pop(); group !== undefined; group = groups.pop()) {
    if (group.to - group.from < FEW) insertionSort(histories, group.from, group.to);
    else sortByDigits(histories, numbers, { group, groups });
  }
}

/** Whether the keys were written nearly in order. Several concurrent writers may have mixed them slightly. */
function isNearlySorted(histories: readonly KeyHistory[]): boolean {
  const last = histories.length - 1;
  const step = Math.ceil(histories.length / SAMPLES);
  let behind = 0;
  for (let i = 0; i < last; i += step) {
    const [one, later] = [histories[i], histories[Math.min(i + NEAR, last)]];
    if (one && later && one.key > later.key) behind++;
  }
  return behind <= BEHIND_MAX;
}

function sortByDigits(
  histories: KeyHistory[],
  numbers: Float64Array,
  { group, groups }: { readonly group: SortRange; readonly groups: SortRange[] },
): void {
  const { from, to } = group;
  const depth = commonPrefixLength(histories, group);
  const own = numbers.subarray(from, to);
  for (let i = from; i < to; i++) {
    const digits = digitsAt((histories[i] as KeyHistory).key, depth); // The index is in range.
    own[i - from] = digits * PLACES + (i - from);
  }
  own.sort();
  const before = histories.slice(from, to);
  let start = from;
  let last = -1;
  for (let i = from; i < to; i++) {
    const number = own[i - from] as number; // The index is in range, as are those below.
    const digits = Math.floor(number / PLACES);
    histories[i] = before[number - digits * PLACES] as KeyHistory;
    if (digits === last) continue;
    addGroup(groups, { from: start, to: i, depth: depth + DIGITS }, last);
    start = i;
    last = digits;
  }
  addGroup(groups, { from: start, to, depth: depth + DIGITS }, last);
}

/**
 * Skips a group whose keys have ended. Keys are unique, so such a group has only one key and needs
 * no further sorting.
 */
function addGroup(groups: SortRange[], group: SortRange, digits: number): void {
  if (group.to - group.from > 1 && digits % CODES !== 0) groups.push(group);
}

function digitsAt(key: string, depth: number): number {
  let digits = 0;
  for (let i = depth; i < depth + DIGITS; i++) {
    digits = digits * CODES + (i < key.length ? key.charCodeAt(i) + 1 : 0);
  }
  return digits;
}

/** Returns the length of the common prefix of all keys. */
function commonPrefixLength(
  histories: readonly KeyHistory[],
  { from, to, depth }: SortRange,
): number {
  const first = (histories[from] as KeyHistory).key; // The index is in range, as are those below.
  let common = first.length;
  for (let i = from + 1; i < to && common > depth; i++) {
    const { key } = histories[i] as KeyHistory;
    let at = depth;
    while (at < common && at < key.length && key.charCodeAt(at) === first.charCodeAt(at)) at++;
    common = at;
  }
  return common;
}

function insertionSort(histories: KeyHistory[], from: number, to: number): void {
  for (let i = from + 1; i < to; i++) {
    const moved = histories[i] as KeyHistory; // The index is in range.
    let at = i;
    for (; at > from && moved.key < (histories[at - 1] as KeyHistory).key; at--) {
      histories[at] = histories[at - 1] as KeyHistory;
    }
    histories[at] = moved;
  }
}
