/**
 * Evaluates the expressions of a policy or webhook for one write. All of them share a cost budget
 * (k8s.io/apiserver, plugin/cel/activation.go).
 */
import type { KubeObject } from "@sagong/api";
import {
  AuthorizerValue,
  CelError,
  type CompiledExpression,
  CostExceeded,
  type Inputs,
  jsonValue,
  MapValue,
  MAX_EXPRESSION_COST,
  ResourceCheck,
  type Value,
} from "@sagong/api/cel";
import type { KindDefinition } from "@sagong/api/kinds";
import type { VersionedAttributes } from "../matching/versioned-attributes.ts";
import type { AccessDecisionCache } from "./access-answers.ts";

/** The cost budget of a policy, per binding (RuntimeCELCostBudget). */
export const POLICY_BUDGET = 10_000_000;
/** RuntimeCELCostBudgetMatchConditions: budget of match conditions. */
export const CONDITIONS_BUDGET = 2_500_000;

/** An error in one expression. The other expressions are still evaluated. */
export class ExpressionError extends Error {
  override readonly name: string = "ExpressionError";
}

/** The common budget is used up. No more expressions are evaluated. */
export class BudgetExceededError extends Error {
  override readonly name: string = "BudgetExceededError";

  constructor() {
    super(
      "validation failed due to running out of cost budget, no further validation rules will be run",
    );
  }
}

export interface EvaluationInput {
  readonly attributes: VersionedAttributes;
  /** The version of the objects that expressions see. */
  readonly view: KindDefinition;
  readonly access: AccessDecisionCache;
  readonly params?: KubeObject | undefined;
  readonly namespace?: KubeObject | undefined;
}

export function inputsOf({ attributes, view, access, params, namespace }: EvaluationInput): Inputs {
  const { kind, context } = attributes.request;
  const authorizer = new AuthorizerValue(context.user, access.decide);
  const { name, namespace: namespaceName } = attributes;
  const { group, resource } = kind;
  const { subresource = "" } = context;
  const requested = { group, resource, subresource, namespace: namespaceName, name };
  return {
    object: jsonValue(attributes.objectAs(view)),
    oldObject: jsonValue(attributes.oldObjectAs(view)),
    request: jsonValue(attributes.requestFieldsAs(view)),
    params: jsonValue(params),
    namespaceObject: jsonValue(namespace),
    authorizer,
    "authorizer.requestResource": new ResourceCheck(authorizer, requested),
  };
}

export class BudgetedEvaluator {
  readonly #inputs: Inputs;
  #left: number;

  constructor(inputs: Inputs, budget: number, variables?: ReadonlyMap<string, CompiledExpression>) {
    this.#left = budget;
    this.#inputs = variables
      ? { ...inputs, variables: new LazyVariables(variables, (one) => this.#run(one)) }
      : inputs;
  }

  /** Evaluates an expression. Throws `ExpressionError` and `BudgetExceededError`. */
  valueOf(text: string, compiled: CompiledExpression): Value {
    if ("error" in compiled) throw new ExpressionError(`compilation error: ${compiled.error}`);
    const value = this.#run(compiled);
    if (!(value instanceof CelError)) return value;
    throw new ExpressionError(`expression '${text}' resulted in error: ${value.message}`);
  }

  #run(compiled: CompiledExpression): Value {
    if ("error" in compiled) return new CelError(`compilation error: ${compiled.error}`);
    try {
      const { value, cost } = compiled.program.evaluate(this.#inputs, MAX_EXPRESSION_COST);
      this.#spend(cost);
      return value;
    } catch (error) {
      if (!(error instanceof CostExceeded)) throw error;
      this.#spend(MAX_EXPRESSION_COST);
      return new CelError(error.message);
    }
  }

  #spend(cost: number): void {
    this.#left -= cost;
    if (this.#left < 0) throw new BudgetExceededError();
  }
}

/** `variables.name` in expressions. Each variable is evaluated at its first use. */
class LazyVariables extends MapValue {
  readonly #expressions: ReadonlyMap<string, CompiledExpression>;
  readonly #evaluate: (compiled: CompiledExpression) => Value;
  readonly #values = new Map<string, Value>();

  constructor(
    expressions: ReadonlyMap<string, CompiledExpression>,
    evaluate: (compiled: CompiledExpression) => Value,
  ) {
    super();
    this.#expressions = expressions;
    this.#evaluate = evaluate;
  }

  get size(): number {
    return this.#expressions.size;
  }

  get(name: Value): Value | undefined {
    const compiled = typeof name === "string" ? this.#expressions.get(name) : undefined;
    if (!compiled || typeof name !== "string") return undefined;
    let value = this.#values.get(name);
    if (value === undefined) {
      // A variable can refer to itself by using the whole `variables` map. The type checker allows
      // that.
      this.#values.set(name, new CelError(`variable ${JSON.stringify(name)} refers to itself`));
      value = this.#evaluate(compiled);
      if (value instanceof CelError)
        value = new CelError(
          `composited variable ${JSON.stringify(name)} fails to evaluate: ${value.message}`,
        );
      this.#values.set(name, value);
    }
    return value;
  }

  keys(): Iterable<Value> {
    return this.#expressions.keys();
  }
}
