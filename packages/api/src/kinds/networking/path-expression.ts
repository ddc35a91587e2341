/**
 * Regular expressions in the paths of ingresses. As in ingress-nginx, they ignore case and match
 * the beginning of a path. They have the syntax of RE2, and take linear time.
 */
import type { RE2JS } from "re2js";
import { BoundedMap, encodeUtf8 } from "@sagong/base";

/**
 * Matches a decoded path that has one character for each byte. Returns the whole match and the
 * capture groups.
 */
export type PathExpression = (path: string) => readonly string[] | undefined;

/** Returns undefined for an invalid expression. */
export type PathExpressionCompiler = (text: string) => PathExpression | undefined;

export const EXPRESSION_LENGTH_MAX = 1_024;
/** Maximum number of compiled expressions that are kept for the next change of the routes. */
const CACHED_MAX = 4_096;

/** Loads the library on demand, because that is slow and few ingresses need it. */
export async function loadPathExpressionCompiler(): Promise<PathExpressionCompiler> {
  const { RE2JS: library } = await import("re2js");
  const cache = new BoundedMap<string, PathExpression | undefined>(CACHED_MAX);
  return (text) => cache.getOrInsertComputed(text, () => compile(library, text));
}

function compile(library: typeof RE2JS, text: string): PathExpression | undefined {
  if (text.length > EXPRESSION_LENGTH_MAX) return undefined;
  let compiled: RE2JS;
  try {
    compiled = library.compile(
      `^${String.fromCharCode(...encodeUtf8(text))}`,
      library.CASE_INSENSITIVE,
    );
  } catch {
    return undefined; // The only possible error is an invalid expression.
  }
  const length = compiled.groupCount() + 1;
  return (path) => {
    const matcher = compiled.matcher(path);
    return matcher.find() ? Array.from({ length }, (_, i) => matcher.group(i) ?? "") : undefined;
  };
}
