/**
 * Chains for rules with session affinity. Each endpoint has a set of its clients. The kernel
 * removes a client some time after its last new connection. Changes of the rule keep these sets,
 * and all addresses of the rule share them.
 */
import type { Endpoint, ServiceRule } from "../../service-rule.js";
import { addressWord, DIALECTS, portWord, protocolWord } from "./dialect.js";
import type { Chain } from "./script.js";

/** Kind of connection: to a cluster IP, from outside, or from this node. */
export type Role = "inner" | "outer" | "near";

/**
 * Maximum number of clients per endpoint. Additional clients get a new endpoint for each
 * connection.
 */
const CLIENTS_MAX = 1_000_000;

/** The chains of the rule. The last one is the entry point. */
export function stickyChains(
  rule: ServiceRule,
  role: Role,
  endpoints: readonly Endpoint[],
): readonly Chain[] {
  const { ip, addressType } = DIALECTS[rule.family];
  const protocol = protocolWord(rule.protocol);
  const id = `${nameWord(rule.clusterIp)}_${protocol}_${portWord(rule.port)}`;
  const places = endpoints.map(({ address, port }) => {
    const place = `${id}_${nameWord(address)}_${portWord(port)}`;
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
function nameWord(address: string): string {
  return addressWord(address).replaceAll(":", "-");
}
