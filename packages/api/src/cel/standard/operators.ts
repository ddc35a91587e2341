/** Operators: arithmetic, comparison and others (cel-go, common/stdlib/standard.go). */
import { concatBytes } from "@sagong/base";
import { isEqual, compareValues, union } from "../language/compare.ts";
import {
  type Cost,
  type Costs,
  declareFunction,
  declareMethod,
  NO_EXTENT,
  type Overload,
  traversalCost,
} from "../language/functions.ts";
import {
  CelError,
  type MapValue,
  NO_OVERLOAD,
  type PlainMap,
  type Uint,
  type Value,
} from "../language/values.ts";
import { checkedInt, checkedUint } from "./integers.ts";

/** A comparison reads only as far as the shorter value goes. */
const compared: Costs = {
  cost: (a = NO_EXTENT, b = NO_EXTENT) => traversalCost(Math.min(a.size, b.size)),
};
const together: Cost = (a = NO_EXTENT, b = NO_EXTENT) => a.size + b.size;
const joined: Costs = { cost: (...parts) => traversalCost(together(...parts)), size: together };

const ORDERED = ["bool", "int", "uint", "double", "string", "bytes", "timestamp", "duration"];
const NUMBERS = ["int", "uint", "double"];
const PAIRS = [
  ...ORDERED.map((type) => [type, type] as const),
  ...NUMBERS.flatMap((a) => NUMBERS.filter((b) => a !== b).map((b) => [a, b] as const)),
];
const COMPARISONS: Readonly<Record<string, (order: number) => boolean>> = {
  "_<_": (is) => is < 0,
  "_<=_": (is) => is <= 0,
  "_>_": (is) => is > 0,
  "_>=_": (is) => is >= 0,
};

const COMPARING: readonly Overload[] = [
  declareFunction("_==_(A, A): bool", isEqual, compared),
  declareFunction("_!=_(A, A): bool", (a: Value, b: Value) => !isEqual(a, b), compared),
  ...Object.entries(COMPARISONS).flatMap(([name, holds]) =>
    PAIRS.map(([left, right]) =>
      declareFunction(
        `${name}(${left}, ${right}): bool`,
        (a: Value, b: Value) => {
          const is = compareValues(a, b);
          return typeof is === "number" ? holds(is) : (is ?? NO_OVERLOAD);
        },
        left === "string" || left === "bytes" ? compared : {},
      ),
    ),
  ),
];

type Pair = readonly [Uint, Uint];

const ARITHMETIC: readonly Overload[] = [
  declareFunction("_+_(int, int): int", (a: bigint, b: bigint) => checkedInt(a + b)),
  declareFunction("_-_(int, int): int", (a: bigint, b: bigint) => checkedInt(a - b)),
  declareFunction("_*_(int, int): int", (a: bigint, b: bigint) => checkedInt(a * b)),
  declareFunction("_/_(int, int): int", (a: bigint, b: bigint) =>
    b === 0n ? BY_ZERO : checkedInt(a / b),
  ),
  declareFunction("_%_(int, int): int", (a: bigint, b: bigint) =>
    b === 0n ? MODULUS_BY_ZERO : a % b,
  ),
  declareFunction("-_(int): int", (a: bigint) => checkedInt(-a)),
  declareFunction("_+_(uint, uint): uint", (...[a, b]: Pair) => checkedUint(a.value + b.value)),
  declareFunction("_-_(uint, uint): uint", (...[a, b]: Pair) => checkedUint(a.value - b.value)),
  declareFunction("_*_(uint, uint): uint", (...[a, b]: Pair) => checkedUint(a.value * b.value)),
  declareFunction("_/_(uint, uint): uint", (...[a, b]: Pair) =>
    b.value === 0n ? BY_ZERO : checkedUint(a.value / b.value),
  ),
  declareFunction("_%_(uint, uint): uint", (...[a, b]: Pair) =>
    b.value === 0n ? MODULUS_BY_ZERO : checkedUint(a.value % b.value),
  ),
  declareFunction("_+_(double, double): double", (a: number, b: number) => a + b),
  declareFunction("_-_(double, double): double", (a: number, b: number) => a - b),
  declareFunction("_*_(double, double): double", (a: number, b: number) => a * b),
  declareFunction("_/_(double, double): double", (a: number, b: number) => a / b),
  declareFunction("-_(double): double", (a: number) => -a),
];

const BY_ZERO = new CelError("division by zero");
const MODULUS_BY_ZERO = new CelError("modulus by zero");

const COLLECTIONS: readonly Overload[] = [
  declareFunction("_+_(string, string): string", (a: string, b: string) => a + b, joined),
  declareFunction(
    "_+_(bytes, bytes): bytes",
    (a: Uint8Array, b: Uint8Array) => concatBytes([a, b]),
    joined,
  ),
  declareFunction("_+_(list<A>, list<A>): list<A>", union, {
    // Deliberately not the constant `ONE`. The lists are copied, so `chargeForItems` must charge for
    // long lists.
    cost: () => 1,
    size: together,
  }),
  declareFunction(
    "@in(A, list<A>): bool",
    (item: Value, list: readonly Value[]) => list.some((one) => isEqual(one, item)),
    { cost: (_, list = NO_EXTENT) => list.size },
  ),
  declareFunction("@in(A, map<A, B>): bool", (key: Value, map: MapValue) => map.has(key)),
  declareFunction("!_(bool): bool", (is: boolean) => !is),
  // Declared for the type checker only. The planner evaluates these operators itself.
  declareFunction("_[_](list<A>, int): A", noOverload),
  declareFunction("_[_](map<A, B>, A): B", noOverload),
  declareFunction("_&&_(bool, bool): bool", noOverload),
  declareFunction("_||_(bool, bool): bool", noOverload),
  declareFunction("_?_:_(bool, A, A): A", noOverload),
  declareFunction("@not_strictly_false(bool): bool", noOverload),
];

function noOverload(): Value {
  return NO_OVERLOAD;
}

const SIZED: readonly Overload[] = ["string", "bytes", "list<A>", "map<A, B>"].flatMap((type) => [
  declareFunction(`size(${type}): int`, sizeOf),
  declareMethod(`${type}.size(): int`, sizeOf),
]);

function sizeOf(value: MapValue | Uint8Array | string | readonly Value[]): bigint {
  if (typeof value === "string") return BigInt(Array.from(value).length);
  return BigInt("length" in value ? value.length : value.size);
}

export const OPERATORS: readonly Overload[] = [
  ...COMPARING,
  ...ARITHMETIC,
  ...COLLECTIONS,
  ...SIZED,
];

/** Adds entries to the map that a fold builds. The map is not shared yet, so it can grow in place. */
export const MAP_GROWTH: readonly Overload[] = [
  declareFunction(
    "cel.@mapInsert(map<K, V>, K, V): map<K, V>",
    (map: PlainMap, key: Value, value: Value) => map.insert(key, value),
  ),
  declareFunction(
    "cel.@mapInsert(map<K, V>, map<K, V>): map<K, V>",
    (map: PlainMap, added: MapValue) => {
      for (const key of added.keys()) {
        const grown = map.insert(key, added.get(key) ?? null);
        if (grown instanceof CelError) return grown;
      }
      return map;
    },
  ),
];
