/**
 * CEL expressions as in Kubernetes. An expression is parsed and type-checked once. Its estimated
 * cost is limited before it runs, and its actual cost is limited while it runs.
 */
import { compile, type Program } from "./language/compile.ts";
import type { Environment } from "./language/environment.ts";
import { estimateCost } from "./language/estimate.ts";
import type { Inputs } from "./language/run.ts";
import { typeText } from "./language/types.ts";
import { CelError, type Value } from "./language/values.ts";

export { kubernetesEnvironment } from "./kubernetes-environment.ts";

export type CompiledExpression =
  | {
      /** Evaluates the expression. Throws `EvaluationError` or `CostExceeded`. */
      readonly evaluate: (variables: Inputs) => Value;
      readonly program: Program;
    }
  /** Describes why the expression is invalid. */
  | { readonly error: string };

export interface CompileOptions {
  /** `kubernetesEnvironment()`, extended by the caller's variables. */
  readonly environment: Environment;
  /**
   * Maximum estimated cost, computed from the text. By default, only the run-time cost is limited.
   */
  readonly maxEstimate?: number;
  /**
   * The size that the cost estimate assumes if the schema sets no limit, in entries or characters.
   */
  readonly largestValue?: number;
  /** Maximum cost of one evaluation. */
  readonly maxCost: number;
  /** Message for an expression with the wrong result type. Kubernetes uses several texts. */
  readonly wrongType?: (type: string) => string;
}

/** The expression failed at run time. */
class EvaluationError extends Error {
  override readonly name: string = "EvaluationError";
}

/** Compiles an expression that must return a bool. */
export function compileCondition(text: string, rules: CompileOptions): CompiledExpression {
  return compileExpression(text, ["bool"], rules);
}

/** Compiles an expression that must return one of `types` (CEL names). `dyn` allows every type. */
export function compileExpression(
  text: string,
  types: readonly string[],
  rules: CompileOptions,
): CompiledExpression {
  const { environment, maxCost, maxEstimate, largestValue } = rules;
  const compiled = compile(text, environment);
  if ("error" in compiled) return { error: `compilation failed: ${compiled.error}` };
  const { program } = compiled;
  const type = typeText(program.checked.type);
  if (type !== "dyn" && !types.includes("dyn") && !types.includes(type))
    return { error: rules.wrongType?.(type) ?? wrongTypeMessage(types) };
  const cost =
    maxEstimate === undefined
      ? 0
      : estimateCost(program.checked, environment, { unknownSize: largestValue });
  if (maxEstimate !== undefined && cost > maxEstimate)
    return {
      error: `too complex, exceeds cost limit by factor ${(cost / maxEstimate).toFixed(1)}`,
    };
  return {
    program,
    evaluate: (variables) => {
      const { value } = program.evaluate(variables, maxCost);
      if (value instanceof CelError) throw new EvaluationError(value.message);
      return value;
    },
  };
}

function wrongTypeMessage(types: readonly string[]): string {
  return `must evaluate to ${types.length === 1 ? types[0] : `one of [${types.join(" ")}]`}`;
}
