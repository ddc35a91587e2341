/** String functions of cel-go (ext/strings.go). Positions count characters, not UTF-16 units. */
import { decodeUtf8, encodeUtf8 } from "@sagong/base";
import {
  type Costs,
  type Extent,
  declareFunction,
  declareMethod,
  NO_EXTENT,
  type Overload,
  READS_FIRST,
  traversalCost,
} from "../language/functions.ts";
import { CelError, type Value } from "../language/values.ts";
import { KUBERNETES_STYLE, SPECIFIED_STYLE } from "./format-styles.ts";
import { formatText } from "./format-text.ts";
import { MAX_LENGTH, TOO_LONG } from "./text-limit.ts";

const twice = {
  cost: (text = NO_EXTENT): number => Math.ceil(text.size * 0.2),
};
const replaced: Costs = {
  ...twice,
  size: (text = NO_EXTENT, old = NO_EXTENT, by = NO_EXTENT) => {
    if (old.least > 0 && by.size <= old.least) return text.size;
    return old.least === 0
      ? (text.size + 1) * by.size + text.size
      : Math.ceil(text.size / old.least) * by.size;
  },
};
const separated: Costs = {
  cost: (list = NO_EXTENT, separator = NO_EXTENT) =>
    traversalCost(list.total + Math.max(0, list.size - 1) * separator.size),
  size: (list = NO_EXTENT, separator = NO_EXTENT) =>
    list.total + Math.max(0, list.size - 1) * separator.size,
};
const formatted: Costs = { cost: (text = NO_EXTENT) => traversalCost(text.size) };

export const STRINGS: readonly Overload[] = [
  declareMethod("string.charAt(int): string", (text: string, at: bigint) => {
    const chars = Array.from(text);
    if (at < 0n || at > chars.length) return outOfRangeError(at);
    return chars[Number(at)] ?? "";
  }),
  declareMethod("string.indexOf(string): int", indexOf, READS_FIRST),
  declareMethod("string.indexOf(string, int): int", indexOf, READS_FIRST),
  declareMethod("string.lastIndexOf(string): int", lastIndexOf, READS_FIRST),
  declareMethod("string.lastIndexOf(string, int): int", lastIndexOf, READS_FIRST),
  declareMethod("string.lowerAscii(): string", toLowerAscii, READS_FIRST),
  declareMethod("string.upperAscii(): string", toUpperAscii, READS_FIRST),
  declareMethod("string.replace(string, string): string", replace, replaced),
  declareMethod("string.replace(string, string, int): string", replace, replaced),
  declareMethod("string.split(string): list<string>", split, { ...twice, size: countSplitParts }),
  declareMethod("string.split(string, int): list<string>", split, {
    ...twice,
    size: countSplitParts,
  }),
  declareMethod("string.substring(int): string", substring, READS_FIRST),
  declareMethod("string.substring(int, int): string", substring, READS_FIRST),
  declareMethod(
    "string.trim(): string",
    (text: string) => text.replace(SPACE_AROUND, ""),
    READS_FIRST,
  ),
  declareMethod("list<string>.join(): string", join, separated),
  declareMethod("list<string>.join(string): string", join, separated),
  declareFunction("strings.quote(string): string", quote, {
    cost: (text = NO_EXTENT) => traversalCost(text.size),
    size: (text = NO_EXTENT) => text.size * 2 + 2,
  }),
];

export const KUBERNETES_FORMAT: Overload = declareMethod(
  "string.format(list<dyn>): string",
  formatText(KUBERNETES_STYLE),
  formatted,
);

/** Functions that were added to the extension after the version that Kubernetes uses. */
export const LATER_STRINGS: readonly Overload[] = [
  declareMethod("string.format(list<dyn>): string", formatText(SPECIFIED_STYLE), formatted),
  declareMethod(
    "string.reverse(): string",
    (text: string) => Array.from(text).toReversed().join(""),
    READS_FIRST,
  ),
];

