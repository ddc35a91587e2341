/**
 * Evaluates a ValidatingAdmissionPolicy for one write and one parameter
 * (plugin/policy/validating/validator.go). Loaded with the first policy, because CEL is a large
 * module.
 */
import {
  type CompiledExpression,
  compileAdmissionExpression,
  compileVariables,
  createWriteEnvironment,
} from "@sagong/api/cel";
import type {
  ValidatingAdmissionPolicy,
  Validation,
} from "@sagong/api/gen/admissionregistration-v1";
import { errorText } from "@sagong/base";
import {
  BudgetExceededError,
  BudgetedEvaluator,
  ExpressionError,
  inputsOf,
  POLICY_BUDGET,
  type EvaluationInput,
} from "../expressions/evaluation.ts";
import { MatchConditions } from "../expressions/match-conditions.ts";

export { AccessDecisionCache } from "../expressions/access-answers.ts";

export interface Denial {
  readonly message: string;
  readonly reason: string;
  /** Index of the failed validation. */
  readonly index: number;
}

export interface PolicyVerdict {
  readonly denials: readonly Denial[];
  readonly annotations: readonly (readonly [key: string, value: string])[];
}

const NOTHING: PolicyVerdict = { denials: [], annotations: [] };
const MAX_MESSAGE_BYTES = 5 * 1024;

interface CompiledValidation {
  readonly validation: Validation;
  readonly condition: CompiledExpression;
  readonly message: CompiledExpression | undefined;
}

export class PolicyValidator {
  readonly #conditions: MatchConditions;
  readonly #variables: ReadonlyMap<string, CompiledExpression>;
  readonly #validations: readonly CompiledValidation[];
  readonly #annotations: readonly (readonly [
    key: string,
    text: string,
    value: CompiledExpression,
  ])[];
  readonly #isIgnoring: boolean;

  constructor({ spec = {} }: ValidatingAdmissionPolicy) {
    const base = createWriteEnvironment({ hasParams: spec.paramKind !== undefined });
    const { environment, variables } = compileVariables(base, spec.variables ?? []);
    this.#conditions = new MatchConditions(spec.matchConditions ?? [], base);
    this.#variables = variables;
    this.#validations = (spec.validations ?? []).map((validation) => ({
      validation,
      condition: compileAdmissionExpression(validation.expression, ["bool"], environment),
      message: validation.messageExpression
        ? compileAdmissionExpression(validation.messageExpression, ["string"], environment)
        : undefined,
    }));
    this.#annotations = (spec.auditAnnotations ?? []).map(({ key, valueExpression: text }) => [
      key,
      text,
      compileAdmissionExpression(text, ["string", "null"], environment),
    ]);
    this.#isIgnoring = spec.failurePolicy === "Ignore";
  }

  /** Rethrows errors that mean "waiting for the authorizer's answer". */
  validate(seen: EvaluationInput): PolicyVerdict {
    const inputs = inputsOf(seen);
    try {
      if (!this.#conditions.areMet(inputs)) return NOTHING;
      const evaluation = new BudgetedEvaluator(inputs, POLICY_BUDGET, this.#variables);
      const denials = this.#validations.flatMap(
        (one, i) => this.#findDenial(one, i, evaluation) ?? [],
      );
      return this.#buildVerdict(
        denials,
        new BudgetedEvaluator(inputs, POLICY_BUDGET, this.#variables),
      );
    } catch (error) {
      return { denials: this.#failureResult(error, 0), annotations: [] };
    }
  }

  #findDenial(
    { validation, condition, message }: CompiledValidation,
    index: number,
    evaluation: BudgetedEvaluator,
  ): Denial | undefined {
    const { expression, message: said = "", reason = "Invalid" } = validation;
    try {
      if (evaluation.valueOf(expression, condition) === true) return undefined;
    } catch (error) {
      if (!(error instanceof ExpressionError)) throw error;
      return this.#failureResult(error, index)[0];
    }
    const made = message && messageOf(validation.messageExpression ?? "", message, evaluation);
    const text = made || said.trim() || `failed expression: ${expression.trim()}`;
    return { message: text, reason, index };
  }

  #buildVerdict(denials: readonly Denial[], evaluation: BudgetedEvaluator): PolicyVerdict {
    const errors: Denial[] = [];
    const annotations = this.#annotations.flatMap(([key, text, compiled]) => {
      try {
        const value = evaluation.valueOf(text, compiled);
        const isSaid = typeof value === "string" && value.trim() !== "";
        return isSaid ? [[key, value.trim()] as const] : [];
      } catch (error) {
        if (!(error instanceof ExpressionError)) throw error;
        errors.push(...this.#failureResult(error, 0));
        return [];
      }
    });
    return { denials: [...denials, ...errors], annotations };
  }

  /** The result of a failed expression: a denial, unless the failure policy ignores errors. */
  #failureResult(error: unknown, index: number): readonly Denial[] {
    if (!(error instanceof ExpressionError || error instanceof BudgetExceededError)) throw error;
    return this.#isIgnoring ? [] : [{ message: errorText(error), reason: "Invalid", index }];
  }
}

/** The message of a `messageExpression`; empty if it is invalid. */
function messageOf(
  text: string,
  compiled: CompiledExpression,
  evaluation: BudgetedEvaluator,
): string {
  try {
    const value = evaluation.valueOf(text, compiled);
    const message = typeof value === "string" ? value.trim() : "";
    const isFit = !message.includes("\n") && Buffer.byteLength(message) <= MAX_MESSAGE_BYTES;
    return isFit ? message : "";
  } catch (error) {
    if (error instanceof ExpressionError) return "";
    throw error;
  }
}
