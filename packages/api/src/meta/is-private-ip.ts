import { type IpRange, parseIp, parseRange, rangeHolds } from "./ip-range.ts";

/** Ranges that the internet does not route, among them those that a cluster uses by default. */
const PRIVATE_RANGES: readonly IpRange[] = [
  "10.0.0.0/8",
  "100.64.0.0/10",
  "127.0.0.0/8",
  "169.254.0.0/16",
  "172.16.0.0/12",
  "192.0.2.0/24",
  "192.168.0.0/16",
  "198.18.0.0/15",
  "::1/128",
  "fc00::/7",
  "fe80::/10",
].flatMap((text) => parseRange(text) ?? []);

/** False for public addresses, and for texts that are no IP address. */
export function isPrivateIp(text: string): boolean {
  const ip = parseIp(text);
  return ip !== undefined && PRIVATE_RANGES.some((range) => rangeHolds(range, ip));
}
