/**
 * Parses JSON with the checks that an API server needs. JSON.parse silently drops the first of two
 * equal keys, but strict field validation must report duplicates (KEP-2885). JSON.parse also rounds
 * large integers and reads `1.0` as `1`. A quick scan finds the few texts that are affected.
 * `JsonParser` reads those texts, and malformed ones.
 */
import { MAX_DEPTH_LEVELS } from "../limits.ts";
import {
  JsonParser,
  type Occurrences,
  type ParsedJson,
  protoKeyError,
  type WholeFloats,
} from "./json-parser.ts";

const NONE: Occurrences = new Map();
const NO_FLOATS: WholeFloats = new Map();

/** Parses the text. Throws `JsonSyntaxError`. */
export function parseJson(text: string): ParsedJson {
  const inText = countKeys(text);
  if (inText !== undefined) {
    let value: unknown;
    try {
      value = JSON.parse(text);
    } catch (error) {
      if (!(error instanceof SyntaxError)) throw error;
      return new JsonParser(text).parseDocument(); // Throws Go's message.
    }
    if (countTreeKeys(value) === inText)
      return { value, occurrences: NONE, wholeFloats: NO_FLOATS };
  }
  return new JsonParser(text).parseDocument();
}

/** Lists `duplicate field "spec.paused"` for each duplicate key. */
export function duplicateFields({
  value,
  occurrences,
}: Pick<ParsedJson, "occurrences" | "value">): readonly string[] {
  if (occurrences.size === 0) return [];
  const texts: string[] = [];
  const walk = (at: unknown, path: string): void => {
    if (typeof at !== "object" || at === null) return;
    if (Array.isArray(at)) return at.forEach((item, i) => walk(item, `${path}[${i}]`));
    const seen = new Set<string>();
    for (const [key, item] of occurrences.get(at) ?? Object.entries(at)) {
      const inner = path === "" ? key : `${path}.${key}`;
      if (seen.has(key)) texts.push(`duplicate field "${inner}"`);
      seen.add(key);
      walk(item, inner);
    }
  };
  walk(value, "");
  return texts;
}

const [QUOTE, BACKSLASH, COLON] = [0x22, 0x5c, 0x3a];
const [OPEN_BRACE, CLOSE_BRACE, OPEN_BRACKET, CLOSE_BRACKET] = [0x7b, 0x7d, 0x5b, 0x5d];

const [DIGIT_0, DIGIT_9] = [0x30, 0x39];
/** Integers with fewer digits are exact in a JavaScript number. */
const LONG_DIGITS = 16;

/**
 * Counts the keys by counting the colons outside of strings. Returns undefined if JSON.parse cannot
 * read the text correctly.
 */
function countKeys(text: string): number | undefined {
  let keys = 0;
  let depth = 0;
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code === QUOTE) {
      for (i++; i < text.length; i++) {
        const inner = text.charCodeAt(i);
        if (inner === QUOTE) break;
        if (inner === BACKSLASH) i++;
      }
    } else if (code === COLON) keys++;
    else if (code >= DIGIT_0 && code <= DIGIT_9) {
      const end = endOfDigits(text, i);
      // A float with many digits can round to a whole number.
      const last = text.charCodeAt(end) === DOT ? endOfDigits(text, end) : end;
      if (last - i >= LONG_DIGITS || isWholeFloat(text, end)) return undefined;
      i = last - 1;
    } else if (code === OPEN_BRACE || code === OPEN_BRACKET) {
      if (++depth > MAX_DEPTH_LEVELS) return undefined;
    } else if (code === CLOSE_BRACE || code === CLOSE_BRACKET) depth--;
  }
  return keys;
}

const [DOT, LOWER_E, UPPER_E] = [0x2e, 0x65, 0x45];
/** Matches the end of a float that may be a whole number: zeros after the point, or an exponent. */
const WHOLE_REST = /\.0+(?![\deE])|(?:\.\d+)?[eE]/y;

/** Whether the text at `end` continues a number as a float that may still be a whole number. */
function isWholeFloat(text: string, end: number): boolean {
  const code = text.charCodeAt(end);
  if (code !== DOT && code !== LOWER_E && code !== UPPER_E) return false;
  WHOLE_REST.lastIndex = end;
  return WHOLE_REST.test(text);
}

function endOfDigits(text: string, start: number): number {
  let end = start + 1;
  for (let code = text.charCodeAt(end); code >= DIGIT_0 && code <= DIGIT_9;)
    code = text.charCodeAt(++end);
  return end;
}

function countTreeKeys(value: unknown): number {
  if (typeof value !== "object" || value === null) return 0;
  if (Array.isArray(value))
    return value.reduce((sum: number, item) => sum + countTreeKeys(item), 0);
  let keys = 0;
  const tree = value as Readonly<Record<string, unknown>>; // Parsed JSON has only string keys.
  for (const key of Object.keys(tree)) {
    if (key === "__proto__") throw protoKeyError();
    keys += 1 + countTreeKeys(tree[key]);
  }
  return keys;
}
