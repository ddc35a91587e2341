/**
 * String formats in schemas of custom resources. Unknown formats are ignored, as in Kubernetes
 * (k8s.io/apiextensions-apiserver/pkg/apiserver/validation/formats.go,
 * k8s.io/kube-openapi/pkg/validation/strfmt).
 */
import { parseDurationMs } from "@sagong/base";
import { requestUriError } from "../meta/request-uri.ts";
import { ipFamilyOf } from "../meta/ip-address.ts";
import { parseRange } from "../meta/ip-range.ts";
import { canonicalTime } from "../meta/time-text.ts";

type Check = (text: string) => boolean;

/** The check for a format. Undefined if the format is unknown. `date-time` and `datetime` are the same. */
export function formatCheck(format: string): Check | undefined {
  return CHECKS.get(format.replaceAll("-", ""));
}

const UUID = "[0-9a-f]{8}-?[0-9a-f]{4}-?V[0-9a-f]{3}-?W[0-9a-f]{3}-?[0-9a-f]{12}";
const COLOR_PART = "\\s*(?:0|[1-9]\\d?|1\\d\\d?|2[0-4]\\d|25[0-5])\\s*";
const SHORT_NAME = "[a-z0-9](?:[-a-z0-9]*[a-z0-9])?";
const MAX_SHORT_NAME = 63;
const MAX_LONG_NAME = 253;

