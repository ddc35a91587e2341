/**
 * Validates a job's failure and success policies. They let a job fail before it has used all
 * retries, or complete before all pods have succeeded.
 */
import type { JobSpec, PodFailurePolicyRule, SuccessPolicyRule } from "../../gen/batch-v1.ts";
import { findBy, indexIn } from "../../list-search.ts";
import { qualifiedNameError } from "../../meta/names.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { checkNotNegative } from "../../validation/validate-amount.ts";
import { countIndexes, indexesError } from "./job-indexes.ts";

const MAX_RULES = 20;
const MAX_CONDITIONS = 20;
const MAX_EXIT_CODES = 255;
const MAX_INDEXES_BYTES = 64 * 1024;

const ACTIONS = ["Count", "FailIndex", "FailJob", "Ignore"];
const STATUSES = ["False", "True", "Unknown"];
const OPERATORS = ["In", "NotIn"];

export function validateFailurePolicy(spec: JobSpec, at: string, errors: FieldErrors): void {
  const rules = spec.podFailurePolicy?.rules ?? [];
  if (rules.length > MAX_RULES) errors.tooMany(`${at}.rules`, rules.length, MAX_RULES);
  for (const [i, rule] of rules.entries()) {
    const place = `${at}.rules[${i}]`;
    checkOneOf(rule.action, ACTIONS, { at: `${place}.action`, errors });
    if (rule.action === "FailIndex" && spec.backoffLimitPerIndex === undefined) {
      const why = "requires the backoffLimitPerIndex to be set";
      errors.invalid(`${place}.action`, rule.action, why);
    }
    validateExitCodes(rule, { spec, at: `${place}.onExitCodes`, errors });
    validateConditions(rule.onPodConditions ?? [], `${place}.onPodConditions`, errors);
    const hasConditions = (rule.onPodConditions ?? []).length > 0;
    if (rule.onExitCodes && hasConditions)
      errors.invalidWithoutValue(
        place,
        "specifying both OnExitCodes and OnPodConditions is not supported",
      );
    if (!rule.onExitCodes && !hasConditions)
      errors.invalidWithoutValue(
        place,
        "specifying one of OnExitCodes and OnPodConditions is required",
      );
  }
}

interface ValidationContext {
  readonly at: string;
  readonly errors: FieldErrors;
}

function checkOneOf(
  value: string | undefined,
  values: readonly string[],
  { at, errors }: ValidationContext,
): void {
  const list = values.map((one) => JSON.stringify(one)).join(" ");
  if (!value) errors.required(at, `valid values: [${list}]`);
  else if (!values.includes(value)) errors.notSupported(at, value, values);
}

function validateConditions(
  patterns: NonNullable<PodFailurePolicyRule["onPodConditions"]>,
  at: string,
  errors: FieldErrors,
): void {
  if (patterns.length > MAX_CONDITIONS) errors.tooMany(at, patterns.length, MAX_CONDITIONS);
  for (const [i, { type: given, status }] of patterns.entries()) {
    // The object is not validated yet, so required fields may be missing.
    const type = given ?? "";
    const error = qualifiedNameError(type);
    if (error !== undefined) errors.invalid(`${at}[${i}].type`, type, error);
    checkOneOf(status, STATUSES, { at: `${at}[${i}].status`, errors });
  }
}

function validateExitCodes(
  { onExitCodes: requirement }: PodFailurePolicyRule,
  { spec, at, errors }: ValidationContext & { readonly spec: JobSpec },
): void {
  if (!requirement) return;
  const { operator, containerName } = requirement;
  const values = requirement.values ?? [];
  const { containers = [], initContainers = [] } = spec.template?.spec ?? {};
  checkOneOf(operator, OPERATORS, { at: `${at}.operator`, errors });
  const isKnown = [containers, initContainers].some((list) => findBy(list, "name", containerName));
  if (containerName !== undefined && !isKnown) {
    const why = "must be one of the container or initContainer names in the pod template";
    errors.invalid(`${at}.containerName`, containerName, why);
  }
  if (values.length === 0) errors.invalid(`${at}.values`, values, "at least one value is required");
  if (values.length > MAX_EXIT_CODES) errors.tooMany(`${at}.values`, values.length, MAX_EXIT_CODES);
  for (const [i, value] of values.entries()) {
    if (operator === "In" && value === 0)
      errors.invalid(`${at}.values[${i}]`, value, "must not be 0 for the In operator");
    if (indexIn(values, value) < i) errors.duplicate(`${at}.values[${i}]`, value);
  }
  if (values.some((value, i) => value < (values[i - 1] ?? value)))
    errors.invalid(`${at}.values`, values, "must be ordered");
}

export function validateSuccessPolicy(spec: JobSpec, at: string, errors: FieldErrors): void {
  const rules = spec.successPolicy?.rules ?? [];
  if (rules.length === 0) {
    const why = "at least one rules must be specified when the successPolicy is specified";
    errors.required(`${at}.rules`, why);
  }
  if (rules.length > MAX_RULES) errors.tooMany(`${at}.rules`, rules.length, MAX_RULES);
  for (const [i, rule] of rules.entries())
    validateSuccessRule(rule, spec.completions ?? 0, { at: `${at}.rules[${i}]`, errors });
}

function validateSuccessRule(
  { succeededCount: count, succeededIndexes: indexes }: SuccessPolicyRule,
  completions: number,
  { at, errors }: ValidationContext,
): void {
  if (count === undefined && indexes === undefined) {
    const why = "at least one of succeededCount or succeededIndexes must be specified";
    errors.required(at, why);
  }
  const error = indexes === undefined ? undefined : indexesError(indexes, completions);
  if ((indexes ?? "").length > MAX_INDEXES_BYTES)
    errors.tooLong(`${at}.succeededIndexes`, MAX_INDEXES_BYTES);
  if (error !== undefined) {
    const why = `error parsing succeededIndexes: ${error}`;
    errors.invalid(`${at}.succeededIndexes`, indexes, why);
  }
  if (count === undefined) return;
  checkNotNegative(count, `${at}.succeededCount`, errors);
  const atMost = (limit: number, what: string): void => {
    if (count <= limit) return;
    const why = `must be less than or equal to ${limit} (${what})`;
    errors.invalid(`${at}.succeededCount`, count, why);
  };
  atMost(completions, "the number of specified completions");
  if (indexes === undefined) return;
  const total = error === undefined ? countIndexes(indexes, completions) : 0;
  atMost(total, "the number of indexes in the specified succeededIndexes field");
}
