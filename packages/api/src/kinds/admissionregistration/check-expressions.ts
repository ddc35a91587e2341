/**
 * Compiles the expressions of policies and webhooks to validate them. Loaded on demand by
 * `load-expression-checks.ts`, because CEL is large.
 */
import { compileMutation, mutationEnvironment } from "../../cel/mutations.ts";
import {
  compileAdmissionExpression,
  compileVariables,
  createWriteEnvironment,
} from "../../cel/admission-expressions.ts";
import type { Environment } from "../../cel/language/environment.ts";
import type {
  MatchCondition,
  MutatingAdmissionPolicy,
  ValidatingAdmissionPolicy,
  Variable,
} from "../../gen/admissionregistration-v1.ts";
import type { Given } from "../../resource.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";

export interface ConditionsToCheck {
  readonly conditions: readonly Given<MatchCondition>[] | undefined;
  readonly field: string;
  readonly hasParams: boolean;
}

export function checkConditions(
  { conditions = [], field, hasParams }: ConditionsToCheck,
  errors: FieldErrors,
): void {
  const environment = createWriteEnvironment({ hasParams });
  for (const [i, { expression }] of conditions.entries())
    checkExpression(
      { field: `${field}[${i}].expression`, text: expression, types: ["bool"] },
      environment,
      errors,
    );
}

export function checkPolicy(
  { spec = {} }: Given<ValidatingAdmissionPolicy>,
  errors: FieldErrors,
): void {
  const { validations = [], auditAnnotations = [], matchConditions: conditions } = spec;
  const hasParams = spec.paramKind !== undefined;
  checkConditions({ conditions, field: "spec.matchConditions", hasParams }, errors);
  const environment = checkVariables(spec.variables, createWriteEnvironment({ hasParams }), errors);
  for (const [i, { expression, messageExpression }] of validations.entries()) {
    const at = `spec.validations[${i}]`;
    checkExpression(
      { field: `${at}.expression`, text: expression, types: ["bool"] },
      environment,
      errors,
    );
    const message = {
      field: `${at}.messageExpression`,
      text: messageExpression,
      types: ["string"],
    };
    checkExpression(message, environment, errors);
  }
  for (const [i, { valueExpression: text }] of auditAnnotations.entries()) {
    const field = `spec.auditAnnotations[${i}].valueExpression`;
    checkExpression({ field, text, types: ["string", "null"] }, environment, errors);
  }
}

export function checkMutatingPolicy(
  { spec = {} }: Given<MutatingAdmissionPolicy>,
  errors: FieldErrors,
): void {
  const { mutations = [], matchConditions: conditions } = spec;
  const hasParams = spec.paramKind !== undefined;
  checkConditions({ conditions, field: "spec.matchConditions", hasParams }, errors);
  const environment = checkVariables(spec.variables, mutationEnvironment(hasParams), errors);
  for (const [i, mutation] of mutations.entries()) {
    const { text, isPatch, compiled } = compileMutation(mutation, environment);
    const field = `spec.mutations[${i}].${isPatch ? "jsonPatch" : "applyConfiguration"}.expression`;
    if (text.trim() !== "" && "error" in compiled) errors.invalid(field, text, compiled.error);
  }
}

/** Validates the variables and returns the environment extended by them. */
function checkVariables(
  variables: readonly Given<Variable>[] = [],
  base: Environment,
  errors: FieldErrors,
): Environment {
  const named = variables.map(({ name = "", expression = "" }) => ({ name, expression }));
  const { environment, variables: compiled } = compileVariables(base, named);
  for (const [i, { name, expression }] of named.entries()) {
    const found = compiled.get(name);
    if (expression.trim() !== "" && found && "error" in found)
      errors.invalid(`spec.variables[${i}].expression`, expression, found.error);
  }
  return environment;
}

interface Expression {
  readonly field: string;
  /** The expression. Other rules report a missing expression. */
  readonly text: string | undefined;
  readonly types: readonly string[];
}

function checkExpression(
  { field, text = "", types }: Expression,
  environment: Environment,
  errors: FieldErrors,
): void {
  if (text.trim() === "") return;
  const compiled = compileAdmissionExpression(text, types, environment);
  if ("error" in compiled) errors.invalid(field, text, compiled.error);
}
