/** Splits a command line into arguments by Compose's rules. No shell is involved. Pure. */
import { ImportError } from "../source/import-error.ts";
import type { Remarks } from "../source/remarks.ts";

const PART =
  /(?<space>[ \t\r\n]+)|'(?<single>[^']*)'|"(?<double>(?:[^"\\]|\\[\s\S])*)"|(?<operator>[;&|<>])|(?<plain>\\[\s\S]|`[^`]*`|\$\([^()]*\)|[^'"\\])/y;
const ESCAPES: Readonly<Record<string, string>> = { n: "\n", t: "\t" };

/**
 * Quotes and backslashes work as in a shell, except that `\n` and `\t` are control characters. The
 * command ends at the first operator of a shell, such as `&&`.
 */
export function shellWords(text: string, path: string, remarks: Remarks): readonly string[] {
  const words: string[] = [];
  let word: string | undefined;
  for (let at = 0; at < text.length; at = PART.lastIndex) {
    PART.lastIndex = at;
    const { space, single, double, operator, plain } = PART.exec(text)?.groups ?? {};
    if (operator !== undefined) {
      remarks.addWarning(
        path,
        `ends before ${operator}, as in Compose, because no shell runs it: write sh -c "…" to run all of it`,
      );
      // The digit of `2>` belongs to the operator.
      if (operator === ">" && /^\d/.test(word ?? "")) word = undefined;
      break;
    }
    if (space !== undefined) {
      if (word !== undefined) words.push(word);
      word = undefined;
      continue;
    }
    if (plain === "(" || plain === ")" || plain === "`")
      remarks.addWarning(path, `has ${plain} outside of quotes, which Compose refuses`);
    const piece =
      single ??
      (double ?? plain)?.replaceAll(/\\([\s\S])/g, (_all, char: string) => ESCAPES[char] ?? char);
    if (piece === undefined) {
      throw new ImportError(
        `${path} has an unclosed quote, or a backslash at the end: ${text.slice(at)}`,
      );
    }
    word = (word ?? "") + piece;
  }
  return word === undefined ? words : [...words, word];
}
