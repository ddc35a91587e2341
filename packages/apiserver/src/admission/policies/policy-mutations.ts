/**
 * The compiled mutations of a MutatingAdmissionPolicy (plugin/policy/mutating). Loaded with the
 * first policy, because CEL is a large module.
 */
import {
  type CompiledExpression,
  type CompiledMutation,
  compileMutation,
  compileVariables,
  toCheckedJson,
  mutationEnvironment,
} from "@sagong/api/cel";
import type { MutatingAdmissionPolicy } from "@sagong/api/gen/admissionregistration-v1";
import { FieldShapes, mergeApplied } from "@sagong/api/managed-fields";
import { jsonPatch, PatchTestError } from "@sagong/api/patch";
import type { Schema } from "@sagong/api/schema";
import {
  BudgetedEvaluator,
  inputsOf,
  POLICY_BUDGET,
  type EvaluationInput,
} from "../expressions/evaluation.ts";
import { MatchConditions } from "../expressions/match-conditions.ts";

export { AccessDecisionCache } from "../expressions/access-answers.ts";

export class PolicyMutations {
  readonly #conditions: MatchConditions;
  readonly #variables: ReadonlyMap<string, CompiledExpression>;
  readonly #steps: readonly CompiledMutation[];
  readonly #shapes: FieldShapes;
  readonly #schema: Schema;

  constructor({ spec = {} }: MutatingAdmissionPolicy, schema: Schema) {
    const hasParams = spec.paramKind !== undefined;
    const base = mutationEnvironment(hasParams);
    const { environment, variables } = compileVariables(base, spec.variables ?? []);
    this.#conditions = new MatchConditions(spec.matchConditions ?? [], base);
    this.#variables = variables;
    this.#schema = schema;
    this.#shapes = new FieldShapes(schema);
    this.#steps = (spec.mutations ?? []).map((one) => compileMutation(one, environment));
  }

  get count(): number {
    return this.#steps.length;
  }

  matchesConditions(seen: EvaluationInput): boolean {
    return this.#conditions.areMet(inputsOf(seen));
  }

  /** The object after one mutation. Throws if its expression fails. */
  after(index: number, seen: EvaluationInput): unknown {
    const step = this.#steps[index];
    const object = seen.attributes.objectAs(seen.view);
    if (!step || !object) return object;
    const evaluation = new BudgetedEvaluator(inputsOf(seen), POLICY_BUDGET, this.#variables);
    const value = evaluation.valueOf(step.text, step.compiled);
    if (step.isPatch) return patchIfTestsPass(object, toCheckedJson(value));
    const applied = toCheckedJson(value, "Object") as object; // The expression was compiled for the type Object.
    return mergeApplied(this.#shapes.ofObject(this.#schema.typeNameOf(seen.view)), object, applied);
  }
}

/** In a policy, a `test` operation is a condition for the whole patch. */
function patchIfTestsPass(object: object, patch: unknown): unknown {
  try {
    return jsonPatch(object, patch);
  } catch (error) {
    if (error instanceof PatchTestError) return object;
    throw error;
  }
}
