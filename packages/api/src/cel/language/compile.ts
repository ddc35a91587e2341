/** Compiles the text of an expression to a program: parse, check, plan. */
import { check, type CheckedExpression } from "./checker.ts";
import type { Environment } from "./environment.ts";
import { checkLiterals } from "./check-literals.ts";
import { chargeForItems } from "./nested-cost.ts";
import { parse } from "./parser.ts";
import { plan } from "./plan.ts";
import { type Inputs, Run } from "./run.ts";
import { errorsText, ExpressionSyntaxError } from "./source-error.ts";
import type { Value } from "./values.ts";

export interface Program {
  readonly checked: CheckedExpression;
  /** Throws `CostExceeded` if the cost exceeds `maxCost`. */
  evaluate(inputs: Inputs, maxCost?: number): Result;
}

export interface Result {
  /** The result, which may be an error. */
  readonly value: Value;
  readonly cost: number;
}

export type Compilation =
  | { readonly program: Program }
  /** The error message, with its position in the source text. */
  | { readonly error: string };

export function compile(source: string, environment: Environment): Compilation {
  let checked: CheckedExpression;
  try {
    checked = check(parse(source, environment.macros), environment);
  } catch (error) {
    if (!(error instanceof ExpressionSyntaxError)) throw error;
    return { error: errorsText(source, [error]) };
  }
  const errors = checked.errors.length > 0 ? checked.errors : checkLiterals(checked);
  if (errors.length > 0) return { error: errorsText(source, errors) };
  return { program: programOf(checked, environment) };
}

/** Plans a checked expression. Also works if the types are wrong: the error then appears at run time. */
export function programOf(checked: CheckedExpression, environment: Environment): Program {
  const step = plan(checked, environment.types);
  return {
    checked,
    evaluate: (inputs, maxCost = Infinity) => {
      const run = new Run(inputs, maxCost);
      const value = step(run);
      // Callers walk the result, for example to convert it to JSON.
      chargeForItems(run, [value]);
      return { value, cost: run.cost };
    },
  };
}
