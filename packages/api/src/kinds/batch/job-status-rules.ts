/**
 * Validation of a job's status: which fields and conditions can occur together (k8s.io/kubernetes
 * pkg/apis/batch/validation).
 */
import type { Job, JobSpec, JobStatus } from "../../gen/batch-v1.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";
import { checkFieldsNotNegative } from "../../validation/validate-amount.ts";
import { IndexError, indexesError, indexRanges } from "./job-indexes.ts";

export function hasCondition({ conditions = [] }: JobStatus, wanted: string): boolean {
  return conditions.some(({ type, status }) => type === wanted && status === "True");
}

const COUNTS = ["active", "succeeded", "failed", "ready", "terminating"];

export function validateJobStatus(now: Job, before: Job, errors: FieldErrors): void {
  const { spec, status = {} } = now;
  checkFieldsNotNegative(status, COUNTS, { at: "status", errors });
  validateUncountedPods(status, errors);
  // A suspended job that needs no completions can finish without a start time.
  const isIdle = spec?.suspend === true && spec.completions === 0;
  validateOutcome(status, { isIdle, errors });
  if (spec) validateIndexes(status, spec, errors);
  validateStatusTransition(status, before.status ?? {}, {
    isSuspended: spec?.suspend === true,
    errors,
  });
}

function validateUncountedPods(
  { uncountedTerminatedPods: pods }: JobStatus,
  errors: FieldErrors,
): void {
  const seen = new Set<string>();
  for (const list of ["succeeded", "failed"] as const) {
    for (const [i, uid] of (pods?.[list] ?? []).entries()) {
      const at = `status.uncountedTerminatedPods.${list}[${i}]`;
      if (uid === "") errors.invalid(at, uid, "must not be empty");
      else if (seen.has(uid)) errors.duplicate(at, uid);
      seen.add(uid);
    }
  }
}

/** Conditions that cannot both be true. */
const CONFLICTS = [
  ["Complete", "Failed"],
  ["Complete", "FailureTarget"],
  ["SuccessCriteriaMet", "Failed"],
  ["SuccessCriteriaMet", "FailureTarget"],
] as const;
/** In each pair, the first condition requires the second. */
const ORDER = [
  ["Failed", "FailureTarget"],
  ["Complete", "SuccessCriteriaMet"],
] as const;

function validateOutcome(
  status: JobStatus,
  { isIdle, errors }: { readonly isIdle: boolean; readonly errors: FieldErrors },
): void {
  const is = (type: string): boolean => hasCondition(status, type);
  const at = "status.conditions";
  for (const [one, other] of CONFLICTS) {
    if (is(one) && is(other))
      errors.invalidWithoutValue(at, `cannot set ${one}=True and ${other}=true conditions`);
  }
  for (const [last, first] of ORDER) {
    if (is(last) && !is(first))
      errors.invalidWithoutValue(
        at,
        `cannot set ${last}=True condition without the ${first}=true condition`,
      );
  }
  const { startTime, completionTime, active = 0, terminating = 0, ready } = status;
  if (completionTime !== undefined && !is("Complete")) {
    const why = "cannot set completionTime when there is no Complete=True condition";
    errors.invalid("status.completionTime", completionTime, why);
  }
  if (completionTime === undefined && is("Complete"))
    errors.required("status.completionTime", "completionTime is required for Complete jobs");
  if (startTime && completionTime && Date.parse(completionTime) < Date.parse(startTime)) {
    const why = "must be equal to or after `startTime`";
    errors.invalid("status.completionTime", completionTime, why);
  }
  if (ready !== undefined && ready > active)
    errors.invalid("status.ready", ready, "cannot set more ready pods than active");
  if (!is("Complete") && !is("Failed")) return;
  if (active > 0) errors.invalid("status.active", active, "active>0 is invalid for finished job");
  if (terminating > 0) {
    const why = "terminating>0 is invalid for finished job";
    errors.invalid("status.terminating", terminating, why);
  }
  if (startTime === undefined && !isIdle)
    errors.required("status.startTime", "startTime is required for finished job");
  const { succeeded = [], failed = [] } = status.uncountedTerminatedPods ?? {};
  if (succeeded.length + failed.length === 0) return;
  const at2 = "status.uncountedTerminatedPods";
  errors.invalid(at2, status.uncountedTerminatedPods, "must be empty for finished job");
}

function validateIndexes(
  { completedIndexes: completed = "", failedIndexes: failed }: JobStatus,
  { completionMode, completions, backoffLimitPerIndex }: JobSpec,
  errors: FieldErrors,
): void {
  if (completed !== "" && completionMode !== "Indexed") {
    const why = "cannot set non-empty completedIndexes when non-indexed completion mode";
    errors.invalid("status.completedIndexes", completed, why);
  }
  if (failed !== undefined && backoffLimitPerIndex === undefined) {
    const why = "cannot set non-null failedIndexes when backoffLimitPerIndex is null";
    errors.invalid("status.failedIndexes", failed, why);
  }
  if (completions === undefined) return;
  for (const [field, text] of Object.entries({
    completedIndexes: completed,
    failedIndexes: failed,
  })) {
    const error = text === undefined ? undefined : indexesError(text, completions);
    if (error !== undefined)
      errors.invalid(`status.${field}`, text, `error parsing ${field}: ${error}`);
  }
  const both = firstCommonIndex(completed, failed ?? "", completions);
  if (both === undefined) return;
  const why = `failedIndexes and completedIndexes overlap at index: ${both}`;
  errors.invalid("status.failedIndexes", failed, why);
}

/**
 * The first index that occurs in both texts. Undefined if there is none, or if a text is invalid.
 */
function firstCommonIndex(one: string, other: string, completions: number): number | undefined {
  try {
    const others = indexRanges(other, completions);
    // The ranges of both texts are in increasing order.
    let at = 0;
    for (const [first, last] of indexRanges(one, completions)) {
      while ((others[at]?.[1] ?? Infinity) < first) at++;
      const found = others[at];
      if (found && found[0] <= last) return Math.max(first, found[0]);
    }
  } catch (error) {
    if (!(error instanceof IndexError)) throw error; // Reported at its own field.
  }
  return undefined;
}

const FINAL = ["Failed", "Complete", "FailureTarget"];

function validateStatusTransition(
  now: JobStatus,
  before: JobStatus,
  { isSuspended, errors }: { readonly isSuspended: boolean; readonly errors: FieldErrors },
): void {
  for (const type of FINAL) {
    if (hasCondition(before, type) && !hasCondition(now, type))
      errors.invalidWithoutValue(
        "status.conditions",
        `cannot disable the terminal ${type}=True condition`,
      );
  }
  if (hasCondition(before, "SuccessCriteriaMet") && !hasCondition(now, "SuccessCriteriaMet"))
    errors.invalidWithoutValue(
      "status.conditions",
      "cannot disable the SuccessCriteriaMet=True condition",
    );
  for (const field of ["failed", "succeeded"] as const) {
    const count = now[field] ?? 0;
    if (count < (before[field] ?? 0))
      errors.invalid(`status.${field}`, count, `cannot decrease the ${field} counter`);
  }
  const { startTime, completionTime } = before;
  const isResumed = hasCondition(before, "Suspended") && !hasCondition(now, "Suspended");
  if (completionTime && now.completionTime && completionTime !== now.completionTime)
    errors.invalid("status.completionTime", now.completionTime, "field is immutable");
  if (startTime === undefined || startTime === now.startTime || isSuspended || isResumed) return;
  const why = "field is immutable for unsuspended job once set";
  errors.invalid("status.startTime", now.startTime, why);
}
