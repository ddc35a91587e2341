/**
 * Cleans up after the CNI plug-in `portmap` once the last pod with a host port is gone. The plug-in
 * leaves chains in the iptables table `nat`, which other programs may also use.
 */
import { Nftables, runTool } from "@sagong/network/nftables";

const FAMILIES = ["ip", "ip6"] as const;
/** The chain that holds one jump per pod, each to that pod's own chain. */
const PORTS_CHAIN = "CNI-HOSTPORT-DNAT";
/** The chains of pods jump to this chain. */
const MARK_CHAIN = "CNI-HOSTPORT-SETMARK";
const OWN_CHAINS: readonly string[] = [PORTS_CHAIN, MARK_CHAIN, "CNI-HOSTPORT-MASQ"];
const BASE_CHAINS: readonly string[] = ["PREROUTING", "INPUT", "OUTPUT", "POSTROUTING"];

/** Output of `nft -j list`. */
export interface TableListing {
  readonly nftables: readonly {
    readonly chain?: { readonly name: string };
    readonly rule?: { readonly chain: string; readonly expr: readonly Expression[] };
    readonly [kind: string]: unknown;
  }[];
}

interface Expression {
  readonly jump?: { readonly target: string } | undefined;
}

/**
 * Removes these tables if no other program has rules in them and no pod has a host port. `entrance`
 * is a command prefix for `nft`.
 */
export async function removeHostPortTables(entrance: readonly string[] = []): Promise<void> {
  const [program, ...args] = [...entrance, "nft"];
  const tables = await runTool(program, [...args, "list", "tables"]);
  for (const family of FAMILIES) {
    const table = `${family} nat`;
    if (!tables.split("\n").includes(`table ${table}`)) continue;
    const listing = await runTool(program, [...args, "-j", "list", "table", family, "nat"]);
    if (!hasOnlyBaseChains(JSON.parse(listing) as TableListing)) continue;
    // If another cluster's pod has taken a host port in the meantime, the kernel refuses the first
    // line. The whole transaction then fails.
    const removal = `delete chain ${table} ${MARK_CHAIN}\ndelete table ${table}\n`;
    await new Nftables({ command: [program, ...args] }).run(removal);
  }
}

/**
 * Whether the table contains only the base chains that the plug-in creates with the first host
 * port.
 */
function hasOnlyBaseChains({ nftables }: TableListing): boolean {
  const known = new Set(["metainfo", "table", "chain", "rule"]);
  const chains = nftables.flatMap(({ chain }) => chain?.name ?? []);
  return (
    OWN_CHAINS.every((name) => chains.includes(name)) &&
    chains.every((name) => OWN_CHAINS.includes(name) || BASE_CHAINS.includes(name)) &&
    nftables.every((item) => Object.keys(item).every((kind) => known.has(kind))) &&
    nftables.every(({ rule }) => {
      if (!rule) return true;
      if (OWN_CHAINS.includes(rule.chain)) return rule.chain !== PORTS_CHAIN;
      return rule.expr.some(({ jump }) => jump !== undefined && OWN_CHAINS.includes(jump.target));
    })
  );
}
