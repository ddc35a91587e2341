/**
 * Withholds each line that has a word for a credential, with the block that belongs to the line. The
 * rule knows no file format, so an unknown format is withheld, too. Pure.
 */

/** Short words count only between other characters than letters: `bypass` and `author` do not. */
const WORD =
  /pass(?:word|wd|phrase|code)|(?:require|master|root|bind|store|key|db)pass|masterauth|secret|token|credential|authorization|(?:api|access|private|account|encryption|signing|license|master)[ _.-]?key|identified by|(?<![a-z])(?:pass|pwd|pw|psk|auth|creds|cookie|bearer)(?![a-z])/gi;
/** Phrases that name a Secret or a failure, and the words with which reports describe a hidden value. */
const HARMLESS =
  /\bsecrets? "[\w.-]+" (?:not found|is forbidden)|\bfind key [\w.-]+ in Secret\b|(?<![\w/])secret\/[a-z\d.-]+|\/run\/secrets\/[\w./-]*|\bpassword authentication failed|\b(?:no token )?without credentials(?=, or does not have it|: status \d)|(?<![\w.-])[\w.-]+(?:=(?:\$\(\w+\)|\$\{\w+\}|…)(?!\S)|: (?:changed|new|gone)$)/gi;
/** A name, a path or an image alone has no room for a value. */
const NAME =
  /^[\w./-]*$|^system:[\w:.-]+$|^[\w.-]+(?::\d+)?\/[\w./-]+(?::[\w.-]+)?(?:@sha256:\w+)?$/;
/** Follows a word if the line assigns a value. */
const ASSIGNS = /^[\w.-]*[\\"']*\s*[=:>]/;
const FLAG = /(?:^|\s)--?[\w.-]*$/;
/** The start of a line, which stays so that the reader knows which setting is withheld. */
const KEY = /^[\s"'<-]*[\w.-]+["']?\s*[=:>]\s*/;
/** Follows a word if the value is on the next line. */
const OPENS = /^[\w.-]*[\s"':=>|[{(,+-]*$/;
const QUOTES = ['"""', "'''", '"', "`"];

export function hasCredentialWord(text: string): boolean {
  return text.search(WORD) >= 0;
}

/**
 * Sagong's own sentences speak of secrets and tokens. With `isProse`, a word therefore counts only in
 * an assignment or a flag, and the sentence stays up to that word.
 */
export function withholdLines(
  lines: readonly string[],
  { hide, isProse }: { readonly hide: (text: string) => string; readonly isProse: boolean },
): readonly string[] {
  if (lines.length === 1 && NAME.test(lines[0] ?? "")) return lines;
  const shown = [...lines];
  const withhold = (at: number, kept: number): void => {
    const line = lines[at] ?? "";
    if (line.slice(kept).trim() !== "") shown[at] = line.slice(0, kept) + hide(line.slice(kept));
  };
  let blockEnd = 0;
  for (const [at, line] of lines.entries()) {
    if (at < blockEnd) withhold(at, indentOf(line));
    if (!hasCredentialWord(line)) continue;
    const text = line.replace(HARMLESS, (phrase) => " ".repeat(phrase.length));
    const words = [...text.matchAll(WORD)]
      .map(({ 0: word, index }) => ({ start: index, end: index + word.length }))
      .filter(
        ({ start, end }) =>
          !isProse || ASSIGNS.test(text.slice(end)) || FLAG.test(text.slice(0, start)),
      );
    const [first, last] = [words[0], words.at(-1)];
    if (!first || !last) continue;
    const key = isProse ? line.slice(0, first.end) : (KEY.exec(line)?.[0] ?? "");
    if (at >= blockEnd) withhold(at, hasCredentialWord(key) ? key.length : indentOf(line));
    // A variable's value may stand before its name.
    if (/^[\s"-]*value"?:/.test(lines[at - 1] ?? "")) withhold(at - 1, 0);
    blockEnd = Math.max(blockEnd, endOfBlock(lines, at, text.slice(last.end)));
  }
  return shown;
}

/** The index after the lines that continue line `at`, whose last word is followed by `rest`. */
function endOfBlock(lines: readonly string[], at: number, rest: string): number {
  const line = lines[at] ?? "";
  const isOpen = OPENS.test(rest);
  const closer =
    /<<-?["']?(\w+)/.exec(line)?.[1] ??
    QUOTES.find((quote) => line.split(quote).length % 2 === 0) ??
    (/<[\w:.-]+>\s*$/.test(line) && isOpen ? "</" : undefined);
  let end = at + 1;
  if (closer !== undefined) while (end < lines.length && !lines[end++]?.includes(closer));
  else if (isOpen) while (end < lines.length && lines[end++]?.trim() === "");
  for (; end < lines.length; end++) {
    const next = lines[end] ?? "";
    const isInside = next.trim() === "" || indentOf(next) > indentOf(line);
    const isItem = isOpen && next.startsWith(`${line.slice(0, indentOf(line))}- `);
    if (!isInside && !isItem && !lines[end - 1]?.trimEnd().endsWith("\\")) break;
  }
  return end;
}

function indentOf(line: string): number {
  return line.length - line.trimStart().length;
}
