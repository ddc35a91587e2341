/**
 * Chains for rules with session affinity. Each endpoint has a set of its clients. The kernel
 * removes a client some time after its last new connection. Changes of the rule keep these sets,
 * and all addresses of the rule share them.
 */
import type { Endpoint, ServiceRule } from "../../service-rule.js";
import { formatAddress, DIALECTS, formatPort, formatProtocol } from "./dialect.js";
import type { Chain } from "./script.js";

/** Kind of connection: to a cluster IP, from outside, or from this node. */
export type Role = "inner" | "outer" | "near";

/**
 * Maximum number of clients per endpoint. Additional clients get a new endpoint for each
 * connection.
 */
const CLIENTS_MAX = 1_000_000;

/** The chains of the rule. The last one is the entry point. */
export function sessionAffinityChains(
  rule: ServiceRule,
  role: Role,
  endpoints: readonly Endpoint[],
): readonly Chain[] {
  const { ip, addressType } = DIALECTS[rule.family];
  const protocol = formatProtocol(rule.protocol);
  const id = `${addressForName(rule.clusterIp)}_${protocol}_${formatPort(rule.port)}`;
  const places = endpoints.map(({ address, port }) => {
    const place = `${id}_${addressForName(address)}_${formatPort(port)}`;
    const clients = `clients_${rule.affinitySeconds}_${place}`;
    const to = rule.family === "IPv4" ? `${address}:${port}` : `[${address}]:${port}`;
    const chain: Chain = {
      name: `to_${place}`,
      sets: [
        {
          name: clients,
          type: `{ type ${addressType}; size ${CLIENTS_MAX}; flags dynamic, timeout; timeout ${rule.affinitySeconds}s; }`,
        },
      ],
      rules: [`update @${clients} { ${ip} saddr }`, `meta l4proto ${protocol} dnat to ${to}`],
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

/** Formats an address for use in a name. Names cannot contain colons. */
function addressForName(address: string): string {
  return formatAddress(address).replaceAll(":", "-");
}
