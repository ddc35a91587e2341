/**
 * Finds misspelt options, such as `node` instead of `nodes`. TypeScript reports them, but
 * JavaScript would silently ignore them. Unrelated fields are allowed, because programs also pass
 * objects that contain more than the options. Also finds missing values that would widen a call. Pure.
 */
import { didYouMean } from "./similar-names.ts";

/** All option names of a function. The compiler reports any name that is missing. */
export type OptionNames<T> = { readonly [Name in keyof Required<T>]: true };

/** The error text; undefined if no option is misspelt. */
export function unknownOptionMessage<T extends object>(
  options: T,
  names: OptionNames<T>,
): string | undefined {
  const known = Object.keys(names);
  for (const name of Object.keys(options)) {
    const meant = Object.hasOwn(names, name) ? "" : didYouMean(name, known);
    if (meant !== "") return `unknown option "${name}"${meant}`;
  }
  return undefined;
}

/** Throws `TypeError` if an option is misspelt. `caller` is for example `connectStore()`. */
export function checkOptions<T extends object>(
  caller: string,
  options: T,
  names: OptionNames<T>,
): void {
  const error = unknownOptionMessage(options, names);
  if (error !== undefined) throw new TypeError(`${caller}: ${error}`);
}

/**
 * Returns `value`, or throws `TypeError` if it is not a string. An unset variable must not count as
 * `""`, which often selects everything.
 */
export function checkString(field: string, value: unknown): string {
  if (typeof value === "string") return value;
  const found = value === undefined || value === null ? String(value) : `of type ${typeof value}`;
  throw new TypeError(`${field} is ${found}, expected a string`);
}

/** Options that narrow a call. Without them, the call reaches everything. */
const SELECTORS = ["labelSelector", "fieldSelector", "by", "except"];

/** Throws `TypeError` if a selector is named but has no value. */
export function checkSelectors(caller: string, options: object): void {
  for (const [name, value] of Object.entries(options)) {
    if (!SELECTORS.includes(name) || (value !== undefined && value !== null)) continue;
    throw new TypeError(
      `${caller}: ${name} is ${String(value)}, expected a value. To select everything, omit the option`,
    );
  }
}
