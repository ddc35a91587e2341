/** List functions: Kubernetes' own (apiserver/pkg/cel/library/lists.go) and cel-go's (ext/lists.go). */
import { isEqual, compareValues, indexesOf } from "../language/compare.ts";
import type { Extension } from "../language/environment.ts";
import {
  type Costs,
  declareFunction,
  declareMethod,
  NO_EXTENT,
  type Overload,
  traversalCost,
} from "../language/functions.ts";
import { ExprBuilder, type Macro, variableName } from "../language/macros.ts";
import { typeOf } from "../language/type-of.ts";
import { CelError, Duration, isList, NO_OVERLOAD, Uint, type Value } from "../language/values.ts";
import { toDuration } from "../standard/times.ts";
import { checkedInt, checkedUint } from "../standard/integers.ts";

const ORDERED = ["int", "uint", "double", "bool", "duration", "timestamp", "string", "bytes"];
const SUMS: Readonly<Record<string, Value>> = {
  int: 0n,
  uint: new Uint(0n),
  double: 0,
  duration: new Duration(0n),
};

type List = readonly Value[];

const walked: Costs = { cost: (list = NO_EXTENT) => list.size + traversalCost(list.total) };
/** The costs of functions that create a list of the same length. */
const copied: Costs = {
  cost: (list = NO_EXTENT) => list.size + 11,
  size: (list = NO_EXTENT) => list.size,
};
const comparedAll: Costs = {
  ...copied,
  cost: (list = NO_EXTENT) => 2.1 * list.size * list.size + 11,
};
/**
 * Maximum length of `lists.range()`. A longer range would fill the memory before its cost is
 * counted.
 */
const MAX_RANGE = 1_000_000n;

const OF_KUBERNETES: readonly Overload[] = [
  ...ORDERED.flatMap((type) => [
    declareMethod(`list<${type}>.isSorted(): bool`, isSorted, walked),
    declareMethod(
      `list<${type}>.max(): ${type}`,
      (list: List) => findMinOrMax(list, "max", (is) => is > 0),
      walked,
    ),
    declareMethod(
      `list<${type}>.min(): ${type}`,
      (list: List) => findMinOrMax(list, "min", (is) => is < 0),
      walked,
    ),
  ]),
  ...Object.entries(SUMS).map(([type, zero]) =>
    declareMethod(`list<${type}>.sum(): ${type}`, (list: List) => sum(list, zero), walked),
  ),
  declareMethod(
    "list<A>.indexOf(A): int",
    (list: List, item: Value) => BigInt(list.findIndex((one) => isEqual(one, item))),
    walked,
  ),
  declareMethod(
    "list<A>.lastIndexOf(A): int",
    (list: List, item: Value) => BigInt(list.findLastIndex((one) => isEqual(one, item))),
    walked,
  ),
];

/** `list.sortBy(element, key)`. Computes the key once per element. */
const SORT_BY: Macro = {
  name: "sortBy",
  count: 2,
  isMember: true,
  expand: ({ target, args: [element, key], at }) => {
    if (!target || !element || !key) return undefined;
    const variable = variableName(element, "argument must be a simple name");
    const builder = new ExprBuilder(at);
    const name = "@sortList";
    const list = builder.ident(name);
    const keys = builder.fold({
      range: list,
      variable,
      start: builder.list(),
      step: builder.call("_+_", builder.grown, builder.list(key)),
    });
    return builder.bind(name, target, builder.call("lists.@sortBy", list, keys));
  },
};

