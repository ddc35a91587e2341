/**
 * Finds misspelt options, such as `node` instead of `nodes`. TypeScript reports them, but
 * JavaScript would silently ignore them. Unrelated fields are allowed, because programs also pass
 * objects that contain more than the options. Pure.
 */
import { didYouMean } from "@sagong/base";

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
