/** Equality and order of values. Numbers of different types are compared by value. */
import { hashesOf } from "./hashes.ts";
import {
  CelError,
  Duration,
  isList,
  MapValue,
  ObjectValue,
  OpaqueValue,
  Optional,
  Timestamp,
  TypeValue,
  Uint,
  UnorderedList,
  type Value,
} from "./values.ts";

export function isEqual(a: Value, b: Value): boolean {
  if (a === b) return true;
  const [x, y] = [numberOf(a), numberOf(b)];
  if (x !== undefined || y !== undefined) return x !== undefined && y !== undefined && x == y; // oxlint-disable-line eqeqeq -- a bigint and a number of one value
  if (a instanceof UnorderedList) return isList(b) && isEqualSet(a, b);
  if (isList(a)) {
    return isList(b) && a.length === b.length && a.every((item, i) => isEqual(item, b[i] ?? null));
  }
  if (a instanceof MapValue) return b instanceof MapValue && isEqualMap(a, b);
  if (a instanceof Uint8Array)
    return b instanceof Uint8Array && a.length === b.length && a.every((byte, i) => byte === b[i]);
  if (a instanceof Timestamp) return b instanceof Timestamp && a.nanos === b.nanos;
  if (a instanceof Duration) return b instanceof Duration && a.nanos === b.nanos;
  if (a instanceof TypeValue) return b instanceof TypeValue && a.equals(b);
  if (a instanceof Optional) return b instanceof Optional && isEqualOptional(a, b);
  if (a instanceof ObjectValue) return b instanceof ObjectValue && a.equals(b);
  if (a instanceof OpaqueValue) return b instanceof OpaqueValue && a.equals(b);
  return false;
}

function isEqualSet(a: UnorderedList, b: readonly Value[]): boolean {
  return a.length === b.length && !indexesOf(a, b, isEqual).includes(-1);
}

/** If either list has at most this many items, comparing all pairs is faster than hashing. */
const SHORT_ITEMS = 4;

/** Returns the index of each wanted value's first match in the list, or -1 if there is no match. */
export function indexesOf(
  wanted: readonly Value[],
  list: readonly Value[],
  matches: (value: Value, item: Value) => boolean = (value, item) => isEqual(item, value),
): readonly number[] {
  if (Math.min(wanted.length, list.length) <= SHORT_ITEMS)
    return wanted.map((value) => list.findIndex((item) => matches(value, item)));
  const hashes = hashesOf([...list, ...wanted]);
  const groups = Map.groupBy(list.keys(), (at) => hashes[at]);
  return wanted.map(
    (value, i) =>
      groups.get(hashes[list.length + i])?.find((at) => matches(value, list[at] ?? null)) ?? -1,
  );
}

/**
 * Concatenates two lists. A set gets each new item once. In a list with keys, an item of `b`
 * replaces the last item of `a` with its key. All others are appended, even if their keys repeat.
 */
export function union(a: readonly Value[], b: readonly Value[]): readonly Value[] {
  if (!(a instanceof UnorderedList)) return [...a, ...b];
  const { keyOf } = a;
  if (!keyOf) {
    const firsts = indexesOf(b, [...a, ...b]);
    // NaN does not find itself.
    const added = b.filter((_, i) => firsts[i] === a.length + i || firsts[i] === -1);
    return UnorderedList.with([...a, ...added]);
  }
  const items = UnorderedList.with(a, keyOf);
  const [keysA, keysB] = [a.map((item) => keyOf(item)), b.map((item) => keyOf(item))];
  for (const [i, fromEnd] of indexesOf(keysB, keysA.toReversed()).entries())
    items[fromEnd === -1 ? items.length : a.length - 1 - fromEnd] = b[i] ?? null;
  return items;
}

function isEqualMap(a: MapValue, b: MapValue): boolean {
  if (a.size !== b.size) return false;
  for (const key of a.keys()) {
    const [mine, other] = [a.get(key), b.get(key)];
    if (mine === undefined || other === undefined || !isEqual(mine, other)) return false;
  }
  return true;
}

function isEqualOptional(a: Optional, b: Optional): boolean {
  if (a.value === undefined || b.value === undefined) return a.value === b.value;
  return isEqual(a.value, b.value);
}

/** The number, or undefined if the value is not a number. */
function numberOf(value: Value): bigint | number | undefined {
  if (typeof value === "bigint" || typeof value === "number") return value;
  return value instanceof Uint ? value.value : undefined;
}

/**
 * Returns a negative number, 0 or a positive number. Returns undefined if the values cannot be
 * ordered.
 */
export function compareValues(a: Value, b: Value): number | CelError | undefined {
  const [x, y] = [numberOf(a), numberOf(b)];
  if (x !== undefined && y !== undefined) {
    if (Number.isNaN(x) || Number.isNaN(y)) return new CelError("NaN values cannot be ordered");
    // An int that is compared with a double is converted to the nearest double.
    const [left, right] = typeof x === typeof y ? [x, y] : [Number(x), Number(y)];
    return left < right ? -1 : left > right ? 1 : 0;
  }
  if (typeof a === "string" && typeof b === "string") return compareText(a, b);
  if (typeof a === "boolean" && typeof b === "boolean") return Number(a) - Number(b);
  if (a instanceof Uint8Array && b instanceof Uint8Array) return compareBytes(a, b);
  const isTime =
    (a instanceof Timestamp && b instanceof Timestamp) ||
    (a instanceof Duration && b instanceof Duration);
  if (isTime) return a.nanos < b.nanos ? -1 : a.nanos > b.nanos ? 1 : 0;
  return undefined;
}

/**
 * Compares by code points, like UTF-8. JavaScript compares UTF-16 units, which gives another order
 * for some characters.
 */
function compareText(a: string, b: string): number {
  if (a === b) return 0;
  for (let i = 0; i < a.length && i < b.length; i++) {
    if (a.charCodeAt(i) === b.charCodeAt(i)) continue;
    const [x = 0, y = 0] = [a.codePointAt(i), b.codePointAt(i)];
    return x - y;
  }
  return a.length - b.length;
}

function compareBytes(a: Uint8Array, b: Uint8Array): number {
  for (const [i, byte] of a.entries()) {
    const other = b[i];
    if (other === undefined) return 1;
    if (byte !== other) return byte - other;
  }
  return a.length - b.length;
}
