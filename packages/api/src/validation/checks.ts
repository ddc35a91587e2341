/**
 * Validation rules as data. Each type has a table with the checks of its fields, in the order in
 * which Kubernetes reports errors. Rules about several fields are functions of the same form, next
 * to the table.
 *
 *     const EXEC = fields<ExecAction>({ command: required() });
 *
 * Tables are created once, when their module is loaded. A check creates strings only if there is an
 * error.
 */
import type { FieldErrors } from "../validation/field-errors.ts";

/** Reports the errors of a value. `at` is its path. */
export type Check<T> = (value: T, at: string, errors: FieldErrors) => void;

/** The check of a field that also runs if the field is missing. */
interface MissingAwareCheck<T> {
  readonly whole: Check<T | undefined>;
}

export type FieldChecks<T> = {
  readonly [K in keyof T]?: Check<NonNullable<T[K]>> | MissingAwareCheck<NonNullable<T[K]>>;
};

export function checkFields<T extends object>(checks: FieldChecks<T>): Check<T> {
  const table = (Object.keys(checks) as (keyof T & string)[]).map((name) => {
    const check = checks[name] as Check<unknown> | MissingAwareCheck<unknown>; // The value has the field's type.
    return "whole" in check
      ? { name, check: check.whole, isWhole: true }
      : { name, check, isWhole: false };
  });
  return (value, at, errors) => {
    for (const { name, check, isWhole } of table) {
      const field = value[name];
      if (field !== undefined || isWhole) check(field, childPath(at, name), errors);
    }
  };
}

/** The path of a field inside of the value at `at`. The object itself is at "". */
function childPath(at: string, name: string): string {
  return at === "" ? name : `${at}.${name}`;
}

export function combineChecks<T>(...checks: readonly Check<T>[]): Check<T> {
  return (value, at, errors) => {
    for (const check of checks) check(value, at, errors);
  };
}

export function checkEach<T>(check: Check<T>): Check<readonly T[]> {
  return (list, at, errors) => {
    for (let i = 0; i < list.length; i++) check(list[i] as T, `${at}[${i}]`, errors); // The index is in range.
  };
}

/** Makes a check also run if the field is missing. Use it for fields whose default is invalid. */
export function checkEvenIfMissing<T>(check: Check<T | undefined>): MissingAwareCheck<T> {
  return { whole: check };
}

const NOTHING: Check<unknown> = () => {};

/** Checks that the field is set. An empty string or list counts as missing, because Go cannot distinguish them. */
export function required<T extends string | readonly unknown[] | object | number>(
  check: Check<T> = NOTHING,
  why?: string,
): MissingAwareCheck<T> {
  return checkEvenIfMissing((value, at, errors) => {
    if (isEmpty(value)) errors.required(at, why);
    else check(value, at, errors);
  });
}

export function isEmpty(value: unknown): value is undefined {
  return value === undefined || value === "" || (Array.isArray(value) && value.length === 0);
}

/** Checks that the text is one of these values. */
export function oneOf(...values: readonly string[]): Check<string> {
  return (value, at, errors) => {
    if (values.includes(value)) return;
    if (value === "") errors.required(at);
    else errors.notSupported(at, value, values);
  };
}

/** Checks a text with a function of `meta/names.ts` or `meta/formats.ts`. */
export function checkFormat(errorsOf: (text: string) => readonly string[]): Check<string> {
  return (value, at, errors) => {
    for (const why of errorsOf(value)) errors.invalid(at, value, why);
  };
}

export const checkPositive: Check<number> = (value, at, errors) => {
  if (value <= 0) errors.invalid(at, value, "must be greater than 0");
};

export function checkRange(least: number, most: number): Check<number> {
  return (value, at, errors) => {
    if (value < least || value > most)
      errors.invalid(at, value, `must be between ${least} and ${most}, inclusive`);
  };
}

interface ExactlyOneMessages {
  readonly none?: string;
  readonly many: string;
}

/**
 * Checks that exactly one of several fields is set, for example a volume's source or a probe's
 * handler. If the error text `none` is not given, all of the fields may be missing.
 */
export function checkExactlyOne<T extends object>(
  checks: { readonly [K in keyof T]?: Check<NonNullable<T[K]>> },
  { none, many }: ExactlyOneMessages,
): Check<T> {
  const table = Object.entries(checks) as [keyof T & string, Check<unknown>][]; // The keys and checks of the table.
  return (value, at, errors) => {
    let isFound = false;
    for (const [name, check] of table) {
      const field = value[name];
      if (field === undefined) continue;
      if (isFound) errors.forbidden(`${at}.${name}`, many);
      else check(field, `${at}.${name}`, errors);
      isFound = true;
    }
    if (!isFound && none !== undefined) errors.required(at, none);
  };
}

/** Reports items with the same key as an earlier item. `name` is the field with the key. */
export function checkDistinct<T extends object>(name: keyof T & string): Check<readonly T[]> {
  return (list, at, errors) => {
    if (list.length < 2) return;
    const seen = new Set<unknown>();
    for (const [i, item] of list.entries()) {
      const key = item[name];
      if (!isEmpty(key) && seen.has(key)) errors.duplicate(`${at}[${i}].${name}`, key);
      seen.add(key);
    }
  };
}
