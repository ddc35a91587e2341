/** `ip("10.0.0.1")` and `cidr("10.0.0.0/8")`, with their methods (k8s.io/apiserver/pkg/cel/library/ip.go, cidr.go). */
import {
  firstAddress,
  type IpAddress,
  type IpRange,
  ipText,
  isIpv4Mapped,
  parseIp,
  parseRange,
  rangeHolds,
} from "../../meta/ip-range.ts";
import {
  type Costs,
  declareFunction,
  declareMethod,
  NO_EXTENT,
  type Overload,
  READS_FIRST,
  traversalCost,
} from "../language/functions.ts";
import { type CelType, opaqueType } from "../language/types.ts";
import { CelError, OpaqueValue, type Value } from "../language/values.ts";

const IP_TYPE = opaqueType("net.IP");
const CIDR_TYPE = opaqueType("net.CIDR");

class Ip extends OpaqueValue {
  readonly type: CelType = IP_TYPE;
  readonly address: IpAddress;

  constructor(address: IpAddress) {
    super();
    this.address = address;
  }

  equals(other: OpaqueValue): boolean {
    return other instanceof Ip && ipText(other.address) === ipText(this.address);
  }
}

class Cidr extends OpaqueValue {
  readonly type: CelType = CIDR_TYPE;
  readonly range: IpRange;

  constructor(range: IpRange) {
    super();
    this.range = range;
  }

  equals(other: OpaqueValue): boolean {
    return other instanceof Cidr && cidrText(other) === cidrText(this);
  }
}

function ipOf(text: string): Ip | CelError {
  const address = parseIp(text);
  if (!address)
    return new CelError(
      `IP Address ${JSON.stringify(text)} parse error during conversion from string: ParseAddr(${JSON.stringify(text)}): unable to parse IP`,
    );
  return isIpv4Mapped(address) ? mappedAddressError(text) : new Ip(address);
}

function cidrOf(text: string): Cidr | CelError {
  const range = parseRange(text);
  const before = "network address parse error during conversion from string: ";
  if (!range)
    return new CelError(`${before}${before}netip.ParsePrefix(${JSON.stringify(text)}): no '/'`);
  return isIpv4Mapped(range.address) ? mappedAddressError(text) : new Cidr(range);
}

function mappedAddressError(text: string): CelError {
  return new CelError(`IPv4-mapped IPv6 address ${JSON.stringify(text)} is not allowed`);
}

function cidrText({ range }: Cidr): string {
  return `${ipText(range.address)}/${range.prefix}`;
}

function rangeMatcher(...ranges: readonly string[]): (ip: Ip) => boolean {
  const parsed = ranges.flatMap((text) => parseRange(text) ?? []);
  return ({ address }) => parsed.some((range) => rangeHolds(range, address));
}

const isUnspecified = rangeMatcher("0.0.0.0/32", "::/128");
const isLoopback = rangeMatcher("127.0.0.0/8", "::1/128");
const isLinkLocalMulticast = rangeMatcher("224.0.0.0/24", "ff02::/16");
const isLinkLocalUnicast = rangeMatcher("169.254.0.0/16", "fe80::/10");
const isMulticast = rangeMatcher("224.0.0.0/4", "ff00::/8", "255.255.255.255/32");

function containsCidr({ range }: Cidr, other: Cidr | CelError): Value {
  if (other instanceof CelError) return other;
  return other.range.prefix >= range.prefix && rangeHolds(range, other.range.address);
}

function containsIp({ range }: Cidr, ip: CelError | Ip): Value {
  return ip instanceof CelError ? ip : rangeHolds(range, ip.address);
}

/**
 * Cost of comparing two addresses. If the second one is a string, the cost of parsing it is added.
 */
const compared: Costs = { cost: () => 4 };
const comparedText: Costs = { cost: (_, text = NO_EXTENT) => 4 + traversalCost(text.size) };

export const ADDRESSES: readonly Overload[] = [
  declareFunction("ip(string): net.IP", ipOf, READS_FIRST),
  declareFunction("isIP(string): bool", (text: string) => ipOf(text) instanceof Ip, READS_FIRST),
  declareFunction("string(net.IP): string", ({ address }: Ip) => ipText(address)),
  declareFunction(
    "ip.isCanonical(string): bool",
    (text: string) => {
      const ip = ipOf(text);
      return ip instanceof CelError ? ip : ipText(ip.address) === text;
    },
    { cost: (text = NO_EXTENT) => Math.ceil(text.size * 0.2) },
  ),
  declareMethod("net.IP.family(): int", ({ address }: Ip) => (address.family === "IPv4" ? 4n : 6n)),
  declareMethod("net.IP.isUnspecified(): bool", isUnspecified),
  declareMethod("net.IP.isLoopback(): bool", isLoopback),
  declareMethod("net.IP.isLinkLocalMulticast(): bool", isLinkLocalMulticast),
  declareMethod("net.IP.isLinkLocalUnicast(): bool", isLinkLocalUnicast),
  declareMethod(
    "net.IP.isGlobalUnicast(): bool",
    (ip: Ip) =>
      ![isUnspecified, isLoopback, isMulticast, isLinkLocalUnicast].some((isSpecial) =>
        isSpecial(ip),
      ),
  ),
  declareFunction("cidr(string): net.CIDR", cidrOf, READS_FIRST),
  declareFunction(
    "isCIDR(string): bool",
    (text: string) => cidrOf(text) instanceof Cidr,
    READS_FIRST,
  ),
  declareFunction("string(net.CIDR): string", cidrText),
  declareMethod("net.CIDR.containsIP(net.IP): bool", containsIp, compared),
  declareMethod(
    "net.CIDR.containsIP(string): bool",
    (cidr: Cidr, text: string) => containsIp(cidr, ipOf(text)),
    comparedText,
  ),
  declareMethod("net.CIDR.containsCIDR(net.CIDR): bool", containsCidr, compared),
  declareMethod(
    "net.CIDR.containsCIDR(string): bool",
    (cidr: Cidr, text: string) => containsCidr(cidr, cidrOf(text)),
    comparedText,
  ),
  declareMethod("net.CIDR.ip(): net.IP", ({ range }: Cidr) => new Ip(range.address)),
  declareMethod("net.CIDR.prefixLength(): int", ({ range }: Cidr) => BigInt(range.prefix)),
  declareMethod(
    "net.CIDR.masked(): net.CIDR",
    ({ range }: Cidr) => new Cidr({ address: firstAddress(range), prefix: range.prefix }),
  ),
];
