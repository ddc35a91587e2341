/**
 * Finds the firewall chains on this machine that drop pod traffic. These chains belong to the
 * administrator, so they are only reported. The report includes the command that lets the traffic
 * through.
 */
import { quoteIfNeeded } from "@sagong/base";
import { BRIDGE_PREFIX } from "../runtime/network/cni-network.ts";
import { type NamespacePrefix, listIptables, runInNamespace } from "./machine-firewall.ts";
import { parseIptables, parseNftTable } from "./parse-firewall.ts";
import { BRIDGES, EXPECTED } from "./plan-firewall.ts";
import { type FirewallChain, type PodPacket, tracePacket } from "./trace-packet.ts";

export interface FirewallBlock {
  readonly cause: string;
  /** The command that lets the traffic through. Must be run as root. */
  readonly fix: string;
  /** Whether a running node adds the missing rules by itself (plan-firewall.ts). */
  readonly isOpenedByNode: boolean;
}

/** The part of `nft --json list chains` that is read (libnftables-json(5)). */
interface ListedChains {
  readonly nftables: readonly {
    readonly chain?: Readonly<Partial<Record<"family" | "hook" | "name" | "table", string>>>;
  }[];
}

interface Table {
  /** `iptables`, `ip6tables`, or an nftables table's family and name. */
  readonly name: string;
  readonly isOfIptables: boolean;
  readonly isIpv6: boolean;
  readonly chains: readonly FirewallChain[];
}

const EFFECTS = {
  forward: "pods cannot reach each other",
  input: "pods cannot reach DNS and the API server",
} as const;

/** `ranges` are the address ranges of pods. Rejects if the firewall cannot be read. */
export async function findFirewallBlocks(
  ranges: readonly string[],
  entrance: NamespacePrefix = [],
): Promise<readonly FirewallBlock[]> {
  const ofIptables = await readIptables(entrance);
  const shownFamilies = ofIptables
    .filter(({ chains }) => chains.length > 0)
    .map(({ isIpv6 }) => (isIpv6 ? "ip6" : "ip"));
  const tables = [...ofIptables, ...(await readNftables(shownFamilies, entrance))];
  return tables.flatMap((table) => {
    const range = ranges.find((one) => one.includes(":") === table.isIpv6);
    return table.chains.flatMap((chain) => {
      const { hook } = chain;
      if (hook !== "forward" && hook !== "input") return [];
      const found = tracePacket({ hook, address: range?.split("/")[0] }, chain, table.chains);
      if (found === undefined) return [];
      const place = table.isOfIptables
        ? `The ${table.name} chain ${chain.name}`
        : `The nftables chain "${table.name} ${chain.name}"`;
      const reason = found === "policy" ? "has the policy drop" : `drops packets (${found.text})`;
      return {
        cause: `${place} ${reason}, so ${EFFECTS[hook]}`,
        fix: suggestFix(table, { chain: chain.name, hook, ranges }),
        isOpenedByNode: table.isOfIptables && found === "policy",
      };
    });
  });
}

function suggestFix(
  { name, isOfIptables }: Table,
  {
    chain,
    hook,
    ranges,
  }: Pick<PodPacket, "hook"> & { readonly chain: string; readonly ranges: readonly string[] },
): string {
  if (isOfIptables) {
    const matches =
      hook === "forward"
        ? [`-i ${BRIDGES}`, `-o ${BRIDGES} ${EXPECTED}`]
        : [`-i ${BRIDGES} ${EXPECTED}`];
    return matches.map((match) => `${name} -I ${chain} ${match} -j ACCEPT`).join(" && ");
  }
  // firewalld owns its table, and writes it again at each reload.
  if (name === "inet firewalld") {
    const sources = ranges.map((range) => `--add-source=${range}`).join(" ");
    return `firewall-cmd --permanent --zone=trusted ${sources} && firewall-cmd --reload`;
  }
  const rules = (hook === "forward" ? ["iifname", "oifname"] : ["iifname"]).map(
    (side) => `insert rule ${name} ${chain} ${side} "${BRIDGE_PREFIX}*" accept`,
  );
  return `nft ${quoteIfNeeded(rules.join("; "))}`;
}

async function readIptables(entrance: NamespacePrefix): Promise<readonly Table[]> {
  return Promise.all(
    ["iptables", "ip6tables"].map(async (name) => {
      const chains = parseIptables(await listIptables(name, [], entrance));
      return { name, isOfIptables: true, isIpv6: name === "ip6tables", chains };
    }),
  );
}

/**
 * Reads the nftables firewall. Skips our own tables, which may be large, and the tables of
 * iptables in `shownFamilies`. A missing iptables shows no family, although its rules still apply.
 */
async function readNftables(
  shownFamilies: readonly string[],
  entrance: NamespacePrefix,
): Promise<readonly Table[]> {
  const listed = JSON.parse(
    await runInNamespace(entrance, "nft", "--json", "list", "chains"),
  ) as ListedChains;
  const names = listed.nftables.flatMap(
    ({ chain: { family = "", table = "", name = "", hook } = {} }) => {
      const isFilter =
        ["ip", "ip6", "inet"].includes(family) && (hook === "forward" || hook === "input");
      const isOfIptables = shownFamilies.includes(family) && name === hook?.toUpperCase();
      return isFilter && !isOfIptables && !table.startsWith("sagong") ? `${family} ${table}` : [];
    },
  );
  return Promise.all(
    [...new Set(names)].map(async (name) => {
      const chains = parseNftTable(
        await runInNamespace(entrance, "nft", "list", "table", ...name.split(" ")),
      );
      return { name, isOfIptables: false, isIpv6: name.startsWith("ip6 "), chains };
    }),
  );
}
