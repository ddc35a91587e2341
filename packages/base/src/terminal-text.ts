/**
 * The one rule that makes untrusted text safe for terminals, and for CI logs that render escape
 * sequences. Escapes use JSON's syntax, so that escaped JSON keeps its meaning. Pure.
 */

/** Control characters (C0, DEL, C1), marks that change the direction of text, and Unicode's line separators. */
const CONTROL = String.raw`[\p{Cc}\p{Bidi_Control}\u2028\u2029]`;
const IN_LINE = new RegExp(CONTROL, "gu");
/** Tabs and line ends are harmless. A carriage return alone would let text overwrite its line. */
const IN_TEXT = new RegExp(String.raw`(?![\t\n]|\r\n)${CONTROL}`, "gu");
/**
 * Matches a colour or style change, an erase to the right of the cursor, or any other control
 * character.
 */
const IN_COLOURED = new RegExp(String.raw`\x1b\[(?:([\d;:]{0,64})m|0?K)|${IN_TEXT.source}`, "gu");

const SHORT_ESCAPES: Readonly<Record<string, string>> = { "\n": "\\n", "\r": "\\r", "\t": "\\t" };
const RESET = "\u001b[0m";
/** The style that makes text invisible. */
const CONCEALED = 8;
/** Styles whose next numbers describe a colour: `38;5;N` or `38;2;R;G;B`. */
const WITH_COLOUR = [38, 48, 58];

/** Escapes all control characters except tabs and line ends: ESC becomes `\u001b`. */
export function escapeText(text: string): string {
  return text.replace(IN_TEXT, escapeCharacter);
}

/**
 * Like `escapeText()`, but also escapes tabs and line ends. Use it for text that must stay within
 * its line or table cell.
 */
export function escapeLine(text: string): string {
  return text.replace(IN_LINE, escapeCharacter);
}

/** Like `escapeText()`, but keeps colours and styles. They are reset at the end of the text. */
export function escapeKeepingColours(text: string): string {
  let isStyled = false;
  const kept = text.replace(IN_COLOURED, (found, styles: string | undefined) => {
    if (found.length === 1 || (styles !== undefined && hasConcealStyle(styles)))
      return escapeText(found);
    if (styles !== undefined) isStyled = !/^0*$/.test(styles);
    return found;
  });
  return isStyled ? kept.replace(/\r?\n$|$/, (end) => `${RESET}${end}`) : kept;
}

function hasConcealStyle(styles: string): boolean {
  const parts = styles.split(";");
  for (let at = 0; at < parts.length; at++) {
    if (Number.parseInt(parts[at] ?? "", 10) === CONCEALED) return true;
    if (!WITH_COLOUR.includes(Number(parts[at]))) continue;
    const kind = Number(parts[at + 1]);
    at += kind === 5 ? 2 : kind === 2 ? 4 : 0;
  }
  return false;
}

function escapeCharacter(character: string): string {
  return SHORT_ESCAPES[character] ?? `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`;
}
