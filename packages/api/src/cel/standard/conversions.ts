/** Conversion functions. Each is named after its result type. */
import { decodeUtf8, encodeUtf8, equalBytes } from "@sagong/base";
import {
  type Costs,
  declareFunction,
  NO_EXTENT,
  type Overload,
  READS_FIRST,
} from "../language/functions.ts";
import { typeOf } from "../language/type-of.ts";
import {
  CelError,
  type Duration,
  type Timestamp,
  TypeValue,
  type Uint,
  type Value,
} from "../language/values.ts";
import { formatDouble } from "./format-double.ts";
import {
  durationText,
  parseDuration,
  parseTimestamp,
  SECOND,
  toTimestamp,
  timestampText,
} from "./times.ts";
import { checkedInt, intOfDouble, checkedUint, uintOfDouble } from "./integers.ts";

/**
 * The costs of conversions with a short result. No number, time or bool has more than 32
 * characters.
 */
const SHORT: Costs = { size: () => 32 };

export const CONVERSIONS: readonly Overload[] = [
  ...["bool", "bytes", "double", "duration", "int", "string", "timestamp", "uint"].map((type) =>
    declareFunction(`${type}(${type}): ${type}`, identity),
  ),
  declareFunction("bool(string): bool", boolOf),
  declareFunction("bytes(string): bytes", encodeUtf8, {
    ...READS_FIRST,
    size: (text = NO_EXTENT) => text.size * 4,
  }),
  declareFunction("string(bytes): string", textOfBytes, READS_FIRST),
  declareFunction("double(int): double", Number),
  declareFunction("double(uint): double", ({ value }: Uint) => Number(value)),
  declareFunction("double(string): double", doubleOf),
  declareFunction("duration(string): duration", parseDuration),
  declareFunction("int(uint): int", ({ value }: Uint) => checkedInt(value)),
  declareFunction("int(double): int", intOfDouble),
  declareFunction("int(string): int", (text: string) => parseWholeNumber(text, "int")),
  declareFunction("int(timestamp): int", ({ nanos }: Timestamp) => floor(nanos)),
  declareFunction("int(duration): int", ({ nanos }: Duration) => nanos),
  declareFunction("uint(int): uint", checkedUint),
  declareFunction("uint(double): uint", uintOfDouble),
  declareFunction("uint(string): uint", (text: string) => {
    const value = parseWholeNumber(text, "uint");
    return value instanceof CelError ? value : checkedUint(value);
  }),
  declareFunction("string(bool): string", String, SHORT),
  declareFunction("string(int): string", String, SHORT),
  declareFunction("string(uint): string", ({ value }: Uint) => String(value), SHORT),
  declareFunction("string(double): string", formatDouble, SHORT),
  declareFunction("string(timestamp): string", timestampText, SHORT),
  declareFunction("string(duration): string", durationText, SHORT),
  declareFunction("timestamp(int): timestamp", (seconds: bigint) => toTimestamp(seconds * SECOND)),
  declareFunction("timestamp(string): timestamp", parseTimestamp),
  declareFunction("dyn(A): dyn", identity),
  declareFunction("type(A): type<A>", (value: Value) => new TypeValue(typeOf(value))),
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
  if (/^[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:e[+-]?\d+)?$/i.test(text)) return Number(text);
  return new CelError("type conversion error from 'string' to 'double'");
}

function parseWholeNumber(text: string, type: "int" | "uint"): bigint | CelError {
  if (/^[+-]?\d+$/.test(text) && !(type === "uint" && /^[+-]/.test(text)))
    return type === "int" ? checkedInt(BigInt(text)) : BigInt(text);
  return new CelError(`type conversion error from 'string' to '${type}'`);
}

/** Rounds down to whole seconds, also before 1970. */
function floor(nanos: bigint): bigint {
  const rest = ((nanos % SECOND) + SECOND) % SECOND;
  return (nanos - rest) / SECOND;
}
