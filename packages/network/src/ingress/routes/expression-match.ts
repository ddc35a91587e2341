/** Matches the paths of ingresses that are regular expressions. */
import { EXPRESSION_LENGTH_MAX, type PathExpression } from "@sagong/api/kinds";
import { decodePath } from "./request-path.ts";
import type { PathMatch } from "./route.ts";

/** Maximum length of a path that an expression reads: nginx's limit for the line of a request. */
export const EXPRESSION_PATH_MAX = 8_192;

/**
 * A path that is too long matches if it begins with the fixed part. The request is then refused, so
 * that no broader route gets it. Without `expression`, every path with that beginning matches.
 */
export function expressionMatch(value: string, expression?: PathExpression): PathMatch {
  const start = fixedPartOf(value).toLowerCase();
  const matchesText = (text: string): boolean =>
    text.slice(0, start.length).toLowerCase() === start &&
    (!expression || text.length > EXPRESSION_PATH_MAX || expression(text) !== undefined);
  return {
    type: "Expression",
    value,
    expression,
    matchesText,
    pattern: (path) => matchesText(decodePath(path)),
  };
}

/** Returns the text with which every match of an expression begins. */
export function fixedPartOf(expression: string): string {
  if (mayHaveAlternatives(expression)) return ""; // Alternatives can begin with anything.
  const end = expression.search(/[.()[{*+?|^$\\]|[^\x20-\x7e]/);
  if (end === -1) return expression;
  // A quantifier makes the character before it optional.
  return expression.slice(0, Math.max(0, end - Number(/[{*?]/.test(expression.charAt(end)))));
}

/** Ignores classes and groups. That takes quadratic time, so in a long text every `|` counts. */
function mayHaveAlternatives(expression: string): boolean {
  if (expression.length > EXPRESSION_LENGTH_MAX) return expression.includes("|");
  let outside = expression.replaceAll(/\\.|\[\^?\]?(?:\\.|[^\\\]])*\]/g, "_");
  while (/\([^()]*\)/.test(outside)) outside = outside.replaceAll(/\([^()]*\)/g, "_");
  return outside.includes("|");
}
