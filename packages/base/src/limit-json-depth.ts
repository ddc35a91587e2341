/**
 * Guards JSON.parse against deep nesting. In Node 26 before 26.15.1, a malformed text of about
 * 5,000 levels corrupts the heap, and the process crashes later.
 */
import { jsonBrackets } from "./json-brackets.ts";

/** Twice the limit of an object, so that lists and reviews of such objects fit. */
const LEVELS_MAX = 2_000;

/** Returns a text from outside for parsing. Throws `SyntaxError` if it is nested too deeply. */
export function limitJsonDepth(text: string): string {
  if (text.length <= LEVELS_MAX) return text;
  for (const { depth } of jsonBrackets(text)) {
    if (depth > LEVELS_MAX)
      throw new SyntaxError(`exceeded max depth: expected at most ${LEVELS_MAX} levels`);
  }
  return text;
}
