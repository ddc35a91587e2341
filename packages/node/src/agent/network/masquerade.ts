/**
 * Builds nftables rules that give packets the node's source address when they leave the cluster.
 * The table also closes the link-local addresses of pods, which no network policy names. Pure.
 */
import { BRIDGE_PREFIX } from "../runtime/network/cni-network.ts";

const MULTICAST = { ip: "224.0.0.0/4", ip6: "ff00::/8" } as const;

export interface MasqueradeOptions {
  readonly table: string;
  /** Pod address ranges of this node. */
  readonly own: readonly string[];
  /**
   * Destination ranges and addresses that are not masqueraded. They see the pods' own addresses.
   */
  readonly inside: readonly string[];
}

/** Returns commands that replace the whole table in one transaction. The table has no state. */
export function masqueradeRules({ table, own, inside }: MasqueradeOptions): string {
  const rules = (["ip", "ip6"] as const).flatMap((family) => {
    const isOfFamily = (text: string): boolean => text.includes(":") === (family === "ip6");
    const from = own.filter(isOfFamily);
    if (from.length === 0) return [];
    const known = [...inside.filter(isOfFamily), MULTICAST[family]];
    return `    ${family} saddr { ${from.join(", ")} } ${family} daddr != { ${known.join(", ")} } masquerade`;
  });
  return [
    ...tableRemovalCommands(table),
    `table inet ${table} {`,
    "  chain postrouting {",
    "    type nat hook postrouting priority 100",
    ...rules,
    "  }",
    "  chain forward {",
    "    type filter hook forward priority 0",
    "    icmpv6 type { nd-neighbor-solicit, nd-neighbor-advert } accept",
    `    iifname "${BRIDGE_PREFIX}*" ip6 daddr fe80::/10 drop`,
    "  }",
    "}",
    "",
  ].join("\n");
}

/** Returns commands that remove the table, whether or not it exists. */
export function tableRemovalCommands(table: string, family: string = "inet"): readonly string[] {
  return [`table ${family} ${table}`, `delete table ${family} ${table}`];
}
