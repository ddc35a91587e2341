import { dnsSubdomainError, pathSegmentErrors } from "../../meta/names.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";

/** Validates a reference to an object of any kind by name. */
export function validateTypedReference(
  reference: {
    readonly apiGroup?: string | undefined;
    readonly kind?: string | undefined;
    readonly name?: string | undefined;
  },
  at: string,
  errors: FieldErrors,
): void {
  const { apiGroup } = reference;
  const error = apiGroup === undefined ? undefined : dnsSubdomainError(apiGroup);
  if (error !== undefined) errors.invalid(`${at}.apiGroup`, apiGroup, error);
  for (const field of ["kind", "name"] as const)
    validateSegment(reference[field], `${at}.${field}`, errors);
}

/** Validates a name that becomes a segment of a URL. */
export function validateSegment(name: string | undefined, at: string, errors: FieldErrors): void {
  if (!name) return errors.required(at);
  for (const why of pathSegmentErrors(name)) errors.invalid(at, name, why);
}
