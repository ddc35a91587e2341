/** Lets the traffic of pods through the machine's firewall. */
import { findExecutable, toolFolders } from "@sagong/base/real";
import { runTool } from "@sagong/network/nftables";
import { CHAINS, type FirewallRequirements, planFirewall } from "./plan-firewall.ts";

/** Command prefix that enters another network namespace. */
export type NamespacePrefix = readonly string[];

/** Adds and removes iptables rules until they match `needs`. Idempotent. */
export async function openFirewall(
  needs: FirewallRequirements,
  entrance: NamespacePrefix = [],
): Promise<void> {
  for (const program of ["iptables", "ip6tables"]) {
    for (const chain of CHAINS) {
      const listing = await listIptables(program, [chain], entrance);
      for (const words of planFirewall(chain, listing, needs))
        await runInNamespace(entrance, program, "--wait", ...words);
    }
  }
}

/** The output of `iptables -S`. Empty if the program or the kernel's table is missing. */
export async function listIptables(
  program: string,
  chains: readonly string[],
  entrance: NamespacePrefix,
): Promise<string> {
  if (findExecutable(program, toolFolders()) === undefined) return "";
  return runInNamespace(entrance, program, "--wait", "-S", ...chains).catch((error: unknown) => {
    if (error instanceof Error && NO_TABLE.test(error.message)) return "";
    throw error;
  });
}

const NO_TABLE = /does not exist|not supported|is incompatible/i;

export function runInNamespace(
  entrance: NamespacePrefix,
  ...command: readonly string[]
): Promise<string> {
  const [program = "", ...args] = [...entrance, ...command];
  return runTool(program, args);
}
