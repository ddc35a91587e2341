/**
 * Finds characters that web pages, chats and word processors insert into YAML. They look like
 * YAML's own characters but count as letters, so that the parser reports a misleading error. Pure.
 */
import { type Document, visit } from "yaml";

export interface SuspiciousCharacter {
  /** Position in the searched text. */
  readonly at: number;
  /** Description of the character and what to write instead. */
  readonly why: string;
}

const SPACES = "\u00A0\u1680\u2000-\u200A\u202F\u205F\u3000";
const INVISIBLE = "\u200B-\u200F\u2060\uFEFF";
const BREAKS = "\u0085\u2028\u2029";
const BLANK = new RegExp(`[${SPACES}${INVISIBLE}${BREAKS}]`);

const NAMES: ReadonlyMap<string, string> = new Map([
  ["\u00A0", "a no-break space"],
  ["\u200B", "a zero-width space"],
  ["\uFEFF", "a byte-order mark"],
]);

type Rule = readonly [pattern: RegExp, why: (found: string) => string];

/** The second group contains the character. */
const RULES: readonly Rule[] = [
  [
    /^(\s*)(```|~~~)/,
    (mark) => `there is Markdown's mark of a code block: delete each line that begins with ${mark}`,
  ],
  [
    new RegExp(`()([${SPACES}])`),
    (space) =>
      `there is ${whitespaceName(space)}, which YAML treats as a letter: write a plain space`,
  ],
  [
    new RegExp(`()([${INVISIBLE}])`),
    (mark) => `there is ${whitespaceName(mark)}, which YAML treats as a letter: delete it`,
  ],
  [
    new RegExp(`()([${BREAKS}])`),
    (end) =>
      `there is ${whitespaceName(end)}, which ends no line in YAML: write a plain line break`,
  ],
  [
    /((?:^|[:,[{-])\s*)([“”„‟])/,
    (quote) => `there is a typographic quotation mark (${quote}): write " instead`,
  ],
  [
    /((?:^|[:,[{-])\s*)([‘’‚‛])/,
    (quote) => `there is a typographic quotation mark (${quote}): write ' instead`,
  ],
  [/^(\s*)([–—])/, (dash) => `there is a long dash (${dash}): write - instead`],
  [/()(：)/, () => "there is a full-width colon (：): write a plain colon and a space"],
];

/** A foreign character in the line of a syntax error. */
export function suspiciousCharacterNear(
  text: string,
  offset: number,
): SuspiciousCharacter | undefined {
  const start = text.lastIndexOf("\n", offset - 1) + 1;
  const [line = ""] = text.slice(start).split("\n", 1);
  const found = suspiciousCharacterIn(line);
  return found && { ...found, at: start + found.at };
}

/**
 * A foreign character in a document without a syntax error. Only characters near a key are
 * reported, because they change the key.
 */
export function suspiciousCharacterAtKey(
  document: Document,
  text: string,
): SuspiciousCharacter | undefined {
  let found: SuspiciousCharacter | undefined;
  if (!BLANK.test(text)) return found;
  visit(document, {
    Scalar: (role, node) => {
      if (node.type !== "PLAIN") return undefined;
      const start = node.range?.[0] ?? 0;
      const pattern = role === "key" ? AROUND_KEY : BEHIND_COLON;
      // Foreign spaces after a colon are common in normal text, so values are ignored.
      if (role !== "key" && !isFirstInLine(text, start)) return undefined;
      if (!pattern.test(node.source ?? "")) return undefined;
      const inner = suspiciousCharacterIn(node.source ?? "");
      found = inner && { ...inner, at: start + inner.at };
      return visit.BREAK;
    },
  });
  return found;
}

const AROUND_KEY = new RegExp(`^${BLANK.source}|${BLANK.source}$`);
/** `name:` followed by a foreign space is parsed as one word. */
const BEHIND_COLON = new RegExp(`^${BLANK.source}*[\\w./-]+:${BLANK.source}`);

function isFirstInLine(text: string, at: number): boolean {
  return /^ *$/.test(text.slice(text.lastIndexOf("\n", at - 1) + 1, at));
}

function suspiciousCharacterIn(line: string): SuspiciousCharacter | undefined {
  for (const [pattern, why] of RULES) {
    const match = pattern.exec(line);
    if (match) return { at: match.index + (match[1] ?? "").length, why: why(match[2] ?? "") };
  }
  return undefined;
}

function whitespaceName(character: string): string {
  const code = character.charCodeAt(0).toString(16).toUpperCase().padStart(4, "0");
  return `${NAMES.get(character) ?? "a special character"} (U+${code})`;
}