const OF_LANGUAGE: readonly Overload[] = [
  declareMethod("list<T>.slice(int, int): list<T>", slice, copied),
  declareMethod("list<list<T>>.flatten(): list<T>", (list: List) => flatten(list, 1), copied),
  declareMethod(
    "list<dyn>.flatten(int): list<dyn>",
    (list: List, depth: bigint) =>
      depth < 0n ? new CelError("level must be non-negative") : flatten(list, Number(depth)),
    copied,
  ),
  declareMethod("list<T>.reverse(): list<T>", (list: List) => list.toReversed(), copied),
  declareMethod("list<T>.distinct(): list<T>", distinct, comparedAll),
  ...ORDERED.flatMap((type) => [
    declareMethod(
      `list<${type}>.sort(): list<${type}>`,
      (list: List) => sortBy(list, list),
      comparedAll,
    ),
    declareFunction(`lists.@sortBy(list<T>, list<${type}>): list<T>`, sortBy, comparedAll),
  ]),
  declareFunction("lists.range(int): list<int>", range, {
    cost: (count = NO_EXTENT) => Math.max(0, count.amount) + 11,
    size: (count = NO_EXTENT) => Math.max(0, count.amount),
  }),
];

export const LISTS: Extension = {
  functions: [...OF_KUBERNETES, ...OF_LANGUAGE],
  macros: [SORT_BY],
};

/** Whether the value's type has an order. */
function isComparable(value: Value): boolean {
  return compareValues(value, value) !== undefined;
}

/**
 * Like `compareValues()`, but values that cannot be ordered count as equal, for example a number
 * and NaN.
 */
function compare(a: Value, b: Value): number {
  const is = compareValues(a, b);
  return typeof is === "number" ? is : 0;
}

function isSorted(list: List): Value {
  for (const [i, item] of list.entries()) {
    if (!isComparable(item)) return NO_OVERLOAD;
    if (i > 0 && compare(list[i - 1] ?? null, item) > 0) return false;
  }
  return true;
}

function findMinOrMax(list: List, name: string, isBetter: (order: number) => boolean): Value {
  if (list.length === 0) return new CelError(`${name} called on empty list`);
  if (!list.every(isComparable)) return NO_OVERLOAD;
  return list.reduce((found, item) => (isBetter(compare(item, found)) ? item : found));
}

/** The first item decides the type, because the list may be of type `dyn`. */
function sum(list: List, zero: Value): Value {
  return list.reduce(add, SUMS[typeOf(list[0] ?? zero).kind] ?? zero);
}

function add(a: Value, b: Value): Value {
  if (typeof a === "bigint" && typeof b === "bigint") return checkedInt(a + b);
  if (typeof a === "number" && typeof b === "number") return a + b;
  if (a instanceof Uint && b instanceof Uint) return checkedUint(a.value + b.value);
  if (a instanceof Duration && b instanceof Duration) return toDuration(a.nanos + b.nanos);
  return a instanceof CelError ? a : NO_OVERLOAD;
}

function slice(list: List, start: bigint, end: bigint): Value {
  const cannot = `cannot slice(${start}, ${end}),`;
  if (start < 0n || end < 0n) return new CelError(`${cannot} negative indexes not supported`);
  if (start > end)
    return new CelError(`${cannot} start index must be less than or equal to end index`);
  if (end > list.length) return new CelError(`${cannot} list is length ${list.length}`);
  return list.slice(Number(start), Number(end));
}

function flatten(list: List, depth: number, flat: Value[] = []): List {
  for (const item of list) {
    if (depth > 0 && isList(item)) flatten(item, depth - 1, flat);
    else flat.push(item);
  }
  return flat;
}

function distinct(list: List): List {
  const places = indexesOf(list, list);
  return list.filter((_, i) => places[i] === i);
}

function sortBy(list: List, keys: List): Value {
  const pairs = list.map((item, i) => [keys[i] ?? null, item] as const);
  const [first = 0n] = keys;
  if (!isComparable(first)) return new CelError("list elements must be comparable");
  if (keys.some((key) => typeOf(key) !== typeOf(first)))
    return new CelError("list elements must have the same type");
  return pairs.toSorted(([a], [b]) => compare(a, b)).map(([, item]) => item);
}

function range(count: bigint): Value {
  if (count > MAX_RANGE) return new CelError(`range ${count} exceeds the limit of ${MAX_RANGE}`);
  return Array.from({ length: Math.max(0, Number(count)) }, (_, i) => BigInt(i));
}
