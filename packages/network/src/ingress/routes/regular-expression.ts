/**
 * Regular expressions in routes, with the syntax of RE2. Matching takes linear time. An expression
 * must match the whole value: `/v[0-9]` does not match `/v10`.
 */

/** Returns whether the expression matches a text. */
export type Pattern = (text: string) => boolean;

/**
 * Maximum length of a text to match. Longer texts never match. Each character costs time, and no
 * real path or header value is that long.
 */
const TEXT_MAX = 4_096;
/** Maximum length of an expression. RE2 itself limits the size of expanded repetitions. */
const PATTERN_MAX = 1_024;

/** Compiles an expression. Returns undefined if it is invalid. */
export type PatternCompiler = (text: string) => Pattern | undefined;

/** Loads the compiler on demand, because loading it is slow and few routes have expressions. */
export async function loadPatternCompiler(): Promise<PatternCompiler> {
  const { RE2JS } = await import("re2js");
  return (text) => {
    if (text.length > PATTERN_MAX) return undefined;
    try {
      const compiled = RE2JS.compile(text);
      return (value) => value.length <= TEXT_MAX && compiled.matches(value);
    } catch {
      return undefined; // The only possible error is an invalid expression.
    }
  };
}
