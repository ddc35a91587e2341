/**
 * One step of a field's path in FieldsV1: `f:name` for a field or map entry, `k:{"a":1}` for a list
 * item with these keys, `v:"x"` for a value of a set, `i:0` for a position in a list.
 */
import { compareText, isRecord, limitJsonDepth } from "@sagong/base";
import { compareIntegers, isNumber } from "../codec/integer.ts";
import { readJson, writeJson } from "../codec/json.ts";
import { escapeHtmlCharacters } from "../codec/json-text.ts";
import type { Tree } from "../codec/json-tree.ts";

export function fieldStep(name: string): string {
  return `f:${name}`;
}

export function valueStep(value: unknown): string {
  return `v:${goJson(value)}`;
}

/** Text without characters that need an escape. */
const PLAIN = /^[\w ./-]*$/;

function goJson(value: unknown): string {
  if (typeof value === "string" && PLAIN.test(value)) return `"${value}"`;
  return escapeHtmlCharacters(writeJson(value));
}

/** Defaults for missing keys of an item. Kubernetes' schema has only this one. */
const KEY_DEFAULTS: Tree = { protocol: "TCP" };

/** The step for a list item. Undefined if the item has none of the keys. */
export function keyStep(item: unknown, keys: readonly string[]): string | undefined {
  if (!isRecord(item)) return undefined;
  let text = "";
  for (const key of keys) {
    const value = item[key] ?? KEY_DEFAULTS[key];
    if (value !== undefined && value !== null)
      text += `${text === "" ? "" : ","}"${key}":${goJson(value)}`;
  }
  return text === "" ? undefined : `k:{${text}}`;
}

/** Normalizes a step that a client sent. Returns undefined if the text is not a step. */
export function canonicalStep(step: string): string | undefined {
  const content = step.slice(2);
  switch (step.slice(0, 2)) {
    case "f:":
      return step;
    case "i:":
      return /^-?\d+$/.test(content) ? `i:${Number(content)}` : undefined;
    case "v:":
      return valueStep(readJson(limitJsonDepth(content)));
    case "k:": {
      const key: unknown = readJson(limitJsonDepth(content));
      return isRecord(key) ? keyStep(key, Object.keys(key).toSorted(compareText)) : undefined;
    }
    default:
      return undefined;
  }
}

/** The path as in messages: `.spec.containers[name="web"].image`. */
export function pathText(steps: readonly string[]): string {
  return steps.map(stepText).join("");
}

function stepText(step: string): string {
  const content = step.slice(2);
  switch (step.slice(0, 2)) {
    case "f:":
      return `.${content}`;
    case "v:":
      return `[=${content}]`;
    case "k:": {
      const key = readJson(content) as Tree; // A canonical key step contains an object.
      return `[${Object.entries(key)
        .map(([name, value]) => `${name}=${writeJson(value)}`)
        .join(",")}]`;
    }
    default:
      return `[${content}]`;
  }
}

const KINDS = ".fkvi";

/**
 * Sorts steps: "." first, then fields, keys, values and positions, each by its own rules. Returns
 * the given list if it is already sorted.
 */
export function sortSteps(steps: readonly string[]): readonly string[] {
  if (steps.length < 2) return steps;
  const all = steps.map((step): SortedStep => ({ step, content: undefined }));
  if (all.every((one, i) => i === 0 || compareSteps(all[i - 1] ?? one, one) <= 0)) return steps;
  return all.toSorted(compareSteps).map(({ step }) => step);
}

interface SortedStep {
  readonly step: string;
  /** The parsed step. It is set by the first comparison that needs it. */
  content: unknown;
}

function compareSteps(a: SortedStep, b: SortedStep): number {
  return (
    compareAsText(a.step, b.step) ??
    compareValues(
      (a.content ??= readJson(a.step.slice(2))),
      (b.content ??= readJson(b.step.slice(2))),
    )
  );
}

/**
 * Compares two steps as text. Returns undefined if they may differ in a number, because text order
 * is wrong for numbers.
 */
function compareAsText(a: string, b: string): number | undefined {
  if (a[0] !== b[0]) return KINDS.indexOf(a.charAt(0)) - KINDS.indexOf(b.charAt(0));
  if (a[0] === "f") return compareText(a, b);
  if (a === b) return 0;
  let at = 0;
  while (a.charCodeAt(at) === b.charCodeAt(at)) at++;
  return isDigit(a.charCodeAt(at)) || isDigit(b.charCodeAt(at)) ? undefined : compareText(a, b);
}

function isDigit(code: number): boolean {
  return code >= 0x30 && code <= 0x39;
}

function compareValues(a: unknown, b: unknown): number {
  if (isNumber(a) && isNumber(b)) return compareIntegers(a, b);
  if (!isRecord(a) || !isRecord(b)) return compareText(String(a), String(b));
  const [keys, others] = [Object.keys(a), Object.keys(b)];
  for (const [i, key] of keys.entries()) {
    const other = others[i];
    if (other === undefined) return 1;
    const order = compareText(key, other) || compareValues(a[key], b[other]);
    if (order !== 0) return order;
  }
  return keys.length - others.length;
}
