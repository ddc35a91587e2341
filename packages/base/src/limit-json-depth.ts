/**
 * Guards JSON.parse against deep nesting. In Node 26 before 26.15.1, a malformed text of about
 * 5,000 levels corrupts the heap, and the process crashes later.
 */

/** Twice the limit of an object, so that lists and reviews of such objects fit. */
const LEVELS_MAX = 2_000;

/** Returns a text from outside for parsing. Throws `SyntaxError` if it is nested too deeply. */
export function limitJsonDepth(text: string): string {
  if (text.length <= LEVELS_MAX) return text;
  let depth = 0;
  let isString = false;
  for (let at = 0; at < text.length; at++) {
    const char = text[at];
    if (isString) {
      if (char === "\\") at++;
      else isString = char !== '"';
    } else if (char === '"') isString = true;
    else if (char === "}" || char === "]") depth--;
    else if ((char === "{" || char === "[") && ++depth > LEVELS_MAX)
      throw new SyntaxError(`exceeded max depth: expected at most ${LEVELS_MAX} levels`);
  }
  return text;
}