const CHECKS: ReadonlyMap<string, Check> = new Map<string, Check>([
  ["bsonobjectid", patternCheck(/^[0-9a-f]{24}$/i)],
  [
    "byte",
    patternCheck(
      /^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=|[A-Za-z0-9+/]{4})$/,
    ),
  ],
  ["cidr", (text) => parseRange(withoutLeadingZeros(text)) !== undefined],
  ["creditcard", isCardNumber],
  ["date", isDate],
  ["datetime", isDateTime],
  ["duration", isDuration],
  ["email", isEmail],
  ["hexcolor", patternCheck(/^#?(?:[0-9a-fA-F]{3}|[0-9a-fA-F]{6})$/)],
  ["hostname", isHostname],
  ["ipv4", (text) => ipFamilyOf(withoutLeadingZeros(text)) === "IPv4"],
  ["ipv6", (text) => ipFamilyOf(text) === "IPv6"],
  ["isbn", (text) => isIsbn10(text) || isIsbn13(text)],
  ["isbn10", isIsbn10],
  ["isbn13", isIsbn13],
  [
    "k8slongname",
    patternAndLengthCheck(new RegExp(`^${SHORT_NAME}(?:\\.${SHORT_NAME})*$`), MAX_LONG_NAME),
  ],
  ["k8sshortname", patternAndLengthCheck(new RegExp(`^${SHORT_NAME}$`), MAX_SHORT_NAME)],
  ["mac", isMac],
  ["password", () => true],
  ["rgbcolor", patternCheck(new RegExp(`^rgb\\(${COLOR_PART},${COLOR_PART},${COLOR_PART}\\)$`))],
  ["ssn", patternCheck(/^\d{3}[- ]?\d{2}[- ]?\d{4}$/)],
  ["uri", (text) => requestUriError(text) === undefined],
  ["uuid", uuidCheck("[0-9a-f]", "[0-9a-f]")],
  ["uuid3", uuidCheck("3", "[0-9a-f]")],
  ["uuid4", uuidCheck("4", "[89ab]")],
  ["uuid5", uuidCheck("5", "[89ab]")],
]);

function patternCheck(expression: RegExp): Check {
  return (text) => expression.test(text);
}

function patternAndLengthCheck(expression: RegExp, most: number): Check {
  return (text) => text.length <= most && expression.test(text);
}

function uuidCheck(version: string, variant: string): Check {
  return patternCheck(new RegExp(`^${UUID.replace("V", version).replace("W", variant)}$`, "i"));
}

/** Removes leading zeros in IPv4 addresses, which Go accepts here. */
function withoutLeadingZeros(text: string): string {
  return text.includes(":") ? text : text.replace(/\b0+(?=\d)/g, "");
}

function isDate(text: string): boolean {
  return /^\d{4}-\d\d-\d\d$/.test(text) && canonicalTime(`${text}T00:00:00Z`, "Time") !== undefined;
}

function isDateTime(text: string): boolean {
  const [date = "", time = ""] = text.toLowerCase().split("t");
  const match = /^(\d\d):(\d\d):(\d\d)(?:.\d+)?(?:z|[+-]\d\d:\d\d)$/.exec(time);
  if (!match || !isDate(date)) return false;
  const [, hours = "", minutes = "", seconds = ""] = match;
  return hours <= "23" && minutes <= "59" && seconds <= "59";
}

const UNITS = /^(?:ns|us|µs|ms|s|m|h|hr|d|w|wk|(?:nano|micro|milli|sec|min|hour|day|week).*)$/i;

/** Accepts Go's format, `1h30m`, and Scala's, `3 days`. */
function isDuration(text: string): boolean {
  if (parseDurationMs(text) !== undefined) return true;
  return [...text.matchAll(/\d\s*([A-Za-zµ]+)/g)].some(([, unit = ""]) => UNITS.test(unit));
}

const ATOMS = '[^\\s()<>[\\]:;@\\\\,."]+(?:\\.[^\\s()<>[\\]:;@\\\\,."]+)*';
const ADDRESS = `(?:${ATOMS}|"(?:[^"\\\\]|\\\\.)*")@(?:${ATOMS}|\\[[^\\]]*\\])`;
const EMAIL = new RegExp(`^\\s*(?:${ADDRESS}|[^<>@]*<${ADDRESS}>)\\s*$`);
/** The maximum address length (RFC 5321, section 4.5.3.1.3), plus room for a display name. */
const MAX_EMAIL = 1_000;

/** Accepts addresses as in RFC 5322: `anna@example.com` or `Anna <anna@example.com>`. */
function isEmail(text: string): boolean {
  return text.length <= MAX_EMAIL && EMAIL.test(text);
}

const HOST_LABEL = /^[a-zA-Z0-9\p{S}\p{L}](?:[-a-zA-Z0-9\p{S}\p{L}]*[a-zA-Z0-9\p{S}\p{L}])?$/u;

function isHostname(text: string): boolean {
  const labels = text.split(".");
  if (text.length > 255 || labels.some((label) => label.length > 63 || !HOST_LABEL.test(label)))
    return false;
  return labels.length === 1 || /^[a-zA-Z\p{L}]{2,63}$/u.test(labels.at(-1) ?? "");
}

/**
 * Accepts EUI-48, EUI-64 and InfiniBand addresses (20 bytes). Colons or dashes separate single
 * bytes, or dots separate pairs of bytes.
 */
function isMac(text: string): boolean {
  const separator = text.includes(".") ? "." : text.includes("-") ? "-" : ":";
  const parts = text.split(separator);
  const digits = separator === "." ? 4 : 2;
  const bytes = (parts.length * digits) / 2;
  return [6, 8, 20].includes(bytes) && parts.every((part) => isHex(part, digits));
}

function isHex(text: string, digits: number): boolean {
  return text.length === digits && /^[0-9a-fA-F]+$/.test(text);
}

function isIsbn10(text: string): boolean {
  const digits = text.replaceAll(/[\s-]+/g, "");
  if (!/^\d{9}[\dX]$/.test(digits)) return false;
  const sum = digits
    .split("")
    .reduce((total, d, i) => total + (i + 1) * (d === "X" ? 10 : Number(d)), 0);
  return sum % 11 === 0;
}

function isIsbn13(text: string): boolean {
  const digits = text.replaceAll(/[\s-]+/g, "");
  if (!/^\d{13}$/.test(digits)) return false;
  return (
    digits.split("").reduce((total, d, i) => total + Number(d) * (i % 2 === 0 ? 1 : 3), 0) % 10 ===
    0
  );
}

const CARD =
  /^(?:4\d{12}(?:\d{3})?|5[1-5]\d{14}|6(?:011|5\d\d)\d{12}|3[47]\d{13}|3(?:0[0-5]|[68]\d)\d{11}|(?:2131|1800|35\d{3})\d{11})$/;

/** Checks the number of a payment card, including Luhn's check digit. */
function isCardNumber(text: string): boolean {
  const digits = text.replaceAll(/\D+/g, "");
  const sum = digits
    .split("")
    .toReversed()
    .reduce((total, digit, i) => {
      const value = Number(digit) * (i % 2 === 0 ? 1 : 2);
      return total + (value > 9 ? value - 9 : value);
    }, 0);
  return CARD.test(digits) && sum % 10 === 0;
}
