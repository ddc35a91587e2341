/** Checks for numbers, and for numbers or percentages (`3` or `25%`). */
import { equalTrees } from "../codec/json-tree.ts";
import type { FieldErrors } from "./field-errors.ts";

export type Amount = number | string | undefined;

export const NOT_NEGATIVE = "must be greater than or equal to 0";

/** Checks that a number is not negative. A missing one is valid. */
export function checkNotNegative(value: number | undefined, at: string, errors: FieldErrors): void {
  if (value !== undefined && value < 0) errors.invalid(at, value, NOT_NEGATIVE);
}

/** Checks that none of these fields is negative. */
export function checkFieldsNotNegative(
  part: object | undefined,
  fields: readonly string[],
  { at, errors }: { readonly at: string; readonly errors: FieldErrors },
): void {
  for (const field of fields) {
    const value = (part as Readonly<Record<string, unknown>> | undefined)?.[field]; // Any object can be read like this.
    if (typeof value === "number") checkNotNegative(value, `${at}.${field}`, errors);
  }
}

export function checkImmutable(
  at: string,
  { now, before }: { readonly now: unknown; readonly before: unknown },
  errors: FieldErrors,
): void {
  if (!equalTrees(now, before)) errors.invalid(at, now, "field is immutable");
}

export function validateAmount(amount: Amount, at: string, errors: FieldErrors): void {
  if (typeof amount === "number") checkNotNegative(amount, at, errors);
  if (typeof amount === "string" && percentOf(amount) === undefined) {
    const why =
      "a valid percent string must be a numeric string followed by an ending '%' (e.g. '1%',  or '93%', regex used for validation is '[0-9]+%')";
    errors.invalid(at, amount, why);
  }
}

/** Checks that a percentage is at most 100%. */
export function validateMaxPercent(amount: Amount, at: string, errors: FieldErrors): void {
  if (typeof amount === "string" && (percentOf(amount) ?? 0) > 100)
    errors.invalid(at, amount, "must not be greater than 100%");
}

export function isZero(amount: Amount): boolean {
  return amount === undefined || amount === 0 || percentOf(String(amount)) === 0;
}

function percentOf(text: string): number | undefined {
  const digits = /^(\d+)%$/.exec(text)?.[1];
  return digits === undefined ? undefined : Number(digits);
}
