/**
 * Reads and writes JSON of Kubernetes' objects without losing digits of 64-bit integers
 * (`integer.ts`). Normally JSON.parse and JSON.stringify do the work. Only texts and values with
 * large integers take the slower path.
 */
import { JsonParser } from "./json-parser.ts";

/**
 * Matches 16 digits. With the digits spelled out, V8 skips most of the text. With `\d{16}`, V8
 * checks each character.
 */
const MANY_DIGITS = /\d\d\d\d\d\d\d\d\d\d\d\d\d\d\d\d/;
/** Matches integers outside of strings, and some strings that look like JSON. */
const LONG_INTEGER = /(?:^|[\s:[,])-?\d{16}/;

/** Parses the text. Throws `SyntaxError`. */
export function readJson(text: string): unknown {
  const isLong = MANY_DIGITS.test(text) && LONG_INTEGER.test(text);
  return isLong ? new JsonParser(text).parseDocument().value : JSON.parse(text);
}

/** Writes JSON. `indent` is the number of spaces per level. Default: everything on one line. */
export function writeJson(value: unknown, indent = 0): string {
  try {
    // V8's fast encoder runs only without further arguments, even if the indent is 0.
    return indent === 0 ? JSON.stringify(value) : JSON.stringify(value, undefined, indent);
  } catch (error) {
    if (!(error instanceof TypeError)) throw error; // Thrown for a bigint.
    return exactJsonText(value, { step: " ".repeat(indent), line: "" }) ?? "null";
  }
}

interface Indentation {
  readonly step: string;
  /** Indentation of the line on which the value begins. */
  readonly line: string;
}

/** The JSON text, or undefined for values that JSON omits. */
function exactJsonText(value: unknown, { step, line }: Indentation): string | undefined {
  if (typeof value === "bigint") return String(value);
  if (typeof value !== "object" || value === null || hasToJson(value)) return JSON.stringify(value);
  const inner = { step, line: line + step };
  const parts = Array.isArray(value)
    ? value.map((item) => exactJsonText(item, inner) ?? "null")
    : Object.entries(value).flatMap(([key, item]) => {
        const text = exactJsonText(item, inner);
        return text === undefined ? [] : `${JSON.stringify(key)}:${step && " "}${text}`;
      });
  const [open, close] = Array.isArray(value) ? "[]" : "{}";
  if (parts.length === 0 || step === "") return `${open}${parts.join(",")}${close}`;
  return `${open}\n${inner.line}${parts.join(`,\n${inner.line}`)}\n${line}${close}`;
}

/** Whether `toJSON` is a function. A user's object may have a data field with that name. */
function hasToJson(value: object): boolean {
  return "toJSON" in value && typeof value.toJSON === "function";
}
