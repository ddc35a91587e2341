/** CEL as Kubernetes has it: parser, type checker, cost estimate and all functions. */
import {
  CelError,
  compile,
  CostExceeded,
  estimateCost,
  jsonOf,
  kubernetesEnvironment,
  typeText,
  Uint,
  type Value,
} from "@sagong/api/cel";
import { compareExpressions } from "../cel-comparison.ts";
import { CEL_TYPES, expression } from "../cel-expressions.ts";
import type { Dice } from "../dice.ts";
import { mutate, nest } from "../mutate.ts";
import { expectSame, CheckFailure, type Target, tryParse } from "../target.ts";

/** A tenth of Kubernetes' limit for one expression. */
const COST_MAX = 100_000;
const WORDS = [
  ..."()[]{}.,:?!-+*/%<>'\"\\`ux0".split(""),
  "&&",
  "||",
  " in ",
  "has(",
  "null",
  "//",
  "\\U",
  "\n",
  ".?",
  "e9",
];
const NESTINGS = [
  ["", ".map(x, '%s%s'.format([x, x]))"],
  ["", ".map(x, [x, x])"],
  ["", ".map(x, [1, 2, 3].map(y, x))"],
  ["", ".map(x, {'a': x, 'b': x})"],
  ["(", ")"],
  ["[", "]"],
  ["{1: ", "}"],
  ["!", ""],
  ["-", ""],
  ["dyn(", ")"],
  ["", ".a"],
  ["", "[0]"],
  ["1 + ", ""],
  ["true ? 1 : ", ""],
  ["true && ", ""],
  ["[1, 2].map(x, ", ")"],
  ["[", "].map(x, [x, x])"],
  ["[", "].map(x, {x: x})[0]"],
  ["[", "].map(x, x + x)[0]"],
  ["optional.of(", ")"],
] as const;
const JS_TYPES: Readonly<Record<string, string>> = {
  bool: "boolean",
  int: "bigint",
  double: "number",
  string: "string",
};

export const target: Target = {
  makeCase(dice) {
    const text = expression(dice, dice.pick(CEL_TYPES), 1 + dice.below(3));
    const valid = dice.oneIn(100) ? deepExpression(dice, text) : text;
    const input = dice.oneIn(3) ? mutate(dice, valid, WORDS) : Buffer.from(valid);
    return { input, check: (bytes) => check(bytes.toString()) };
  },
  comparedEvery: 40,
  compare: compareExpressions,
  // Each comparison starts a server.
  batchCases: 5_000,
};

function deepExpression(dice: Dice, text: string): string {
  const deep = nest(dice, dice.pick(NESTINGS), dice.pick([text, `[${text}]`]));
  return dice.pick([
    deep,
    `${deep} == ${deep}`,
    `(${deep}).flatten(99)`,
    `'%s'.format([${deep}])`,
    `[${deep}, [], [], [], []].distinct()`,
  ]);
}

function check(text: string): boolean {
  const compiled = compile(text, kubernetesEnvironment());
  if ("error" in compiled) return false;
  const { program } = compiled;
  const estimate = estimateCost(program.checked, kubernetesEnvironment(), { unknownSize: 1_000 });
  if (!(estimate >= 0)) throw new CheckFailure("has no estimate", estimate);
  const result = tryParse(CostExceeded, () => program.evaluate({}, COST_MAX));
  if (!result) return true;
  if (!(result.cost <= COST_MAX)) throw new CheckFailure("passes its cost limit", result.cost);
  // Callers convert the results to JSON. The cost limit must bound that work, too.
  jsonOf(result.value);
  // A value of type dyn may be anything, also where the checker has assumed a type.
  if (!text.includes("dyn")) checkType(result.value, typeText(program.checked.type));
  expectSame("has another cost the second time", program.evaluate({}, COST_MAX).cost, result.cost);
  return true;
}

function checkType(value: Value, type: string): void {
  if (value instanceof CelError) return;
  const isWrong =
    (type in JS_TYPES && JS_TYPES[type] !== typeof value) ||
    (typeof value === "bigint" && value !== BigInt.asIntN(64, value)) ||
    (value instanceof Uint && value.value !== BigInt.asUintN(64, value.value));
  if (isWrong) throw new CheckFailure("returns a value outside its type", type, value);
}
