/** Parses integers with the rules and errors of etcdctl (Go's `strconv.ParseInt`). */
import { KV_EXIT, KvError, refuseArguments } from "../kv-error.ts";

const INT64_MIN = -(2n ** 63n);
const INT64_MAX = 2n ** 63n - 1n;
const UINT64_MAX = 2n ** 64n - 1n;

export type ParsedInteger =
  | { readonly kind: "value"; readonly value: bigint }
  | { readonly kind: "error"; readonly error: string };

const DIGITS: Readonly<Record<0 | 10 | 16, RegExp>> = {
  0: /^([+-]?)(0x(?:_?[\da-f])+|0b(?:_?[01])+|0o?(?:_?[0-7])+|0|[1-9](?:_?\d)*)$/i,
  10: /^([+-]?)(\d+)$/,
  16: /^([+-]?)([\da-f]+)$/i,
};

/**
 * Parses a signed 64-bit number in the given base. The base 0 means a literal of Go, such as 0x1f,
 * 017 or 1_000. The error is that of Go.
 */
export function parseInt64(text: string, base: keyof typeof DIGITS): ParsedInteger {
  const [, sign = "", magnitude = ""] = DIGITS[base].exec(text) ?? [];
  const refuse = (why: string): ParsedInteger => ({
    kind: "error",
    error: `strconv.ParseInt: parsing ${JSON.stringify(text)}: ${why}`,
  });
  if (magnitude === "") return refuse("invalid syntax");
  const literal = magnitude.replaceAll("_", "").replace(/^0(?=\d)/, "0o");
  const absolute = BigInt({ 0: literal, 10: magnitude, 16: `0x${magnitude}` }[base]);
  const value = sign === "-" ? -absolute : absolute;
  if (value < INT64_MIN || value > INT64_MAX) return refuse("value out of range");
  return { kind: "value", value };
}

/**
 * Like `parseInt64`, as a JavaScript number. Values beyond 2^53 are refused; no revision or limit
 * is that large.
 */
export function parseSafeInteger(
  text: string,
): { readonly kind: "value"; readonly value: number } | (ParsedInteger & { kind: "error" }) {
  const parsed = parseInt64(text, 10);
  if (parsed.kind === "error") return parsed;
  const value = Number(parsed.value);
  if (Number.isSafeInteger(value)) return { kind: "value", value };
  const error = `strconv.ParseInt: parsing ${JSON.stringify(text)}: value out of range`;
  return { kind: "error", error };
}

/**
 * Parses the value of the flag `--name`. A value beyond 2^53 counts as that number, which no
 * revision or count reaches.
 */
export function parseIntegerFlag(name: string, text: string): number {
  const parsed = parseInt64(text, 0);
  const { MIN_SAFE_INTEGER, MAX_SAFE_INTEGER } = Number;
  if (parsed.kind === "value")
    return Math.max(MIN_SAFE_INTEGER, Math.min(Number(parsed.value), MAX_SAFE_INTEGER));
  throw new KvError(
    KV_EXIT.failure,
    `invalid argument ${JSON.stringify(text)} for "--${name}" flag: ${parsed.error}`,
  );
}

/** Parses a lease id, which is always hexadecimal. `what` describes it in the error. */
export function parseLeaseId(text: string, what: string): bigint {
  const parsed = parseInt64(text, 16);
  if (parsed.kind === "value") return parsed.value;
  refuseArguments(`bad ${what} (${parsed.error}), expecting ID in Hex`);
}

/** Formats a lease id like etcdctl: 16 hexadecimal digits, of which a minus replaces one. */
export function hexId(id: bigint): string {
  return id < 0n ? `-${(-id).toString(16).padStart(15, "0")}` : id.toString(16).padStart(16, "0");
}

/** Formats a member or cluster id like etcdctl: hexadecimal without leading zeros. */
export function unpaddedHex(id: bigint): string {
  return BigInt.asUintN(64, id).toString(16);
}

/** Parses a hexadecimal member id. */
export function memberId(text: string): bigint {
  const parsed = parseUint64Hex(text);
  if (parsed.kind === "value") return parsed.value;
  refuseArguments(`bad member ID arg (${parsed.error}), expecting ID in Hex`);
}

/** Parses an unsigned 64-bit number in hexadecimal. The error is that of Go. */
export function parseUint64Hex(text: string): ParsedInteger {
  const refuse = (why: string): ParsedInteger => ({
    kind: "error",
    error: `strconv.ParseUint: parsing ${JSON.stringify(text)}: ${why}`,
  });
  if (!/^[\da-f]+$/i.test(text)) return refuse("invalid syntax");
  const value = BigInt(`0x${text}`);
  return value > UINT64_MAX ? refuse("value out of range") : { kind: "value", value };
}
