/** Regular expressions with RE2's syntax, which match in linear time. */
import { BoundedMap } from "@sagong/base";
import { RE2JS, RE2JSException } from "re2js";
import { CelError } from "../language/values.ts";

/** Number of compiled patterns in the cache. An expression that is evaluated often compiles its patterns once. */
const MAX_KEPT = 200;
const kept = new BoundedMap<string, RE2JS>(MAX_KEPT);

export function compilePattern(text: string): RE2JS | CelError {
  try {
    return kept.getOrInsertComputed(text, () => RE2JS.compile(text));
  } catch (error) {
    if (!(error instanceof RE2JSException)) throw error;
    return new CelError(error.message);
  }
}
