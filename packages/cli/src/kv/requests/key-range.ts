import { EMPTY_BYTES, prefixEnd } from "@sagong/base";
import { refuseArguments } from "../kv-error.ts";

/**
 * Used as a key, this means the smallest possible key. Used as a range end, it means "up to the
 * last key".
 */
const ZERO_BYTE: Uint8Array = new Uint8Array(1);

export interface KeyRange {
  readonly key: Uint8Array;
  readonly rangeEnd: Uint8Array;
}

/** The key range of `get` and `del`. Throws `KvError` if arguments and flags contradict each other. */
export function keyRange(
  command: "get" | "del",
  operands: readonly Uint8Array[],
  { prefix = false, fromKey = false }: { readonly prefix?: boolean; readonly fromKey?: boolean },
): KeyRange {
  const [key, rangeEnd] = operands;
  if (key === undefined || operands.length > 2) {
    refuseArguments(
      `${command} command needs one argument as key and an optional argument as range_end`,
    );
  }
  if (prefix && fromKey) {
    refuseArguments("`--prefix` and `--from-key` cannot be set at the same time, choose one");
  }
  if (rangeEnd !== undefined) {
    if (prefix || fromKey) {
      refuseArguments(
        "too many arguments, only accept one argument when `--prefix` or `--from-key` is set",
      );
    }
    return { key, rangeEnd };
  }
  if (prefix) return prefixRange(key);
  if (!fromKey) return { key, rangeEnd: EMPTY_BYTES };
  return { key: key.length === 0 ? ZERO_BYTE : key, rangeEnd: ZERO_BYTE };
}

/** All keys with `prefix`. An empty prefix selects all keys. */
export function prefixRange(prefix: Uint8Array): KeyRange {
  if (prefix.length === 0) return { key: ZERO_BYTE, rangeEnd: ZERO_BYTE };
  return { key: prefix, rangeEnd: prefixEnd(prefix) };
}
