/** The nftables keywords for each address family, and functions that format values for rules. */
import { type IpFamily, isLoopback } from "@sagong/api/meta";
import type { Endpoint, Protocol } from "../../service-rule.ts";

export interface IpFamilySyntax {
  /** The table family, which is also the name of the packet header that holds the addresses. */
  readonly ip: "ip" | "ip6";
  readonly addressType: string;
  readonly loopback: string;
}

export const DIALECTS: Readonly<Record<IpFamily, IpFamilySyntax>> = {
  IPv4: { ip: "ip", addressType: "ipv4_addr", loopback: "127.0.0.0/8" },
  IPv6: { ip: "ip6", addressType: "ipv6_addr", loopback: "::1" },
};

const ADDRESS = /^[\da-f.:]+$/;

/**
 * Validates an address. Rules contain only addresses and numbers, never user-supplied text such as
 * names.
 */
export function formatAddress(text: string): string {
  if (ADDRESS.test(text)) return text;
  throw new Error(`Cannot write a rule for address "${text}": expected an IP address`);
}

export function formatPort(port: number): string {
  if (Number.isInteger(port) && port > 0 && port < 65_536) return String(port);
  throw new Error(`Cannot write a rule for port ${port}: expected 1 to 65535`);
}

const PROTOCOLS: Readonly<Record<Protocol, string>> = { TCP: "tcp", UDP: "udp", SCTP: "sctp" };

export function formatProtocol(protocol: Protocol): string {
  return PROTOCOLS[protocol];
}

export function formatEndpoint({ address, port }: Endpoint): string {
  return `${formatAddress(address)} . ${formatPort(port)}`;
}

/**
 * Whether all endpoints are loopback addresses. Such pods are processes on this machine, and
 * packets from other machines cannot be forwarded to them.
 */
export function areLoopback(endpoints: readonly Endpoint[]): boolean {
  return endpoints.length > 0 && endpoints.every(({ address }) => isLoopback(address));
}
