/**
 * Validation of snapshots, snapshot contents and snapshot classes, with the messages of Kubernetes'
 * definitions.
 */
import type { FieldErrors } from "../../validation/field-errors.ts";

const POLICIES = ["Delete", "Retain"];

export function validateDriver(driver: string | undefined, at: string, errors: FieldErrors): void {
  if (!driver) errors.required(at);
}

export function validateDeletionPolicy(
  policy: string | undefined,
  at: string,
  errors: FieldErrors,
): void {
  if (!policy) errors.required(at);
  else if (!POLICIES.includes(policy)) errors.notSupported(at, policy, POLICIES);
}

/** Exactly one of the fields must be set, and it cannot change. */
export function validateSource<T extends object>(
  source: T | undefined,
  fields: readonly [keyof T & string, keyof T & string],
  errors: FieldErrors,
): void {
  const given = fields.filter((field) => source?.[field] !== undefined);
  if (given.length !== 1)
    errors.invalid(
      "spec.source",
      source ?? {},
      `exactly one of ${fields.join(" and ")} must be set`,
    );
}

export function checkSourceUnchanged<T extends object>(
  now: T | undefined,
  before: T | undefined,
  fields: readonly [keyof T & string, keyof T & string],
  errors: FieldErrors,
): void {
  for (const field of fields) {
    if (before?.[field] === undefined || before[field] === now?.[field]) continue;
    if (now?.[field] === undefined)
      errors.invalid("spec.source", now ?? {}, `${field} is required once set`);
    else errors.invalid(`spec.source.${field}`, now[field], `${field} is immutable`);
  }
}
