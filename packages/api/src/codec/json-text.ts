/** JSON as Go writes it for Kubernetes: fields sorted by name, and <, >, & escaped. Pure. */
import { compareText, isRecord } from "@sagong/base";
import { writeJson } from "./json.ts";

/** JSON on one line, without a newline at the end. */
export function compactJson(value: unknown): string {
  return escapeHtmlCharacters(writeJson(sortFields(value)));
}

/** JSON in the format of `-o json`, with a newline at the end. */
export function prettyJson(value: unknown): string {
  return `${escapeHtmlCharacters(writeJson(sortFields(value), 4))}\n`;
}

/**
 * Returns a copy with the fields of every object sorted by name. Names are compared by code unit,
 * as in Go.
 */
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

const ESCAPES: readonly (readonly [character: string, escape: string])[] = [
  ["&", "\\u0026"],
  ["<", "\\u003c"],
  [">", "\\u003e"],
  ["\u2028", "\\u2028"],
  ["\u2029", "\\u2029"],
];

/** Escapes the characters with a meaning in HTML, as Go does. */
export function escapeHtmlCharacters(json: string): string {
  let text = json;
  // Most texts contain none of these characters, and searching for a single character is fast. With
  // many matches, `replaceAll()` takes several times longer than `split()` and `join()`.
  for (const [character, escape] of ESCAPES)
    if (text.includes(character)) text = text.split(character).join(escape);
  return text;
}
