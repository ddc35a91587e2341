/**
 * Formats quantities in Kubernetes' canonical form (apimachinery resource.Quantity,
 * CanonicalizeBytes). That form uses the largest suffix of the same family that keeps the number
 * whole. Equal amounts get equal texts, so a controller that compares the texts restarts nothing.
 */
import { parseQuantity } from "./quantity.ts";

const NANO_PER_UNIT = 1_000_000_000n;
const NANO_PER_MILLI = 1_000_000n;
/** Maximum amount: 2^63 - 1 units. Larger ones are reduced to it, as in Kubernetes. */
const MAX_NANO = ((1n << 63n) - 1n) * NANO_PER_UNIT;

/** Decimal suffixes in steps of 1,000, starting at one billionth. */
const DECIMAL = ["n", "u", "m", "", "k", "M", "G", "T", "P", "E"];
const BINARY = ["", "Ki", "Mi", "Gi", "Ti", "Pi", "Ei"];

/**
 * Returns the canonical form. An invalid quantity is returned unchanged, and validation refuses it
 * later.
 */
export function canonicalQuantity(text: string): string {
  if (isCanonical(text)) return text;
  const nano = parseQuantity(text);
  return nano === undefined ? text : quantityText(nano, notationOf(text));
}

/** The canonical form in a list of resources, where amounts are rounded up to thousandths. */
export function canonicalResource(text: string): string {
  if (isCanonical(text)) return text;
  const nano = parseQuantity(text);
  if (nano === undefined) return text;
  const rest = nano % NANO_PER_MILLI;
  const away = rest === 0n ? 0n : nano < 0n ? -NANO_PER_MILLI - rest : NANO_PER_MILLI - rest;
  return quantityText(nano + away, notationOf(text));
}

/** Formats an amount in nano-units like `text`: with a binary or decimal suffix, or an exponent. */
export function formatInSameNotation(nano: bigint, text: string): string {
  return quantityText(nano, notationOf(text));
}

/** Formats a number of bytes with the largest binary suffix (Ki, Mi, …) that keeps it whole. */
export function bytesText(bytes: number): string {
  return quantityText(BigInt(bytes) * NANO_PER_UNIT, "binary");
}

const COMMON = /^([1-9]\d{0,14})(?:(m|k|M|G|T|P)|([KMGTP]i))?$/;

/** Quick check for the most common texts, without bigints. */
function isCanonical(text: string): boolean {
  const match = COMMON.exec(text);
  return match !== null && Number(match[1]) % (match[3] === undefined ? 1_000 : 1_024) !== 0;
}

type Form = "binary" | "decimal" | "exponent";

function notationOf(text: string): Form {
  if (text.endsWith("i")) return "binary";
  return /[eE][+-]?\d+$/.test(text) ? "exponent" : "decimal";
}

function quantityText(nano: bigint, form: Form): string {
  if (nano === 0n) return "0";
  if (nano < 0n) return `-${quantityText(-nano, form)}`;
  const value = nano > MAX_NANO ? MAX_NANO : nano;
  const units = value / NANO_PER_UNIT;
  // Amounts below 1,024 and fractions have no binary suffix.
  if (form === "binary" && units >= 1_024n && units * NANO_PER_UNIT === value)
    return withSuffix(units, 1_024n, BINARY);
  if (form !== "exponent") return withSuffix(value, 1_000n, DECIMAL);
  const [number, thousands] = divideWhileExact(value, 1_000n, DECIMAL.length - 1);
  const exponent = thousands * 3 - 9;
  return exponent === 0 ? String(number) : `${number}e${exponent}`;
}

function withSuffix(value: bigint, base: bigint, suffixes: readonly string[]): string {
  const [number, times] = divideWhileExact(value, base, suffixes.length - 1);
  return `${number}${suffixes[times]}`;
}

/**
 * Divides by `base` repeatedly while there is no remainder. Returns the result and the number of
 * divisions.
 */
function divideWhileExact(
  value: bigint,
  base: bigint,
  maxTimes: number,
): readonly [bigint, number] {
  let number = value;
  let times = 0;
  while (times < maxTimes && number % base === 0n) {
    number /= base;
    times++;
  }
  return [number, times];
}
