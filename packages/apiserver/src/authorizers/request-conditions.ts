// CEL conditions for authorization webhooks. Loaded only if a webhook has conditions.
import {
  compileCondition,
  type CompiledExpression,
  DYN,
  extend,
  jsonValue,
  kubernetesEnvironment,
} from "@sagong/api/cel";
import type { SubjectAccessReviewSpec } from "@sagong/api/gen/authorization-v1";
import { errorText } from "@sagong/base";
import { AuthorizationSettingsError } from "./authorizer-settings.ts";

/**
 * The cost limit of one expression. Kubernetes calls it PerCallLimit (k8s.io/apiserver,
 * apis/cel/config.go).
 */
const MAX_COST = 1_000_000;

/**
 * Whether to ask the webhook. Throws if a condition fails to evaluate and no other condition is
 * false.
 */
export type RequestConditions = (request: SubjectAccessReviewSpec) => boolean;

/** Throws `AuthorizationSettingsError`. */
export function compileRequestConditions(texts: readonly string[]): RequestConditions {
  const environment = extend(kubernetesEnvironment(), { variables: { request: { type: DYN } } });
  const compiled = texts.map((text, i): Exclude<CompiledExpression, { error: string }> => {
    const one = compileCondition(text, { environment, maxCost: MAX_COST });
    if (!("error" in one)) return one;
    const where = `matchConditions[${i}].expression`;
    throw new AuthorizationSettingsError(
      `${where}: Invalid value: ${JSON.stringify(text)}: ${one.error}`,
    );
  });
  return (request) => {
    const inputs = { request: jsonValue(request) };
    const errors: string[] = [];
    for (const { evaluate } of compiled) {
      try {
        if (evaluate(inputs) !== true) return false;
      } catch (error) {
        errors.push(errorText(error));
      }
    }
    if (errors.length > 0) throw new Error(errors.join(", "));
    return true;
  };
}
