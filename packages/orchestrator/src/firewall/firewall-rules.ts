/**
 * The nftables tables of `--firewall` and `sagong start`. Pure. They only drop packets: `accept` ends
 * a chain of one table, and the machine's other firewalls still apply.
 *
 * Ports are checked after the service proxy has translated the destination. So the ingress's node
 * ports are closed together with its own ports, and a pod may publish any port number.
 */
import { VXLAN_PORT } from "@sagong/api/extensions";
import { BRIDGE_PREFIX } from "@sagong/node/runtime";
import { INGRESS_PORTS } from "../layout/ports.ts";

export const FIREWALL_TABLE = "inet sagong-firewall";
/** Removes the table, whether or not it exists. */
export const FIREWALL_REMOVAL: string = `table ${FIREWALL_TABLE}\ndelete table ${FIREWALL_TABLE}\n`;

/** The destinations that strangers must not reach. */
export interface ClosedDestinations {
  readonly tcpPorts: readonly number[];
  readonly udpPorts: readonly number[];
  /** The cluster's ranges for pods and services. */
  readonly ranges: readonly string[];
}

export interface ClosedCluster extends Pick<ClosedDestinations, "ranges"> {
  readonly table: string;
  readonly dnsPort: number;
  /** The machine's addresses. They stay open, even if they lie in the cluster's ranges. */
  readonly ownAddresses: readonly string[];
}

export interface AdmittedSources {
  readonly machines: readonly string[];
  /** `--firewall` admits them only on the link that leads to them, because anybody can guess these addresses. */
  readonly pods: readonly string[];
}

/** Returns one transaction that replaces the table. All ranges must be valid. */
export function formatFirewallRules(
  { tcpPorts, udpPorts, ranges }: ClosedDestinations,
  { machines, pods }: AdmittedSources,
): string {
  const ingress = `tcp dport { ${Object.values(INGRESS_PORTS).join(", ")} }`;
  return `${FIREWALL_REMOVAL}table ${FIREWALL_TABLE} {
  ${formatSets("machines", machines)}
  ${formatSets("pods", pods)}
  ${formatSets("cluster", ranges)}
  chain drop_strangers {
    ct direction reply accept
    iifname "lo" accept
    iifname "${BRIDGE_PREFIX}*" accept
    iifname "sagong-*" accept
    ${perFamily((ip) => `${ip} saddr @machines_${ip} accept`)}
    ${perFamily((ip) => `${ip} saddr @pods_${ip} fib saddr . iif oif exists accept`)}
    drop
  }
  chain prerouting {
    type filter hook prerouting priority -120
    ${perFamily((ip) => `${ip} daddr @cluster_${ip} fib daddr type != local goto drop_strangers`)}
  }
  chain input {
    type filter hook input priority -20
    tcp dport { ${tcpPorts.join(", ")} } goto drop_strangers
    udp dport { ${[...udpPorts, VXLAN_PORT].join(", ")} } goto drop_strangers
  }
  chain forward {
    type filter hook forward priority -20
    ${perFamily((ip) => `${ingress} ct status dnat ${ip} daddr @machines_${ip} goto drop_strangers`)}
  }
}
`;
}

/**
 * Returns one transaction that replaces the table of a cluster of `sagong start`. The machine may run
 * other clusters, so their shared tunnel is neither closed nor trusted. The rules come before the
 * translation of addresses, so node ports, host ports and load balancers still pass. They need no
 * `fib`, which some kernels lack.
 */
export function formatClusterRules(
  { table, dnsPort, ranges, ownAddresses }: ClosedCluster,
  { machines, pods }: AdmittedSources,
): string {
  return `table ${table}
delete table ${table}
table ${table} {
  ${formatSets("admitted", [...machines, ...pods])}
  ${formatSets("cluster", ranges)}
  ${formatSets("own", ownAddresses)}
  chain prerouting {
    type filter hook prerouting priority -120
    ct direction reply accept
    iifname "lo" accept
    iifname "${BRIDGE_PREFIX}*" accept
    ${perFamily((ip) => `${ip} saddr @admitted_${ip} accept`)}
    ${perFamily((ip) => `${ip} daddr @own_${ip} tcp dport ${dnsPort} drop`)}
    ${perFamily((ip) => `${ip} daddr @own_${ip} udp dport ${dnsPort} drop`)}
    ${perFamily((ip) => `${ip} daddr @cluster_${ip} ${ip} daddr != @own_${ip} drop`)}
  }
}
`;
}

function formatSets(name: string, ranges: readonly string[]): string {
  return perFamily((ip) => {
    const own = [...new Set(ranges)].filter((range) => range.includes(":") === (ip === "ip6"));
    const elements = own.length === 0 ? "" : `elements = { ${own.join(", ")} };`;
    const type = ip === "ip" ? "ipv4_addr" : "ipv6_addr";
    return `set ${name}_${ip} { type ${type}; flags interval; auto-merge; ${elements} }`;
  });
}

function perFamily(format: (family: "ip" | "ip6") => string): string {
  return `${format("ip")}\n${format("ip6")}`;
}
