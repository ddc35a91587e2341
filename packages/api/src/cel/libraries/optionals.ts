/** Optional values: `a.?b.orValue(0)` (cel-go, cel/library.go). */
import { isEqual } from "../language/compare.ts";
import { type Extension } from "../language/environment.ts";
import { declareFunction, declareMethod } from "../language/functions.ts";
import { OPTIONAL_MACROS } from "../language/macros.ts";
import { FIRST_TIME } from "../standard/times.ts";
import {
  CelError,
  Duration,
  isList,
  MapValue,
  NO_OVERLOAD,
  ObjectValue,
  Optional,
  Timestamp,
  Uint,
  type Value,
} from "../language/values.ts";

export const OPTIONALS: Extension = {
  macros: OPTIONAL_MACROS,
  functions: [
    declareFunction("optional.of(V): optional<V>", (value: Value) => new Optional(value)),
    declareFunction("optional.ofNonZeroValue(V): optional<V>", (value: Value) =>
      isZero(value) ? Optional.none : new Optional(value),
    ),
    declareFunction("optional.none(): optional<V>", () => Optional.none),
    declareFunction("optional.unwrap(list<optional<V>>): list<V>", unwrap),
    declareMethod("list<optional<V>>.unwrapOpt(): list<V>", unwrap),
    declareMethod("optional<V>.value(): V", ({ value }: Optional) =>
      value === undefined ? DEREFERENCE : value,
    ),
    declareMethod("optional<V>.hasValue(): bool", ({ value }: Optional) => value !== undefined),
    declareMethod(
      "list<V>.first(): optional<V>",
      ([value]: readonly Value[]) => new Optional(value),
    ),
    declareMethod(
      "list<V>.last(): optional<V>",
      (list: readonly Value[]) => new Optional(list.at(-1)),
    ),
    // Declared for the type checker only. The planner evaluates these operators itself.
    declareMethod("optional<V>.or(optional<V>): optional<V>", () => NO_OVERLOAD),
    declareMethod("optional<V>.orValue(V): V", () => NO_OVERLOAD),
    declareFunction("_[?_](list<V>, int): optional<V>", () => NO_OVERLOAD),
    declareFunction("_[?_](optional<list<V>>, int): optional<V>", () => NO_OVERLOAD),
    declareFunction("_[?_](map<K, V>, K): optional<V>", () => NO_OVERLOAD),
    declareFunction("_[?_](optional<map<K, V>>, K): optional<V>", () => NO_OVERLOAD),
    declareFunction("_[_](optional<list<V>>, int): optional<V>", () => NO_OVERLOAD),
    declareFunction("_[_](optional<map<K, V>>, K): optional<V>", () => NO_OVERLOAD),
  ],
};

const DEREFERENCE = new CelError("optional.none() dereference");
const ZEROS: readonly Value[] = [false, 0n, "", null, new Duration(0n), new Timestamp(FIRST_TIME)];

function isZero(value: Value): boolean {
  if (isList(value) || value instanceof Uint8Array) return value.length === 0;
  if (value instanceof MapValue) return value.size === 0;
  if (value instanceof ObjectValue) return value.isZero;
  if (value instanceof Uint) return value.value === 0n;
  return ZEROS.some((zero) => isEqual(zero, value));
}

function unwrap(list: readonly Value[]): Value {
  if (!list.every((one) => one instanceof Optional)) return NO_OVERLOAD;
  return list.flatMap(({ value }) => (value === undefined ? [] : [value]));
}
