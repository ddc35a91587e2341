/**
 * Addresses and ports on which this machine listens for a rule, and the endpoints for each client.
 * Pure, except for the parsing of addresses.
 */
import {
  type IpFamily,
  ipFamilyOf,
  isLoopback,
  parseIp,
  parseRange,
  rangeHolds,
} from "@sagong/api/meta";
import type { NodeNetwork } from "../service-proxy.ts";
import type { Endpoint, ServiceRule } from "../service-rule.ts";

export interface ListenAddress {
  readonly protocol: "TCP" | "UDP";
  readonly address: string;
  readonly port: number;
  readonly family: IpFamily;
  readonly kind: "cluster" | "external" | "balancer" | "node";
}

/** Returns a unique key for a protocol, address and port on this machine. */
export function listenAddressKey({ protocol, address, port }: ListenAddress): string {
  return `${protocol} ${address} ${port}`;
}

/**
 * Returns the addresses and ports to listen on for a rule. Empty for a service without endpoints,
 * so that the system refuses its connections. An on-demand service keeps listening and holds the
 * connections instead.
 */
export function listenAddressesOf(
  rule: ServiceRule,
  nodePortAddresses: readonly string[],
): readonly ListenAddress[] {
  const { protocol, family, port, clusterIp, externalIps, loadBalancerIps, nodePort } = rule;
  if (protocol === "SCTP" || !(rule.hasEndpoints || rule.isOnDemand)) return [];
  const at = (kind: ListenAddress["kind"], address: string, number = port): ListenAddress => ({
    protocol,
    address,
    port: number,
    family: ipFamilyOf(address) ?? family,
    kind,
  });
  const hosts = nodePortAddresses.filter(
    (address) => ipFamilyOf(address) === family || (rule.isOnlyFamily && isLoopback(address)),
  );
  const places = [
    at("cluster", clusterIp),
    ...loadBalancerIps.map((address) => at("balancer", address)),
    ...externalIps.map((address) => at("external", address)),
    ...(nodePort === undefined ? [] : hosts.map((address) => at("node", address, nodePort))),
  ];
  const seen = new Set<string>();
  return places.filter(
    (place) => !seen.has(listenAddressKey(place)) && seen.add(listenAddressKey(place)),
  );
}

/** The endpoints for a client. Empty if the client is not allowed. */
export function endpointsFor(
  rule: ServiceRule,
  { kind, address }: Pick<ListenAddress, "kind" | "address">,
  { client, node }: { readonly client: string; readonly node: NodeNetwork },
): readonly Endpoint[] {
  if (kind === "cluster") return rule.endpoints;
  const { sourceRanges, external } = rule;
  if (kind === "balancer" && sourceRanges.length > 0 && !isInRanges(client, sourceRanges))
    return [];
  // Local processes that connect to an address of this machine use the same address as their
  // source.
  return client === address || isLocalClient(client, node) ? external.near : external.endpoints;
}

const LOOPBACK = ["127.0.0.0/8", "::1/128"];

/** Whether a client is on this node. */
export function isLocalClient(client: string, { addresses, podRanges }: NodeNetwork): boolean {
  return (
    addresses.includes(client) || isInRanges(client, LOOPBACK) || isInRanges(client, podRanges)
  );
}

export function isInRanges(client: string, ranges: readonly string[]): boolean {
  const address = parseIp(client);
  if (!address) return false;
  return ranges.some((text) => {
    const range = parseRange(text);
    return range !== undefined && rangeHolds(range, address);
  });
}
