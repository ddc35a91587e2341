import { checkString, encodeUtf8, prefixEnd } from "@sagong/base";

/** Selects keys: one key, all keys with a prefix, or a range. */
export type KeyRange =
  | string
  /** All keys with this prefix. `""`: all keys. */
  | { readonly prefix: string }
  /** Keys from `from` up to `to`, which is exclusive. Keys are ordered by their bytes. */
  | { readonly from: string; readonly to: string };

/** A range in the format of etcd's messages. */
export interface RangeBounds {
  readonly key: Uint8Array;
  /** The end of the range. If it is undefined, the range is only `key`. */
  readonly rangeEnd?: Uint8Array;
}

/** etcd's notation for "starting at the first key". */
const FIRST_KEY: Uint8Array = Uint8Array.of(0);

/** Throws `TypeError` if a part of the range is missing. */
export function boundsOf(range: KeyRange): RangeBounds {
  if (typeof range !== "object" || range === null) return { key: encodeKey("key", range) };
  if ("prefix" in range) {
    const prefix = encodeKey("prefix", range.prefix);
    return { key: prefix.length === 0 ? FIRST_KEY : prefix, rangeEnd: prefixEnd(prefix) };
  }
  const from = encodeKey("from", range.from);
  return { key: from.length === 0 ? FIRST_KEY : from, rangeEnd: encodeKey("to", range.to) };
}

/** Encodes a key or a part of one. Throws `TypeError` if it is not a string. */
export function encodeKey(field: string, key: string): Uint8Array {
  return encodeUtf8(checkString(field, key));
}
