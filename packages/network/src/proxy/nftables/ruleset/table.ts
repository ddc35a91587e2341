/**
 * The constant part of the proxy's table: hooks, maps and the rules that use them.
 *
 *   filter -110   source ranges of load balancers          nat -100   service address → endpoint
 *   filter  -10   no endpoint: reject or drop               nat  100   masquerade
 *
 * Services and endpoints are entries of maps and have no chains of their own. With 10,000 services of 10
 * endpoints each, a change takes the kernel 4 ms instead of 150, and loading everything 2 s instead of
 * 20.
 */
import type { IpFamily } from "@sagong/api/meta";
import { DIALECTS } from "./dialect.ts";
import { widestRanges } from "./widest-ranges.ts";

export interface TableOptions {
  readonly name: string;
  readonly family: IpFamily;
  /**
   * Addresses for node ports: all addresses of the machine, the node's addresses in the API, or the
   * given ranges.
   */
  readonly nodePortAddresses: "all" | "primary" | readonly string[];
  /** Set for an nft that refuses `numgen` in the key of a map, such as 0.9.8. Chains then list the endpoints. */
  readonly listsEndpoints?: boolean;
}

/**
 * Packet mark for connections that must get this machine's source address. kube-proxy uses the same
 * value.
 */
const MASQUERADE_MARK = "0x4000";
const PROTOCOLS = ["tcp", "udp", "sctp"] as const;
/** First index of the endpoints for connections that begin on this node. */
export const NEAR_INDEX = 65_536;

/** Text that creates the table. Replaces an existing table in the same transaction. */
export function tableText({
  name,
  family,
  nodePortAddresses,
  listsEndpoints,
}: TableOptions): string {
  const { ip, addressType, loopback } = DIALECTS[family];
  const front = `${ip} daddr . meta l4proto . th dport`;
  const where = (rule: string): string =>
    restrictToNodePortAddresses(nodePortAddresses, family, rule);
  return `table ${ip} ${name}
delete table ${ip} ${name}
table ${ip} ${name} {
  map services { type ${addressType} . inet_proto . inet_service : verdict; }
  map node_ports { type inet_proto . inet_service : verdict; }
${listsEndpoints ? "" : endpointMaps(ip)}  map refused { type ${addressType} . inet_proto . inet_service : verdict; }
  map refused_node_ports { type inet_proto . inet_service : verdict; }
  map all_ports { type ${addressType} : verdict; }
  map refused_all_ports { type ${addressType} : verdict; }
  set guarded { type ${addressType} . inet_proto . inet_service; }
${PROTOCOLS.map((protocol) => allowedSourcesSet(addressType, protocol)).join("")}  set node_addresses { type ${addressType}; }
  set pods { type ${addressType}; flags interval; }
  set hairpins { type ${addressType} . ${addressType}; }

  chain find {
    ${front} vmap @services
    ${ip} daddr vmap @all_ports
    ${where(`meta l4proto . th dport vmap @node_ports`)}
  }
  chain prerouting { type nat hook prerouting priority -100; jump find; }
  chain output { type nat hook output priority -100; jump find; }

  chain mark_masquerade { meta mark set meta mark | ${MASQUERADE_MARK}; }
  chain postrouting {
    type nat hook postrouting priority 100;
    ct status dnat ${ip} saddr . ${ip} daddr @hairpins masquerade fully-random
    ct status dnat ${ip} saddr ${loopback} ${ip} daddr != ${loopback} masquerade fully-random
    meta mark & ${MASQUERADE_MARK} == 0 return
    meta mark set meta mark ^ ${MASQUERADE_MARK}
    masquerade fully-random
  }

  chain refuse {
    meta l4proto tcp reject with tcp reset
    reject
  }
  chain check_endpoints {
    ${front} vmap @refused
    ${ip} daddr vmap @refused_all_ports
    ${where(`meta l4proto . th dport vmap @refused_node_ports`)}
  }
  chain filter_input { type filter hook input priority -10; ct state new jump check_endpoints; }
  chain filter_forward { type filter hook forward priority -10; ct state new jump check_endpoints; }
  chain filter_output { type filter hook output priority -10; ct state new jump check_endpoints; }

  chain check_allowed {
${PROTOCOLS.map((protocol) => allowedSourcesRule(ip, protocol)).join("")}    drop
  }
  chain check_source { ${front} @guarded jump check_allowed; }
  chain source_prerouting { type filter hook prerouting priority -110; ct state new jump check_source; }
  chain source_output { type filter hook output priority -110; ct state new jump check_source; }
}
`;
}

/**
 * Creates separate maps for each protocol. One map with `th dport` would be enough, but nft 1.0.6
 * refuses rules with such a map if it already exists ("conflicting protocols specified: tcp vs.
 * th").
 */
function endpointMaps(ip: string): string {
  const maps = PROTOCOLS.map((protocol) => {
    const endpoint = `${ip} daddr . ${protocol} dport`;
    return `  map ${protocol}_endpoints { typeof ${endpoint} . numgen random mod 2 : ${endpoint}; }
  map ${protocol}_port_endpoints { typeof ${protocol} dport . numgen random mod 2 : ${endpoint}; }
`;
  });
  return `${maps.join("")}  map all_ports_endpoints { typeof ${ip} daddr . numgen random mod 2 : ${ip} daddr; }\n`;
}

/**
 * Creates the set of allowed sources for one protocol. A set of ranges must not contain the protocol:
 * nft 1.0.6 would convert the byte order of this single byte, which Linux 7.3 refuses.
 */
function allowedSourcesSet(addressType: string, protocol: string): string {
  return `  set ${protocol}_allowed { type ${addressType} . inet_service . ${addressType}; flags interval; }\n`;
}

function allowedSourcesRule(ip: string, protocol: string): string {
  return `    ${ip} daddr . ${protocol} dport . ${ip} saddr @${protocol}_allowed return\n`;
}

/**
 * Restricts a rule to packets sent to the node port addresses. The result is empty if there are no
 * such addresses. Localhost is excluded because the kernel cannot forward from there. A process may
 * serve localhost instead.
 */
function restrictToNodePortAddresses(
  at: TableOptions["nodePortAddresses"],
  family: IpFamily,
  rule: string,
): string {
  const { ip, loopback } = DIALECTS[family];
  const outer = `${ip} daddr != ${loopback} ${rule}`;
  if (at === "all") return `fib daddr type local ${outer}`;
  if (at === "primary") return `${ip} daddr @node_addresses ${outer}`;
  const own = widestRanges(at, family);
  return own.length === 0 ? "" : `fib daddr type local ${ip} daddr { ${own.join(", ")} } ${outer}`;
}
