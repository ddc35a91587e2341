/** Finds the parts in which two texts differ, word by word. Pure. */
import { diffArrays } from "diff";

/** Positions of characters. `end` is exclusive. */
export interface TextRange {
  readonly start: number;
  readonly end: number;
}

/** A part of the old text and its replacement. One of the two can be empty. */
export interface TextDifference {
  readonly before: TextRange;
  readonly after: TextRange;
}

/**
 * Maximum number of removed and added words that are matched with each other. It bounds time and
 * memory for texts that have little in common.
 */
const MAX_EDITS = 400;

/**
 * All differences, in the order of the text. With more than `MAX_EDITS` changed words, only the
 * beginnings of the texts are compared, and the rest is reported as one difference.
 */
export function textDifferences(before: string, after: string): readonly TextDifference[] {
  const shorter = Math.min(before.length, after.length);
  let start = 0;
  while (start < shorter && before[start] === after[start]) start++;
  let same = 0;
  while (same < shorter - start && before.at(-1 - same) === after.at(-1 - same)) same++;
  const old = wordsOf(before.slice(start, before.length - same));
  const now = wordsOf(after.slice(start, after.length - same));
  const found: TextDifference[] = [];
  let [atOld, atNow] = [start, start];
  /**
   * Adds a difference from the current positions to the given ends. If the previous difference is
   * adjacent, extends it instead.
   */
  const add = (oldEnd: number, nowEnd: number): void => {
    const last = found.at(-1)?.before.end === atOld ? found.pop() : undefined;
    found.push({
      before: { start: last?.before.start ?? atOld, end: oldEnd },
      after: { start: last?.after.start ?? atNow, end: nowEnd },
    });
  };
  const changes =
    diffArrays(old, now, { maxEditLength: MAX_EDITS }) ??
    diffArrays(old.slice(0, MAX_EDITS / 2), now.slice(0, MAX_EDITS / 2));
  for (const { value, added, removed } of changes) {
    const { length } = value.join("");
    const [oldEnd, nowEnd] = [atOld + (added ? 0 : length), atNow + (removed ? 0 : length)];
    if (added || removed) add(oldEnd, nowEnd);
    [atOld, atNow] = [oldEnd, nowEnd];
  }
  const [oldEnd, nowEnd] = [before.length - same, after.length - same];
  if (atOld < oldEnd || atNow < nowEnd) add(oldEnd, nowEnd);
  return found;
}

const wordsOf = (text: string): string[] => text.match(/\w+|\s+|[^\w\s]/g) ?? [];
