/** The length limit for functions that build strings. */
import { CelError } from "../language/values.ts";

/**
 * Maximum length of a result in characters. Requests cannot contain longer strings, so a longer
 * result is a mistake or an attack.
 */
export const MAX_LENGTH = 10_000_000;
export const TOO_LONG: CelError = new CelError(
  `the text would be longer than ${MAX_LENGTH} characters`,
);
