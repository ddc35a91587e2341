/** Conversion functions. Each is named after its result type. */
import { decodeUtf8, encodeUtf8, equalBytes } from "@sagong/base";
import { type Costs, func, NO_EXTENT, type Overload, READS_FIRST } from "../language/functions.js";
import { typeOf } from "../language/type-of.js";
import {
  CelError,
  type Duration,
  type Timestamp,
  TypeValue,
  type Uint,
  type Value,
} from "../language/values.js";
import { formatDouble } from "./format-double.js";
import {
  durationText,
  parseDuration,
  parseTimestamp,
  SECOND,
  timestamp,
  timestampText,
} from "./times.js";
import { int, intOfDouble, uint, uintOfDouble } from "./integers.js";

/**
 * The costs of conversions with a short result. No number, time or bool has more than 32
 * characters.
 */
const SHORT: Costs = { size: () => 32 };

export const CONVERSIONS: readonly Overload[] = [
  ...["bool", "bytes", "double", "duration", "int", "string", "timestamp", "uint"].map((type) =>
    func(`${type}(${type}): ${type}`, identity),
  ),
  func("bool(string): bool", boolOf),
  func("bytes(string): bytes", encodeUtf8, {
    ...READS_FIRST,
    size: (text = NO_EXTENT) => text.size * 4,
  }),
  func("string(bytes): string", textOfBytes, READS_FIRST),
  func("double(int): double", Number),
  func("double(uint): double", ({ value }: Uint) => Number(value)),
  func("double(string): double", doubleOf),
  func("duration(string): duration", parseDuration),
  func("int(uint): int", ({ value }: Uint) => int(value)),
  func("int(double): int", intOfDouble),
  func("int(string): int", (text: string) => wholeNumber(text, "ParseInt")),
  func("int(timestamp): int", ({ nanos }: Timestamp) => floor(nanos)),
  func("int(duration): int", ({ nanos }: Duration) => nanos),
  func("uint(int): uint", uint),
  func("uint(double): uint", uintOfDouble),
  func("uint(string): uint", (text: string) => {
    const value = wholeNumber(text, "ParseUint");
    return value instanceof CelError ? value : uint(value);
  }),
  func("string(bool): string", String, SHORT),
  func("string(int): string", String, SHORT),
  func("string(uint): string", ({ value }: Uint) => String(value), SHORT),
  func("string(double): string", formatDouble, SHORT),
  func("string(timestamp): string", timestampText, SHORT),
  func("string(duration): string", durationText, SHORT),
  func("timestamp(int): timestamp", (seconds: bigint) => timestamp(seconds * SECOND)),
  func("timestamp(string): timestamp", parseTimestamp),
  func("dyn(A): dyn", identity),
  func("type(A): type<A>", (value: Value) => new TypeValue(typeOf(value))),
];

function identity(value: Value): Value {
  return value;
}

/** Parses a bool like Go's `strconv.ParseBool`. */
function boolOf(text: string): Value {
  if (["1", "t", "T", "true", "TRUE", "True"].includes(text)) return true;
  if (["0", "f", "F", "false", "FALSE", "False"].includes(text)) return false;
  return new CelError("type conversion error from 'string' to 'bool'");
}

function textOfBytes(bytes: Uint8Array): Value {
  const text = decodeUtf8(bytes);
  return equalBytes(encodeUtf8(text), bytes)
    ? text
    : new CelError("invalid UTF-8 in bytes, cannot convert to string");
}

function doubleOf(text: string): Value {
  if (/^[+-]?(?:inf|infinity)$/i.test(text)) return text.startsWith("-") ? -Infinity : Infinity;
  if (/^nan$/i.test(text)) return Number.NaN;
  if (/^[+-]?(?:\d+\.?\d*|\.\d+)(?:e[+-]?\d+)?$/i.test(text)) return Number(text);
  return new CelError("type conversion error from 'string' to 'double'");
}

function wholeNumber(text: string, parser: string): bigint | CelError {
  if (/^[+-]?\d+$/.test(text) && !(parser === "ParseUint" && /^[+-]/.test(text)))
    return parser === "ParseInt" ? int(BigInt(text)) : BigInt(text);
  return new CelError(`strconv.${parser}: parsing ${JSON.stringify(text)}: invalid syntax`);
}

/** Rounds down to whole seconds, also before 1970. */
function floor(nanos: bigint): bigint {
  const rest = ((nanos % SECOND) + SECOND) % SECOND;
  return (nanos - rest) / SECOND;
}
