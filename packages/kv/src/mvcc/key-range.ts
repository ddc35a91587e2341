/** Ranges of keys. A key is a string with one character per byte. */

/** A range that excludes `end`. If `end` is undefined, the range includes all later keys. */
export interface KeyRange {
  readonly start: string;
  readonly end: string | undefined;
}

/**
 * Converts etcd's range_end. Without a range_end, the range contains only `key`. With "\0", it
 * contains all keys from `key` on.
 */
export function keyRange(key: string, rangeEnd: string): KeyRange {
  if (rangeEnd === "") return { start: key, end: `${key}\0` };
  return { start: key, end: rangeEnd === "\0" ? undefined : rangeEnd };
}

export function isSingleKey({ start, end }: KeyRange): boolean {
  return (
    end !== undefined &&
    end.length === start.length + 1 &&
    end.endsWith("\0") &&
    end.startsWith(start)
  );
}

export function contains({ start, end }: KeyRange, key: string): boolean {
  return key >= start && (end === undefined || key < end);
}

export function overlaps(a: KeyRange, b: KeyRange): boolean {
  return (b.end === undefined || a.start < b.end) && (a.end === undefined || b.start < a.end);
}

/** Subtracts the hidden keys from a range, and returns the remaining parts in order. */
export function subtractRange(range: KeyRange, hidden: KeyRange): readonly KeyRange[] {
  if (!overlaps(range, hidden)) return [range];
  const { start, end } = range;
  const isCut = hidden.end !== undefined && (end === undefined || hidden.end < end);
  return [
    ...(start < hidden.start ? [{ start, end: hidden.start }] : []),
    ...(isCut ? [{ start: hidden.end, end }] : []),
  ];
}
