/**
 * Expressions of mutating policies: the available variables and the required result type
 * (k8s.io/apiserver/pkg/admission/plugin/policy/mutating/patch).
 */
import type { CompiledExpression } from "./expression.ts";
import { type Environment, extend } from "./language/environment.ts";
import { JSON_PATCHES } from "./libraries/json-patches.ts";
import { MUTATION_TYPES } from "./mutation-types.ts";
import { compileAdmissionExpression, createWriteEnvironment } from "./admission-expressions.ts";

interface Patch {
  readonly expression?: string | undefined;
}

/** The type Mutation of admissionregistration.k8s.io. */
export interface Mutation {
  readonly patchType?: string | undefined;
  readonly applyConfiguration?: Patch | undefined;
  readonly jsonPatch?: Patch | undefined;
}

export interface CompiledMutation {
  readonly text: string;
  readonly compiled: CompiledExpression;
  readonly isPatch: boolean;
}

export function mutationEnvironment(hasParams: boolean): Environment {
  const known = createWriteEnvironment({ hasParams, types: MUTATION_TYPES });
  return extend(known, { functions: JSON_PATCHES });
}

export function compileMutation(
  { patchType, applyConfiguration, jsonPatch }: Mutation,
  environment: Environment,
): CompiledMutation {
  const isPatch = patchType === "JSONPatch";
  const text = (isPatch ? jsonPatch : applyConfiguration)?.expression ?? "";
  const types = isPatch ? ["list(JSONPatch)", "list(dyn)"] : ["Object"];
  return { text, isPatch, compiled: compileAdmissionExpression(text, types, environment) };
}
