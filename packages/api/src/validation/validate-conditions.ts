/** Conditions in a status (apimachinery, meta/v1/validation). */
import type { Condition } from "../gen/meta-v1.ts";
import { qualifiedNameErrors } from "../meta/names.ts";
import type { Given } from "../resource.ts";
import type { FieldErrors } from "./field-errors.ts";

const STATUSES = ["False", "True", "Unknown"];
const MAX_REASON = 1_024;
const MAX_MESSAGE = 32 * 1_024;
const REASON = /^[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?$/;

export function validateConditions(
  conditions: readonly Given<Condition>[] | undefined,
  field: string,
  errors: FieldErrors,
): void {
  const types = new Set<string>();
  for (const [i, condition] of (conditions ?? []).entries()) {
    const at = `${field}[${i}]`;
    const { type = "", status = "", reason = "", message = "" } = condition;
    if (types.has(type)) errors.duplicate(`${at}.type`, type);
    types.add(type);
    for (const why of qualifiedNameErrors(type)) errors.invalid(`${at}.type`, type, why);
    if (!STATUSES.includes(status)) errors.notSupported(`${at}.status`, status, STATUSES);
    if ((condition.observedGeneration ?? 0) < 0) {
      const why = "must be greater than or equal to zero";
      errors.invalid(`${at}.observedGeneration`, condition.observedGeneration, why);
    }
    if (!condition.lastTransitionTime) errors.required(`${at}.lastTransitionTime`);
    validateReason(reason, `${at}.reason`, errors);
    if (message.length > MAX_MESSAGE) errors.tooLong(`${at}.message`, MAX_MESSAGE);
  }
}

function validateReason(reason: string, at: string, errors: FieldErrors): void {
  if (reason === "") return errors.required(at);
  if (!REASON.test(reason)) {
    const why =
      "a condition reason must start with alphabetic character, optionally followed by a string of alphanumeric characters or '_,:', and must end with an alphanumeric character or '_' (e.g. 'my_name',  or 'MY_NAME',  or 'MyName',  or 'ReasonA,ReasonB',  or 'ReasonA:ReasonB', regex used for validation is '[A-Za-z]([A-Za-z0-9_,:]*[A-Za-z0-9_])?')";
    errors.invalid(at, reason, why);
  }
  if (reason.length > MAX_REASON) errors.tooLong(at, MAX_REASON);
}
