/**
 * Builds the nftables rules of tunnels. Pure.
 *
 * - Packets from pods and services to another node's address get a mark, which selects the routes
 *   through the tunnel. The machine's own connections stay outside, so that ssh, the store and the
 *   API work without a tunnel.
 * - Packets that must be encrypted are dropped if their route leads anywhere else.
 * - TCP segments are limited to the tunnel's MTU, because pods may have a larger one.
 */
import type { PodRoute } from "./plan-routes.ts";

/** The plug-in portmap uses 0x2000, and the service proxy 0x4000. */
export const TUNNEL_MARK = "0x1000";

export interface TunnelRulesOptions {
  readonly table: string;
  /** Pod address ranges of this node. */
  readonly own: readonly string[];
  readonly routes: readonly PodRoute[];
  readonly encryptedRanges: readonly string[];
  /** Name of the WireGuard device. */
  readonly wireguard: string;
}

/** Returns commands that add chains to the table of `masqueradeRules()`. */
export function tunnelRules(options: TunnelRulesOptions): string {
  const { table, own, routes, encryptedRanges, wireguard } = options;
  if (encryptedRanges.length === 0 && !routes.some(({ hosts }) => hosts)) return "";
  const encrypted = routes.filter(({ publicKey }) => publicKey !== undefined);
  const isMarked = `meta mark & ${TUNNEL_MARK} != 0`;
  const drop = `oifname != "${wireguard}" drop`;
  // A reply of a node port returns the way that its request came. The mark is removed in the end,
  // because the tunnel's own packets would inherit it.
  return `table inet ${table} {
  chain mark_for_tunnel {
    ${rulesFor("daddr", hostsOf(routes), `meta mark set meta mark | ${TUNNEL_MARK}`)}
  }
  chain choose_tunnel {
    type filter hook prerouting priority -90
    ct status dnat ct direction reply return
    ct status dnat goto mark_for_tunnel
    ${rulesFor("saddr", own, "goto mark_for_tunnel")}
  }
  chain guard_tunnel {
    type filter hook postrouting priority 0
    ${rulesFor("daddr", encryptedRanges, drop)}
    ${rulesFor("daddr", hostsOf(encrypted), `${isMarked} ${drop}`)}
    ${rulesFor("daddr", hostsOf(routes), `${isMarked} meta mark set meta mark ^ ${TUNNEL_MARK}`)}
    oifname "sagong-*" tcp flags & syn == syn tcp option maxseg size set rt mtu
  }
}
`;
}

function hostsOf(routes: readonly PodRoute[]): readonly string[] {
  return routes.flatMap(({ hosts = [] }) => hosts);
}

/** Returns one rule for each IP family of the addresses. */
function rulesFor(side: "saddr" | "daddr", addresses: readonly string[], rest: string): string {
  const rules = ["ip", "ip6"].flatMap((family) => {
    const own = [...new Set(addresses)].filter((one) => one.includes(":") === (family === "ip6"));
    return own.length === 0 ? [] : `${family} ${side} { ${own.join(", ")} } ${rest}`;
  });
  return rules.join("; ");
}
