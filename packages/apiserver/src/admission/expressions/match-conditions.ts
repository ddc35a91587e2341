/** Match conditions of a webhook or policy (plugin/webhook/matchconditions). */
import {
  type CompiledExpression,
  compileAdmissionExpression,
  type Environment,
  type Inputs,
} from "@sagong/api/cel";
import type { MatchCondition } from "@sagong/api/gen/admissionregistration-v1";
import { errorText } from "@sagong/base";
import { CONDITIONS_BUDGET, BudgetedEvaluator, ExpressionError } from "./evaluation.ts";

export class MatchConditions {
  readonly #conditions: readonly (readonly [string, CompiledExpression])[];

  constructor(conditions: readonly MatchCondition[], environment: Environment) {
    this.#conditions = conditions.map(({ expression }) => [
      expression,
      compileAdmissionExpression(expression, ["bool"], environment),
    ]);
  }

  /**
   * Whether all conditions are true. Throws if a condition fails to evaluate and no other condition
   * is false.
   */
  areMet(inputs: Inputs): boolean {
    const evaluation = new BudgetedEvaluator(inputs, CONDITIONS_BUDGET);
    const errors: string[] = [];
    for (const [text, compiled] of this.#conditions) {
      try {
        if (evaluation.valueOf(text, compiled) !== true) return false;
      } catch (error) {
        if (!(error instanceof ExpressionError)) throw error;
        errors.push(errorText(error));
      }
    }
    if (errors.length === 0) return true;
    throw new ExpressionError(errors.length === 1 ? errors[0] : `[${errors.join(", ")}]`);
  }
}
