/** Chains that belong to one rule, and name its endpoints. */
import type { Endpoint, ServiceRule } from "../../service-rule.ts";
import { formatAddress, DIALECTS, formatPort, formatProtocol } from "./dialect.ts";
import type { Chain } from "./script.ts";

/** Kind of connection: to a cluster IP, from outside, or from this node. */
export type Role = "inner" | "outer" | "near";

/**
 * Maximum number of clients per endpoint. Additional clients get a new endpoint for each
 * connection.
 */
const CLIENTS_MAX = 1_000_000;

/** Gives each endpoint the same chance: the first of three gets 1/3, the next 1/2 of the rest. */
export function endpointListChain(
  rule: ServiceRule,
  role: Role | "all_ports",
  endpoints: readonly Endpoint[],
): Chain {
  const rules = endpoints.map((endpoint, at) => {
    const dnat =
      role === "all_ports" ? `dnat to ${formatAddress(endpoint.address)}` : dnatTo(rule, endpoint);
    return `numgen random mod ${endpoints.length - at} == 0 ${dnat}`;
  });
  return { name: `list_${role}_${idOf(rule)}`, sets: [], rules };
}

/**
 * Each endpoint has a set of its clients. The kernel removes a client some time after its last new
 * connection. Changes of the rule keep these sets, and all addresses of the rule share them. The last
 * chain is the entry point.
 */
export function sessionAffinityChains(
  rule: ServiceRule,
  role: Role,
  endpoints: readonly Endpoint[],
): readonly Chain[] {
  const { ip, addressType } = DIALECTS[rule.family];
  const id = idOf(rule);
  const places = endpoints.map(({ address, port }) => {
    const place = `${id}_${addressForName(address)}_${formatPort(port)}`;
    const clients = `clients_${rule.affinitySeconds}_${place}`;
    const chain: Chain = {
      name: `to_${place}`,
      sets: [
        {
          name: clients,
          type: `{ type ${addressType}; size ${CLIENTS_MAX}; flags dynamic, timeout; timeout ${rule.affinitySeconds}s; }`,
        },
      ],
      rules: [`update @${clients} { ${ip} saddr }`, dnatTo(rule, { address, port })],
    };
    return { clients, chain };
  });
  const known = places.map(({ clients, chain }) => `${ip} saddr @${clients} goto ${chain.name}`);
  const any = places.map(({ chain }, i) => `${i} : goto ${chain.name}`).join(", ");
  return [
    ...places.map(({ chain }) => chain),
    {
      name: `sticky_${role}_${id}`,
      sets: [],
      rules: [...known, `numgen random mod ${places.length} vmap { ${any} }`],
    },
  ];
}

function idOf({ clusterIp, protocol, port }: ServiceRule): string {
  return `${addressForName(clusterIp)}_${formatProtocol(protocol)}_${formatPort(port)}`;
}

function dnatTo(
  { family, protocol }: ServiceRule,
  { address, port }: Pick<Endpoint, "address" | "port">,
): string {
  const host = family === "IPv4" ? formatAddress(address) : `[${formatAddress(address)}]`;
  return `meta l4proto ${formatProtocol(protocol)} dnat to ${host}:${formatPort(port)}`;
}

/** Formats an address for use in a name. Names cannot contain colons. */
function addressForName(address: string): string {
  return formatAddress(address).replaceAll(":", "-");
}
