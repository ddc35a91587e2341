/** Compares our results of CEL expressions with those of kube-apiserver. */
import {
  CelError,
  compile,
  CostExceeded,
  isList,
  kubernetesEnvironment,
  typeText,
  Uint,
  type Value,
} from "@sagong/api/cel";
import { evaluateRulesOnServer } from "./cel-judge.ts";
import { type Comparison, CheckFailure, tryParse } from "./target.ts";

type Outcome = "is refused" | "fails" | "has our value" | "has another value";

interface RuleCheck {
  readonly input: Buffer;
  readonly rule: string;
  readonly ours: Outcome;
  readonly detail: string;
}

const COST_MAX = 1_000;
const TEXT_BYTES_MAX = 400;
/** Reasons for which kube-apiserver refuses an expression that we compile. */
const THEIR_REFUSALS = [
  // We find these mistakes at run time, or accept them.
  /instantiation failed|invalid \w+ (?:literal|argument)|expected type .*dyn/,
  /too many arguments supplied to string\.format|error during formatting/,
  /overload for '-_' applied to '\(duration\)'/,
  // The installed release lacks these functions.
  /undeclared reference to '(?:distinct|flatten|lists|reverse|slice|sort|first|last|unwrap)|for 'sign'/,
];
/** Expressions whose result depends on details of Go's implementation. */
const NOT_COMPARED = [
  // Go walks a map in random order.
  /\{.*\.map\(/s,
  // kube-apiserver has no limit for these sizes, and would run out of time or memory.
  /[.e]9{6}|lists\.range.*\d{7}/s,
  // The result depends on Go's internal representation of the quantity.
  /\.(?:isInteger|asInteger|asApproximateFloat)\(/,
  // Go reads most quantities without digits as 0, such as `.` and `Ki`. We refuse them.
  /uantity\('(?!')[+-]?\.?(?:[numkMGTPE]|[KMGT]i|[eE][+-]?\d+)?'/,
  // A part of a text may be such a quantity, too.
  /uantity\(.*\.(?:charAt|substring|replace|split|find)/s,
  // The checker assumes that items of an open type are ints, as after `dyn(a).reverse()`. Only Go
  // then refuses items of other types at run time.
  /dyn\(.*\.\w+\([^()]*\)\)*\.(?:max|min|sum|isSorted|sort)\(/s,
  // Go finds no field in an optional that is an item of a list, although its checker allows it.
  /optional\..*\]\)*\.\w+(?![\w(])/s,
  // Go accepts other types than the declared ones, and an hour with one digit.
  /dyn\(.*\)\)\.or(?:Value)?\(|null|T\d:/,
];

export async function compareExpressions(inputs: readonly Buffer[]): Promise<Comparison> {
  const questions = inputs.flatMap((input) => ruleCheckOf(input) ?? []);
  const verdicts = await evaluateRulesOnServer(questions.map(({ rule }) => rule));
  const judged = questions.filter(
    ({ rule }) => !/cost|unsupported conversion|^unjudged$/.test(verdicts.get(rule) ?? "unjudged"),
  );
  const differences = judged.flatMap(({ input, rule, ours, detail }) => {
    const verdict = verdicts.get(rule) ?? "";
    const theirs = outcomeOf(verdict);
    // The two implementations may report different mistakes in the same expression.
    const isKnown = /must evaluate to a bool/.test(verdict)
      ? /invalid \w+ argument/.test(detail)
      : theirs === "is refused" && THEIR_REFUSALS.some((reason) => reason.test(verdict));
    if (theirs === ours || isKnown) return [];
    const fault = new CheckFailure(
      `${theirs} in kube-apiserver, but ${ours} here`,
      detail,
      verdict.replace(/^.*"[},]: /, ""),
    );
    return [{ input, fault }];
  });
  return { compared: judged.length, differences };
}

function outcomeOf(verdict: string): Outcome {
  if (verdict === "") return "has our value";
  if (/compilation failed|instantiation failed|Required value/.test(verdict)) return "is refused";
  return /": does not hold$|must evaluate to a bool/.test(verdict) ? "has another value" : "fails";
}

/** Builds a rule that is true if the expression evaluates to the value that we computed. */
function ruleCheckOf(input: Buffer): RuleCheck | undefined {
  const text = input.toString();
  if (input.length > TEXT_BYTES_MAX || NOT_COMPARED.some((form) => form.test(text)))
    return undefined;
  const compiled = compile(text, kubernetesEnvironment());
  if ("error" in compiled) {
    // kube-apiserver refuses the name `timestamp` only after it has checked that the rule is a bool.
    const rule = compiled.error.includes("undeclared reference") ? `size([${text}\n]) == 1` : text;
    return { input, rule, ours: "is refused", detail: compiled.error };
  }
  // In Go, a conditional removes one level from an optional that contains an optional.
  for (const [expr, type] of compiled.program.checked.types) {
    const isConditional = expr.kind === "call" && expr.name === "_?_:_";
    if (isConditional && typeText(type).startsWith("optional_type(optional_type("))
      return undefined;
  }
  const result = tryParse(CostExceeded, () => compiled.program.evaluate({}, COST_MAX));
  if (!result) return undefined;
  const { value } = result;
  // Go keeps the last of two equal keys, and takes keys of any type. The specification allows neither.
  if (value instanceof CelError && /repeated key|unsupported key type/.test(value.message))
    return undefined;
  const detail = value instanceof CelError ? value.message : literalOf(value);
  const hasLiteral = !(value instanceof CelError) && detail !== undefined;
  const rule = hasLiteral ? `dyn(${text}\n) == ${detail}` : `size([${text}\n]) == 1`;
  return {
    input,
    rule,
    ours: value instanceof CelError ? "fails" : "has our value",
    detail: detail ?? "",
  };
}

/**
 * Returns undefined for values that have no literal. For those values, the comparison only checks
 * that there is no error.
 */
function literalOf(value: Value): string | undefined {
  const hex = (code: number, digits: number): string => code.toString(16).padStart(digits, "0");
  if (typeof value === "boolean" || typeof value === "bigint") return String(value);
  if (typeof value === "number") return Number.isFinite(value) ? value.toExponential() : undefined;
  if (value instanceof Uint) return `${value.value}u`;
  if (value instanceof Uint8Array)
    return `b'${Array.from(value, (byte) => `\\x${hex(byte, 2)}`).join("")}'`;
  if (typeof value === "string")
    return `'${value.replaceAll(/[^ -&(-[\]-~]/gu, (char) => `\\U${hex(char.codePointAt(0) ?? 0, 8)}`)}'`;
  const items = isList(value) ? value.map(literalOf) : [undefined];
  return items.includes(undefined)
    ? undefined
    : `[${items.map((item) => `dyn(${item})`).join(", ")}]`;
}
