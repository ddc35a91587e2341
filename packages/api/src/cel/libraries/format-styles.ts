/** The styles of `format()`. Kubernetes keeps an older style than CEL's specification. */
import { decodeUtf8 } from "@sagong/base";
import { Duration, Timestamp, TypeValue, Uint, type Value } from "../language/values.ts";
import { formatDouble, formatPlainDouble } from "../standard/format-double.ts";
import { durationText, timestampText } from "../standard/times.ts";

export interface FormatStyle {
  /** Formats a value for `%s`. Returns undefined if the value cannot be formatted. */
  readonly scalar: (value: Value) => string | undefined;
  /** Formats a value inside a list or map. Returns undefined if the value cannot be formatted. */
  readonly item: (value: Value) => string | undefined;
  /** Separator between a key and its value. */
  readonly colon: string;
  readonly fixed: (value: number, precision: number) => string;
  readonly scientific: (value: number, precision: number) => string;
}

/** The style of CEL's specification (cel-go, ext/formatting_v2.go). */
export const SPECIFIED_STYLE: FormatStyle = {
  scalar: scalarText,
  item: scalarText,
  colon: ": ",
  fixed: formatFixed,
  scientific: (value, precision) => value.toExponential(precision).replace(/(?<=e[+-])\d$/, "0$&"),
};

/** Kubernetes' style (cel-go, ext/formatting.go). Formats `%f` and `%e` for the locale en-US. */
export const KUBERNETES_STYLE: FormatStyle = {
  scalar: (value) => (typeof value === "number" ? formatDouble(value) : scalarText(value)),
  item: literalText,
  colon: ":",
  // Adding 0 removes the sign of a negative zero.
  fixed: (value, precision) =>
    formatFixed(value + 0, precision)
      .replace(/\d+/, (whole) => BigInt(whole).toLocaleString("en-US"))
      .replace("Infinity", "∞"),
  // The precision is used as the width.
  scientific: (value, width) => formatScientific(value).padStart(width),
};

function scalarText(value: Value): string | undefined {
  if (typeof value === "number") return formatPlainDouble(value);
  if (typeof value !== "object" || value === null) return String(value);
  if (value instanceof Uint) return String(value.value);
  if (value instanceof Uint8Array) return decodeUtf8(value);
  if (value instanceof Timestamp) return timestampText(value);
  if (value instanceof Duration) return durationText(value);
  return value instanceof TypeValue ? value.type.name : undefined;
}

function literalText(value: Value): string | undefined {
  if (typeof value === "string") return quoteLikeGo(value);
  if (typeof value === "number")
    return Number.isFinite(value) ? formatFixed(value, 6) : quoteLikeGo(formatDouble(value));
  if (value instanceof Uint8Array) return `b${quoteLikeGo(decodeUtf8(value))}`;
  if (value instanceof Timestamp) return `timestamp("${timestampText(value)}")`;
  return value instanceof Duration ? `duration("${durationText(value)}")` : scalarText(value);
}

/** Quotes a string like Go's `%q`. */
function quoteLikeGo(text: string): string {
  const escaped = text.replaceAll(/["\\]|[^ \p{L}\p{M}\p{N}\p{P}\p{S}]/gu, (char) => {
    const code = char.codePointAt(0) ?? 0;
    if (char === '"' || char === "\\") return `\\${char}`;
    if (code >= 7 && code <= 13) return `\\${"abtnvfr".charAt(code - 7)}`;
    const [letter, digits] = code < 0x80 ? ["x", 2] : code < 0x1_00_00 ? ["u", 4] : ["U", 8];
    return `\\${letter}${code.toString(16).padStart(digits, "0")}`;
  });
  return `"${escaped}"`;
}

/** Smallest number that `toFixed()` writes with an exponent. */
const EXPONENT_FROM = 1e21;

/** Rounds a half to the even digit, like Go. JavaScript rounds it up. */
function formatFixed(value: number, precision: number): string {
  if (Object.is(value, -0)) return `-${formatFixed(0, precision)}`;
  if (Number.isFinite(value) && Math.abs(value) >= EXPONENT_FROM)
    return `${BigInt(value)}${formatFixed(0, precision).slice(1)}`;
  const scale = 10 ** precision;
  const scaled = value * scale;
  const isHalf = Math.abs(scaled % 1) === 0.5 && scaled / scale === value;
  if (!isHalf || Math.abs(scaled) > Number.MAX_SAFE_INTEGER) return value.toFixed(precision);
  return ((2 * Math.round(scaled / 2)) / scale).toFixed(precision);
}

const RAISED = "⁰¹²³⁴⁵⁶⁷⁸⁹";

/** Formats a number with a power of ten, for example `3.140000×10⁰⁰`. */
function formatScientific(value: number): string {
  const [digits = "", exponent] = SPECIFIED_STYLE.scientific(value, 6).split("e");
  if (exponent === undefined) return digits.replace("Infinity", "∞");
  const raised = exponent.slice(1).replaceAll(/\d/g, (digit) => RAISED.charAt(Number(digit)));
  return `${digits}×10${exponent.startsWith("-") ? "⁻" : ""}${raised}`;
}
