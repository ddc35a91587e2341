/** Splits the text of an expression into tokens (github.com/google/cel-spec, doc/langdef.md). */
import { encodeUtf8, pushAll } from "@sagong/base";
import { ExpressionSyntaxError } from "./source-error.ts";
import { Uint, type Value } from "./values.ts";

export interface Token {
  /** The type of token. For operators and keywords, the text itself. */
  readonly kind: string;
  readonly at: number;
  readonly end: number;
  readonly text: string;
  /** The value of a literal. */
  readonly value?: Value;
}

const SPACE = /(?:[\t \r\n\f]+|\/\/[^\n]*)+/y;
const WORD = /[A-Za-z_]\w*/y;
const QUOTED_WORD = /`[\w.\-/ ]+`/y;
const NUMBER = /0x[0-9a-fA-F]+[uU]?|\d+[uU]|(?:\d+(?:\.\d+)?|\.\d+)(?:[eE][+-]?\d+)?/y;
const TEXT = /([bB]?[rR]?|[rR][bB])("""|'''|"|')/y;
const OPERATOR = /==|!=|<=|>=|&&|\|\||[<>[\]{}().,\-!?:+*/%]/y;
const KEYWORDS = new Set(["false", "in", "null", "true"]);

export function tokenize(source: string): readonly Token[] {
  const tokens: Token[] = [];
  let at = 0;
  const take = (form: RegExp): string | undefined => {
    form.lastIndex = at;
    return form.exec(source)?.[0];
  };
  while (at < source.length) {
    const space = take(SPACE);
    if (space !== undefined) {
      at += space.length;
      continue;
    }
    const token =
      textToken(source, at) ??
      wordToken(take(WORD), at) ??
      quotedToken(take(QUOTED_WORD), at) ??
      numberToken(take(NUMBER), at) ??
      operatorToken(take(OPERATOR), at);
    if (!token) {
      const char = String.fromCodePoint(source.codePointAt(at) ?? 0);
      throw new ExpressionSyntaxError(at, `Syntax error: token recognition error at: '${char}'`);
    }
    tokens.push(token);
    at = token.end;
  }
  return [...tokens, { kind: "<EOF>", at: source.length, end: source.length, text: "<EOF>" }];
}

function wordToken(text: string | undefined, at: number): Token | undefined {
  if (text === undefined) return undefined;
  return { kind: KEYWORDS.has(text) ? text : "word", at, end: at + text.length, text };
}

/** Reads a backquoted field name, which need not be an identifier: `` a.`b-c` ``. */
function quotedToken(text: string | undefined, at: number): Token | undefined {
  if (text === undefined) return undefined;
  return { kind: "quoted word", at, end: at + text.length, text: text.slice(1, -1) };
}

function operatorToken(text: string | undefined, at: number): Token | undefined {
  return text === undefined ? undefined : { kind: text, at, end: at + text.length, text };
}

function numberToken(text: string | undefined, at: number): Token | undefined {
  if (text === undefined) return undefined;
  const token = { at, end: at + text.length, text };
  if (/[uU]$/.test(text)) {
    const value = BigInt(text.slice(0, -1));
    if (value >= 1n << 64n) throw new ExpressionSyntaxError(at, "invalid uint literal");
    return { ...token, kind: "number", value: new Uint(value) };
  }
  // The parser checks the range, because a negative number's limit is larger by one.
  const isWhole = /^(?:0x[0-9a-fA-F]+|\d+)$/.test(text);
  return { ...token, kind: "number", value: isWhole ? BigInt(text) : Number(text) };
}

function textToken(source: string, at: number): Token | undefined {
  TEXT.lastIndex = at;
  const [opening, marks = "", quote = ""] = TEXT.exec(source) ?? [];
  if (opening === undefined) return undefined;
  const isRaw = /r/i.test(marks);
  const isBytes = /b/i.test(marks);
  const start = at + opening.length;
  let end = start;
  while (!source.startsWith(quote, end)) {
    const char = source[end];
    if (char === undefined || (quote.length === 1 && (char === "\n" || char === "\r"))) {
      const shown = source.slice(at, end);
      throw new ExpressionSyntaxError(at, `Syntax error: token recognition error at: '${shown}'`);
    }
    end += char === "\\" && !isRaw ? 2 : 1;
  }
  const inner = source.slice(start, end).replaceAll(/\r\n?/g, "\n");
  const token = {
    kind: "text",
    at,
    end: end + quote.length,
    text: source.slice(at, end + quote.length),
  };
  return { ...token, value: isBytes ? bytesOf(inner, isRaw, at) : textOf(inner, isRaw, at) };
}

const ESCAPE =
  /\\(?:([abfnrtv"'\\?`])|[xX]([0-9a-fA-F]{2})|u([0-9a-fA-F]{4})|U([0-9a-fA-F]{8})|([0-3][0-7]{2})|([^]?))/g;
const CHARACTERS: Readonly<Record<string, string>> = {
  a: "\u0007",
  b: "\b",
  f: "\f",
  n: "\n",
  r: "\r",
  t: "\t",
  v: "\v",
};

function textOf(inner: string, isRaw: boolean, at: number): string {
  if (isRaw || !inner.includes("\\")) return inner;
  return inner.replaceAll(ESCAPE, (_, char, hex, short, long, octal) => {
    if (typeof char === "string") return CHARACTERS[char] ?? char;
    return characterOf({ hex, short, long, octal }, at);
  });
}

interface EscapeSequence {
  readonly hex: unknown;
  readonly short: unknown;
  readonly long: unknown;
  readonly octal: unknown;
}

function characterOf({ hex, short, long, octal }: EscapeSequence, at: number): string {
  const digits = hex ?? short ?? long;
  const point = typeof digits === "string" ? parseInt(digits, 16) : parseInt(String(octal), 8);
  const isCharacter = point <= 0x10ffff && (point < 0xd800 || point > 0xdfff);
  if (!isCharacter) throw new ExpressionSyntaxError(at, "invalid unicode code point");
  return String.fromCodePoint(point);
}

/** In bytes literals, `\xff` and `\377` are one byte each. Other characters are encoded as UTF-8. */
function bytesOf(inner: string, isRaw: boolean, at: number): Uint8Array {
  const parts: number[] = [];
  let last = 0;
  const addText = (text: string): void => pushAll(parts, encodeUtf8(text));
  for (const match of isRaw ? [] : inner.matchAll(ESCAPE)) {
    addText(inner.slice(last, match.index));
    last = match.index + match[0].length;
    const [whole, , hex, , , octal] = match;
    if (hex !== undefined) parts.push(parseInt(hex, 16));
    else if (octal !== undefined) parts.push(parseInt(octal, 8));
    else addText(textOf(whole, false, at));
  }
  addText(inner.slice(last));
  return Uint8Array.from(parts);
}
