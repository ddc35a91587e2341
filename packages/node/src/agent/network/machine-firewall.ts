/** Lets the traffic of pods through the machine's firewall, and finds firewalls that we do not change. */
import { findExecutable, toolFolders } from "@sagong/base/real";
import { runTool } from "@sagong/network/nftables/run-tool";
import { BRIDGE_PREFIX, CHAINS, type FirewallNeeds, planFirewall } from "./plan-firewall.js";

/** Command prefix that enters another network namespace. */
type Entrance = readonly string[];

/** The part of `nft --json list chains` that is read. */
interface ListedChains {
  readonly nftables: readonly {
    readonly chain?: Readonly<
      Partial<Record<"family" | "hook" | "name" | "policy" | "table", string>>
    >;
  }[];
}

/** Adds and removes rules of iptables until they fit `needs`. Idempotent. */
export async function openFirewall(needs: FirewallNeeds, entrance: Entrance = []): Promise<void> {
  for (const program of ["iptables", "ip6tables"]) {
    if (findExecutable(program, toolFolders()) === undefined) continue;
    const run = (words: readonly string[]): Promise<string> =>
      runIn(entrance, program, "--wait", ...words);
    for (const chain of CHAINS) {
      // A kernel without this family or table has no such firewall.
      const listing = await run(["-S", chain]).catch((error: unknown) => {
        if (error instanceof Error && NO_TABLE.test(error.message)) return "";
        throw error;
      });
      for (const words of planFirewall(chain, listing, needs)) await run(words);
    }
  }
}

const NO_TABLE = /does not exist|not supported|is incompatible/i;

/**
 * Returns a sentence for each chain of nftables that drops the traffic of pods, with the command that
 * opens it. These chains come from a file of the administrator, so they are not changed.
 */
export async function findDroppingChains(entrance: Entrance = []): Promise<readonly string[]> {
  // The format is defined by libnftables-json(5).
  const { nftables } = JSON.parse(
    await runIn(entrance, "nft", "--json", "list", "chains"),
  ) as ListedChains;
  const sentences: string[] = [];
  for (const { chain: { family = "", table = "", name = "", hook, policy } = {} } of nftables) {
    const isOfIptables =
      table === "filter" && CHAINS.some((chain) => chain === name) && family !== "inet";
    if (policy !== "drop" || (hook !== "forward" && hook !== "input") || isOfIptables) continue;
    const rules = await runIn(entrance, "nft", "list", "chain", family, table, name);
    if (rules.includes(`"${BRIDGE_PREFIX}`)) continue;
    const chain = `${family} ${table} ${name}`;
    const commands = (hook === "forward" ? ["iifname", "oifname"] : ["iifname"]).map(
      (side) => `add rule ${chain} ${side} "${BRIDGE_PREFIX}*" accept`,
    );
    sentences.push(
      `The nftables chain "${chain}" has the policy drop, so pods may not reach each other or DNS. To let them through: nft '${commands.join("; ")}'`,
    );
  }
  return sentences;
}

function runIn(entrance: Entrance, ...command: readonly string[]): Promise<string> {
  const [program = "", ...args] = [...entrance, ...command];
  return runTool(program, args);
}
