/** JSON as Go writes it for Kubernetes: fields sorted by name, and <, >, & escaped. Pure. */
import { compareText, isRecord } from "@sagong/base";
import { writeJson } from "./json.js";

/** JSON on one line, without a newline at the end. */
export function compactJson(value: unknown): string {
  return escapeHtmlCharacters(writeJson(sortFields(value)));
}

/** JSON in the format of `-o json`, with a newline at the end. */
export function prettyJson(value: unknown): string {
  return `${escapeHtmlCharacters(writeJson(sortFields(value), 4))}\n`;
}

/** A copy in which the fields of every object are sorted by name, by code unit as in Go. */
export function sortFields(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(sortFields);
  if (!isRecord(value)) return value;
  return Object.fromEntries(
    Object.keys(value)
      .filter((key) => value[key] !== undefined)
      .toSorted(compareText)
      .map((key) => [key, sortFields(value[key])]),
  );
}

const ESCAPED = ["&", "<", ">", "\u2028", "\u2029"];

/** Escapes the characters with a meaning in HTML, as Go does. */
export function escapeHtmlCharacters(json: string): string {
  // Most texts contain none of them, and a search for a single character is much faster than a
  // regular expression.
  if (!ESCAPED.some((character) => json.includes(character))) return json;
  return json.replaceAll(
    /[<>&\u2028\u2029]/g,
    (character) => `\\u${character.codePointAt(0)?.toString(16).padStart(4, "0")}`,
  );
}
