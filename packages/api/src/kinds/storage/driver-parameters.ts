/** The common part of storage classes: a driver, and parameters that only the driver understands. */
import { equalTrees } from "../../codec/json-tree.ts";
import { dnsSubdomainError, qualifiedNameErrors } from "../../meta/names.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";

const MAX_PARAMETERS = 512;
const MAX_PARAMETER_BYTES = 256 * 1024;
const MAX_DRIVER_NAME = 63;

/** Checks a provisioner's name, for example `example.com/provisioner`. */
export function validateDriverName(
  name: string | undefined,
  at: string,
  errors: FieldErrors,
): void {
  if (!name) return errors.required(at);
  for (const why of qualifiedNameErrors(name.toLowerCase()))
    errors.invalid(at, name.toLowerCase(), why);
}

/** Checks the name of a CSI driver, which becomes part of socket and folder names. */
export function validateCsiDriverName(
  name: string | undefined,
  at: string,
  errors: FieldErrors,
): void {
  if (!name) return errors.required(at);
  if (name.length > MAX_DRIVER_NAME) errors.tooLong(at, MAX_DRIVER_NAME);
  const error = dnsSubdomainError(name.toLowerCase());
  if (error !== undefined) errors.invalid(at, name, error);
}

export function validateParameters(
  parameters: Readonly<Record<string, string>> | undefined,
  errors: FieldErrors,
): void {
  const entries = Object.entries(parameters ?? {});
  if (entries.length > MAX_PARAMETERS) return errors.tooLong("parameters", MAX_PARAMETERS);
  if (entries.some(([key]) => key === ""))
    errors.invalid("parameters", "", "field can not be empty.");
  if (bytesOf(entries) > MAX_PARAMETER_BYTES) errors.tooLong("parameters", MAX_PARAMETER_BYTES);
}

/**
 * The size of a string map in bytes. Counts characters instead, because these strings are nearly
 * always ASCII.
 */
export function bytesOf(entries: readonly (readonly [string, string])[]): number {
  return entries.reduce((sum, [key, value]) => sum + key.length + value.length, 0);
}

/** Refuses changes to these fields, because existing volumes were created with them. */
export function forbidChanges<T extends object>(
  now: T,
  before: T,
  fields: readonly (keyof T & string)[],
  errors: FieldErrors,
): void {
  for (const field of fields)
    if (!equalTrees(now[field], before[field]))
      errors.forbidden(field, `updates to ${field} are forbidden.`);
}
