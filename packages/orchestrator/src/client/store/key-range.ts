import { encodeUtf8, prefixEnd } from "@sagong/base";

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

export function boundsOf(range: KeyRange): RangeBounds {
  if (typeof range === "string") return { key: encodeUtf8(range) };
  if ("prefix" in range) {
    const prefix = encodeUtf8(range.prefix);
    return { key: prefix.length === 0 ? FIRST_KEY : prefix, rangeEnd: prefixEnd(prefix) };
  }
  const { from, to } = range;
  return { key: from === "" ? FIRST_KEY : encodeUtf8(from), rangeEnd: encodeUtf8(to) };
}
