import { ImportError } from "../source/import-error.js";

/** Splits a command line at spaces, with a shell's quotes and backslashes but without variables. */
export function shellWords(text: string, path: string): readonly string[] {
  const words: string[] = [];
  let word: string | undefined;
  const part = /\s+|'([^']*)'|"((?:[^"\\]|\\[\s\S])*)"|\\([\s\S])|([^\s'"\\]+)/y;
  while (part.lastIndex < text.length) {
    const start = part.lastIndex;
    const [all, single, double, escaped, plain] = part.exec(text) ?? [];
    if (all === undefined) {
      throw new ImportError(
        `${path} has an unclosed quote, or a backslash at the end: ${text.slice(start)}`,
      );
    }
    const piece = single ?? double?.replaceAll(/\\(["\\$`\n])/g, "$1") ?? escaped ?? plain;
    if (piece !== undefined) word = (word ?? "") + piece;
    else if (word !== undefined) {
      words.push(word);
      word = undefined;
    }
  }
  return word === undefined ? words : [...words, word];
}
