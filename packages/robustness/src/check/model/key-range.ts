/** The keys that a request names with `key` and `range_end`, as in etcd. */
export interface KeyRange {
  readonly key: string;
  readonly rangeEnd?: string | undefined;
}

/** The `range_end` that means "to the end of all keys". */
const TO_THE_END = "\0";

export const ALL_KEYS: KeyRange = { key: "\0", rangeEnd: TO_THE_END };

export function isInRange({ key, rangeEnd }: KeyRange, candidate: string): boolean {
  if (rangeEnd === undefined || rangeEnd === "") return candidate === key;
  return candidate >= key && (rangeEnd === TO_THE_END || candidate < rangeEnd);
}

/** Matches the padding of a long key. */
const PADDING = /~{8,}/;

/** Returns a key as printable text of a readable length. */
export function describeKey(key: string): string {
  return JSON.stringify(key).slice(1, -1).replace(PADDING, "~…");
}
