/** Lists as sets (cel-go, ext/sets.go). */
import { indexesOf } from "../language/compare.ts";
import { type Costs, declareFunction, NO_EXTENT, type Overload } from "../language/functions.ts";
import type { Value } from "../language/values.ts";

type List = readonly Value[];

function pairwiseCosts(times: number): Costs {
  return { cost: (a = NO_EXTENT, b = NO_EXTENT) => a.size * b.size * times + 1 };
}

function contains(list: List, others: List): boolean {
  return !indexesOf(others, list).includes(-1);
}

export const SETS: readonly Overload[] = [
  declareFunction("sets.contains(list<T>, list<T>): bool", contains, pairwiseCosts(1)),
  declareFunction(
    "sets.equivalent(list<T>, list<T>): bool",
    (a: List, b: List) => contains(a, b) && contains(b, a),
    pairwiseCosts(2),
  ),
  declareFunction(
    "sets.intersects(list<T>, list<T>): bool",
    (a: List, b: List) => indexesOf(b, a).some((at) => at !== -1),
    pairwiseCosts(1),
  ),
];