/** Unicode white space, the same set as in Go's `strings.TrimSpace`. */
const SPACE_AROUND = /^\p{White_Space}+|(?<!\p{White_Space})\p{White_Space}+$/gu;

function countSplitParts(text = NO_EXTENT, _separator = NO_EXTENT, most?: Extent): number {
  return most === undefined || most.amount < 0 ? text.size : Math.min(text.size, most.amount);
}

function outOfRangeError(at: bigint): CelError {
  return new CelError(`index out of range: ${at}`);
}

function indexOf(text: string, part: string, from = 0n): Value {
  if (part === "") return from; // Kubernetes does not check the offset in this case.
  if (from < 0n) return outOfRangeError(from);
  const chars = Array.from(text);
  const start = Number(from);
  const found = chars.slice(start).join("").indexOf(part);
  if (found === -1) return -1n;
  const before = chars.slice(start).join("").slice(0, found);
  return BigInt(start + Array.from(before).length);
}

function lastIndexOf(text: string, part: string, from?: bigint): Value {
  const chars = Array.from(text);
  const last = from === undefined ? chars.length : Number(from);
  // Kubernetes does not check the offset in this case.
  if (part === "") return from ?? BigInt(last);
  if (from !== undefined && from < 0n) return outOfRangeError(from);
  if (from !== undefined && last >= chars.length) return -1n;
  const within = chars.slice(0, last + Array.from(part).length).join("");
  const found = within.lastIndexOf(part);
  return found === -1 ? -1n : BigInt(Array.from(within.slice(0, found)).length);
}

function toLowerAscii(text: string): string {
  return text.replaceAll(/[A-Z]+/g, (letters) => letters.toLowerCase());
}

function toUpperAscii(text: string): string {
  return text.replaceAll(/[a-z]+/g, (letters) => letters.toUpperCase());
}

function replace(text: string, old: string, by: string, most = -1n): Value {
  const parts = old === "" ? ["", ...Array.from(text), ""] : text.split(old);
  const count = most < 0n ? parts.length - 1 : Math.min(Number(most), parts.length - 1);
  if (text.length + count * by.length > MAX_LENGTH) return TOO_LONG;
  const replacedParts = parts.slice(0, count + 1).join(by);
  const rest = parts.slice(count + 1).map((part) => old + part);
  return replacedParts + rest.join("");
}

function split(text: string, separator: string, most = -1n): Value {
  const parts = separator === "" ? Array.from(text) : text.split(separator);
  const count = Number(most);
  if (count < 0 || count >= parts.length) return parts;
  if (count === 0) return [];
  return [...parts.slice(0, count - 1), parts.slice(count - 1).join(separator)];
}

function substring(text: string, start: bigint, end?: bigint): Value {
  const chars = Array.from(text);
  const last = end ?? BigInt(chars.length);
  if (start < 0n || start > chars.length) return outOfRangeError(start);
  if (last < 0n || last > chars.length) return outOfRangeError(last);
  if (start > last) return new CelError(`invalid substring range. start: ${start}, end: ${last}`);
  return chars.slice(Number(start), Number(last)).join("");
}

function join(list: readonly Value[], separator = ""): Value {
  const texts = list.filter((one) => typeof one === "string");
  if (texts.length < list.length) return new CelError("no such overload");
  const length = texts.reduce((total, text) => total + text.length + separator.length, 0);
  return length > MAX_LENGTH ? TOO_LONG : texts.join(separator);
}

const ESCAPES: Readonly<Record<string, string>> = {
  "\u0007": "\\a",
  "\b": "\\b",
  "\f": "\\f",
  "\n": "\\n",
  "\r": "\\r",
  "\t": "\\t",
  "\v": "\\v",
  "\\": "\\\\",
  '"': '\\"',
};

function quote(text: string): string {
  const plain = decodeUtf8(encodeUtf8(text));
  // oxlint-disable-next-line no-control-regex -- such characters are what is looked for
  return `"${plain.replaceAll(/[\u0007-\r\\"]/g, (char) => ESCAPES[char] ?? char)}"`;
}
