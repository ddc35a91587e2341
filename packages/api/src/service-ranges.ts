/**
 * Ranges for service IPs and node ports: kube-apiserver's `--service-cluster-ip-range` and
 * `--service-node-port-range`, with its error messages (cmd/kube-apiserver/app/options,
 * pkg/controlplane/services.go, apimachinery util/net/port_range.go).
 */
import { type IpFamily, ipFamilyOf } from "./meta/ip-address.ts";
import {
  firstAddress,
  type IpRange,
  ipText,
  parseIp,
  parseRange,
  rangeHolds,
  rangeSize,
  rangeText,
} from "./meta/ip-range.ts";

export interface PortRange {
  readonly first: number;
  readonly last: number;
}

export interface ServiceRanges {
  /** One range per address family. The cluster's primary family comes first. */
  readonly ips: readonly IpRange[];
  readonly nodePorts: PortRange;
}

/** The ranges in the format of kube-apiserver's flags. */
export interface ServiceRangeTexts {
  readonly ips?: string | undefined;
  readonly nodePorts?: string | undefined;
}

export class ServiceRangeError extends Error {
  override readonly name: string = "ServiceRangeError";
}

export const DEFAULT_SERVICE_IPS = "10.96.0.0/16";
export const DEFAULT_NODE_PORTS = "30000-32767";
const MIN_ADDRESSES = 8n;
const MAX_PORT = 65_535;

/** Parses the ranges. Throws `ServiceRangeError`. */
export function parseServiceRanges({
  ips = DEFAULT_SERVICE_IPS,
  nodePorts = DEFAULT_NODE_PORTS,
}: ServiceRangeTexts): ServiceRanges {
  return { ips: parseServiceIps(ips), nodePorts: parseNodePorts(nodePorts) };
}

/** Parses `10.96.0.0/16` or `10.96.0.0/16,fd00:96::/112`. Throws `ServiceRangeError`. */
export function parseServiceIps(text: string): readonly IpRange[] {
  const ranges = text.split(",").map((one, i) => {
    const range = parseRange(one.trim());
    if (range) return range;
    throw new ServiceRangeError(
      `service-cluster-ip-range[${i}] is not a valid cidr: ${JSON.stringify(one)}, expected a range as 10.96.0.0/16`,
    );
  });
  if (ranges.length > 2)
    throw new ServiceRangeError(
      "--service-cluster-ip-range must not contain more than two entries",
    );
  if (ranges[0]?.address.family === ranges[1]?.address.family)
    throw new ServiceRangeError(
      "--service-cluster-ip-range[0] and --service-cluster-ip-range[1] must be of different IP family",
    );
  if (ranges.some((range) => rangeSize(range) < MIN_ADDRESSES))
    throw new ServiceRangeError(
      `the service cluster IP range must be at least ${MIN_ADDRESSES} IP addresses`,
    );
  return ranges;
}

/** Parses `30000-32767`, `30000+100`, or a single port. Throws `ServiceRangeError`. */
export function parseNodePorts(text: string): PortRange {
  const [, from, sign, to] = /^(\d+)(?:([-+])(\d+))?$/.exec(text.trim()) ?? [];
  if (from === undefined) throw new ServiceRangeError(`unable to parse port range: ${text}`);
  const first = Number(from);
  const last = sign === undefined ? first : Number(to) + (sign === "+" ? first : 0);
  if (first > MAX_PORT || last > MAX_PORT)
    throw new ServiceRangeError(`the port range cannot be greater than ${MAX_PORT}: ${text}`);
  if (last < first) throw new ServiceRangeError(`end port cannot be less than start port: ${text}`);
  if (first === 0)
    throw new ServiceRangeError(`the port range cannot begin with 0: ${text}, expected 1 or more`);
  return { first, last };
}

export const DEFAULT_SERVICE_RANGES: ServiceRanges = parseServiceRanges({});

export function familiesOf({ ips }: ServiceRanges): readonly IpFamily[] {
  return ips.map(({ address }) => address.family);
}

/** The ranges as in the ServiceCIDR `kubernetes`. */
export function serviceRangeTexts({ ips }: ServiceRanges): readonly string[] {
  return ips.map(rangeText);
}

export function nodePortsText({ first, last }: PortRange): string {
  return `${first}-${last}`;
}

/**
 * The offset of the last usable service address from the start of the range. IPv4 reserves the
 * address after it for broadcast.
 */
export function lastHostOffset(range: IpRange): bigint {
  return rangeSize(range) - (range.address.family === "IPv4" ? 2n : 1n);
}

/** The address with this offset in the range. The first host has the offset 1. */
export function serviceIpAt(range: IpRange, host: number): string {
  const { family, value } = firstAddress(range);
  return ipText({ family, value: value + BigInt(host) });
}

/**
 * The address of the `kubernetes` service, which is the first host address of the primary range.
 */
export function kubernetesServiceIp({ ips: [own] }: ServiceRanges): string {
  return own ? serviceIpAt(own, 1) : "";
}

export function isServiceIp(range: IpRange, text: string): boolean {
  const address = parseIp(text);
  if (!address || !rangeHolds(range, address)) return false;
  const host = address.value & (rangeSize(range) - 1n);
  return host >= 1n && host <= lastHostOffset(range);
}

/** The range for addresses of the same family as `ip`. */
export function rangeFor({ ips }: ServiceRanges, ip: string): IpRange | undefined {
  const family = ipFamilyOf(ip);
  return ips.find(({ address }) => address.family === family);
}
