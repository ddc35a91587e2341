/** Regular expressions with RE2's syntax, which match in linear time. */
import { RE2JS, RE2JSException } from "re2js";
import { CelError } from "../language/values.ts";

/** Number of compiled patterns in the cache. An expression that is evaluated often compiles its patterns once. */
const MAX_KEPT = 200;
const kept = new Map<string, RE2JS>();

export function compilePattern(text: string): RE2JS | CelError {
  const known = kept.get(text);
  if (known) return known;
  try {
    const compiled = RE2JS.compile(text);
    const oldest = kept.keys().next().value;
    if (kept.size >= MAX_KEPT && oldest !== undefined) kept.delete(oldest);
    kept.set(text, compiled);
    return compiled;
  } catch (error) {
    if (!(error instanceof RE2JSException)) throw error;
    return new CelError(error.message);
  }
}
