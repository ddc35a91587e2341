/**
 * IP addresses and ranges (`10.0.0.0/8`) as numbers, and the validation of their texts
 * (apimachinery, util/validation/ip.go). Pure code cannot use `node:net`.
 */
import { IP_ERROR, type IpFamily, ipFamilyOf } from "./ip-address.ts";

export interface IpAddress {
  readonly family: IpFamily;
  readonly value: bigint;
}

export interface IpRange {
  /** The address as written. Bits after the prefix may be set. */
  readonly address: IpAddress;
  readonly prefix: number;
}

const BITS: Readonly<Record<IpFamily, number>> = { IPv4: 32, IPv6: 128 };
const MAPPED = 0xffffn;

/** The address, or undefined if the text is invalid. */
export function parseIp(text: string): IpAddress | undefined {
  const family = ipFamilyOf(text);
  if (family === undefined) return undefined;
  return { family, value: family === "IPv4" ? valueOfV4(text) : valueOfV6(text) };
}

function valueOfV4(text: string): bigint {
  return text.split(".").reduce((value, byte) => (value << 8n) | BigInt(byte), 0n);
}

function valueOfV6(text: string): bigint {
  const [head = [], tail = []] = text.split("::").map(groupsOf);
  const zeros = Array.from({ length: 8 - head.length - tail.length }, () => 0n);
  return [...head, ...zeros, ...tail].reduce((value, group) => (value << 16n) | group, 0n);
}

function groupsOf(half: string): readonly bigint[] {
  if (half === "") return [];
  return half.split(":").flatMap((group) => {
    if (!group.includes(".")) return BigInt(`0x${group}`);
    const value = valueOfV4(group);
    return [value >> 16n, value & 0xffffn];
  });
}

/** The address as text (RFC 5952): lower case, with `::` for the longest run of zeros. */
export function ipText({ family, value }: IpAddress): string {
  if (family === "IPv4") return partsOf(value, { count: 4, bits: 8 }).join(".");
  const groups = partsOf(value, { count: 8, bits: 16 }).map((group) => group.toString(16));
  const text = groups.join(":");
  const runs = text.match(/\b0(?::0)+\b/g) ?? [];
  const longest = runs.toSorted((a, b) => b.length - a.length)[0];
  if (longest === undefined) return text;
  const at = text.search(new RegExp(`\\b${longest}\\b`));
  const [before, after] = [text.slice(0, at), text.slice(at + longest.length)];
  return `${before.replace(/:$/, "")}::${after.replace(/^:/, "")}`;
}

function partsOf(
  value: bigint,
  { count, bits }: { readonly count: number; readonly bits: number },
): number[] {
  const mask = (1n << BigInt(bits)) - 1n;
  return Array.from({ length: count }, (_, i) =>
    Number((value >> BigInt((count - 1 - i) * bits)) & mask),
  );
}

/** The range, or undefined if the text is invalid. */
export function parseRange(text: string): IpRange | undefined {
  const match = /^([^/]+)\/(0|[1-9]\d{0,2})$/.exec(text);
  const address = match?.[1] === undefined ? undefined : parseIp(match[1]);
  const prefix = Number(match?.[2]);
  return address && prefix <= BITS[address.family] ? { address, prefix } : undefined;
}

/** The range as text, with the bits after the prefix cleared. */
export function rangeText(range: IpRange): string {
  const { family } = range.address;
  return `${ipText({ family, value: firstAddressValue(range) })}/${range.prefix}`;
}

/** The number of addresses in the range. */
export function rangeSize({ address, prefix }: IpRange): bigint {
  return 1n << BigInt(BITS[address.family] - prefix);
}

/** The first address of the range. */
export function firstAddress(range: IpRange): IpAddress {
  return { family: range.address.family, value: firstAddressValue(range) };
}

function firstAddressValue({ address: { family, value }, prefix }: IpRange): bigint {
  const host = BigInt(BITS[family] - prefix);
  return (value >> host) << host;
}

export function rangeHolds(range: IpRange, { family, value }: IpAddress): boolean {
  const { address, prefix } = range;
  if (address.family !== family) return false;
  return firstAddressValue(range) === firstAddressValue({ address: { family, value }, prefix });
}

/** Checks an address in a legacy field, which also accepts non-canonical forms. */
export function legacyIpError(text: string): string | undefined {
  const family = ipFamilyOf(text);
  if (family === undefined) return IP_ERROR;
  const address = family === "IPv4" ? undefined : parseIp(text);
  return address && isIpv4Mapped(address) ? "must not be an IPv4-mapped IPv6 address" : undefined;
}

/** Checks an address in a field that accepts only the canonical form. */
export function ipError(text: string): string | undefined {
  const address = parseIp(text);
  if (!address) return IP_ERROR;
  const canonical = ipText(address);
  return (
    legacyIpError(text) ??
    (canonical === text ? undefined : `must be in canonical form ("${canonical}")`)
  );
}

const RANGE_ERROR = "must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)";

/** Checks a range in a legacy field, which also accepts non-canonical forms. */
export function legacyRangeError(text: string): string | undefined {
  const range = parseRange(text);
  if (!range) return RANGE_ERROR;
  if (isIpv4Mapped(range.address)) return "must not have an IPv4-mapped IPv6 address";
  const isPlain = firstAddressValue(range) === range.address.value;
  return isPlain ? undefined : "must not have bits set beyond the prefix length";
}

/** Checks a range in a field that accepts only the canonical form. */
export function rangeError(text: string): string | undefined {
  const range = parseRange(text);
  if (!range) return RANGE_ERROR;
  const canonical = rangeText(range);
  return (
    legacyRangeError(text) ??
    (canonical === text ? undefined : `must be in canonical form ("${canonical}")`)
  );
}

export function isIpv4Mapped({ family, value }: IpAddress): boolean {
  return family === "IPv6" && value >> 32n === MAPPED;
}
