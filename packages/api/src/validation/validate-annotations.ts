/** Annotations of objects and templates (apimachinery ValidateAnnotations). */
import { exceedsByteLimit } from "../meta/byte-size.ts";
import { qualifiedNameErrors } from "../meta/names.ts";
import type { FieldErrors } from "./field-errors.ts";

/** Maximum size of all annotations of an object: 256 KiB. */
const MAX_BYTES = 256 * 1024;

export function validateAnnotations(
  annotations: Readonly<Record<string, string>> | undefined,
  at: string,
  errors: FieldErrors,
): void {
  if (!annotations) return;
  const keys = Object.keys(annotations);
  for (const key of keys)
    for (const why of qualifiedNameErrors(key.toLowerCase())) errors.invalid(at, key, why);
  if (exceedsByteLimit([...keys, ...Object.values(annotations)], MAX_BYTES))
    errors.tooLong(at, MAX_BYTES);
}
