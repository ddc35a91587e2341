import {
  type Costs,
  declareFunction,
  declareMethod,
  NO_EXTENT,
  ONE,
  type Overload,
  traversalCost,
} from "../language/functions.ts";
import { CelError, type Value } from "../language/values.ts";
import { compilePattern } from "./pattern.ts";

const searched: Costs = {
  cost: (text = NO_EXTENT, part = NO_EXTENT) => traversalCost(text.size) * traversalCost(part.size),
};
const compared: Costs = { cost: (_, part = NO_EXTENT) => traversalCost(part.size) };
const PATTERN_FACTOR = 0.25;
export const MATCHED: Costs = {
  cost: (text = NO_EXTENT, expression = NO_EXTENT) =>
    traversalCost(text.size + 1) * Math.ceil(expression.size * PATTERN_FACTOR),
};

export const TEXT_FUNCTIONS: readonly Overload[] = [
  declareMethod("string.contains(string): bool", (a: string, b: string) => a.includes(b), searched),
  declareMethod(
    "string.startsWith(string): bool",
    (a: string, b: string) => a.startsWith(b),
    compared,
  ),
  declareMethod("string.endsWith(string): bool", (a: string, b: string) => a.endsWith(b), compared),
  declareMethod("string.matches(string): bool", matches, MATCHED),
  declareFunction("matches(string, string): bool", matches, { ...MATCHED, estimate: ONE }),
];

function matches(text: string, expression: string): Value {
  const compiled = compilePattern(expression);
  return compiled instanceof CelError ? compiled : compiled.test(text);
}
