/**
 * Indexes of an indexed job, stored as sorted ranges that do not touch. A million consecutive
 * indexes need no more space than two. Pure.
 */
import { indexRanges } from "@sagong/api/kinds";

export type Indexes = readonly (readonly [first: number, last: number])[];

/**
 * Parses the text form used in the status and in success policies. Indexes that the job no longer
 * has are dropped.
 */
export function parseIndexes(text: string, completions: number): Indexes {
  const ranges = indexRanges(text, Number.POSITIVE_INFINITY)
    .filter(([first]) => first < completions)
    .map(([first, last]) => [first, Math.min(last, completions - 1)] as const);
  return union(ranges, []);
}

export function indexesOf(numbers: readonly number[]): Indexes {
  return union(
    numbers.map((one) => [one, one]),
    [],
  );
}

export function union(one: Indexes, other: Indexes): Indexes {
  const joined: [number, number][] = [];
  for (const [first, last] of [...one, ...other].toSorted(([a], [b]) => a - b)) {
    const previous = joined.at(-1);
    if (previous && first <= previous[1] + 1) previous[1] = Math.max(previous[1], last);
    else joined.push([first, last]);
  }
  return joined;
}

export function countOf(indexes: Indexes): number {
  return indexes.reduce((sum, [first, last]) => sum + last - first + 1, 0);
}

export function hasIndex(indexes: Indexes, index: number): boolean {
  return indexes.some(([first, last]) => first <= index && index <= last);
}

/** Number of indexes that are in both sets. */
export function countCommon(one: Indexes, other: Indexes): number {
  return countOf(one) + countOf(other) - countOf(union(one, other));
}

/**
 * Formats indexes like `1,3-5,7`. Two consecutive indexes are listed separately, not as a range.
 */
export function indexesText(indexes: Indexes): string {
  return indexes
    .map(([first, last]) => {
      if (last === first) return String(first);
      return `${first}${last === first + 1 ? "," : "-"}${last}`;
    })
    .join(",");
}

/** The first `count` indexes that are not taken. */
export function firstFreeIndexes(
  taken: Indexes,
  { count, completions }: { readonly count: number; readonly completions: number },
): readonly number[] {
  const free: number[] = [];
  let next = 0;
  for (const [first, last] of [...taken, [completions, completions] as const]) {
    for (; next < Math.min(first, completions) && free.length < count; next++) free.push(next);
    next = Math.max(next, last + 1);
  }
  return free;
}
