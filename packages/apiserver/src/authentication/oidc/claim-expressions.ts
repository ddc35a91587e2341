/**
 * CEL expressions over a token's claims and the resulting user (k8s.io/apiserver,
 * authentication/cel). They can use the variables `claims` and `user`.
 */
import {
  compileExpression,
  DYN,
  extend,
  jsonOf,
  jsonValue,
  kubernetesEnvironment,
  type CompileOptions,
} from "@sagong/api/cel";

export type ClaimExpression =
  | { readonly evaluate: (json: unknown) => unknown }
  /** The error in the expression. */
  | { readonly error: string };

/**
 * The cost limit of one expression. Kubernetes calls it PerCallLimit (k8s.io/apiserver,
 * apis/cel/config.go).
 */
const MAX_COST = 1_000_000;

const rules = new Map<string, CompileOptions>();
/** Cache of compiled expressions. The server's configuration limits their number. */
const compiled = new Map<string, ClaimExpression>();

/** `types` are the allowed result types in CEL's notation. */
export function compileClaimExpression(
  name: "claims" | "user",
  text: string,
  types: readonly string[],
): ClaimExpression {
  const key = JSON.stringify([name, text, types]);
  return compiled.getOrInsertComputed(key, () => compileUncached(name, text, types));
}

function compileUncached(name: string, text: string, types: readonly string[]): ClaimExpression {
  const known = rules.getOrInsertComputed(name, () => ({
    environment: extend(kubernetesEnvironment(), { variables: { [name]: { type: DYN } } }),
    maxCost: MAX_COST,
  }));
  const found = compileExpression(text, types, known);
  if ("error" in found) return found;
  return { evaluate: (json) => jsonOf(found.evaluate({ [name]: jsonValue(json) })) };
}
