/** Removes this node's rules from the machine's packet filter when the agent closes. */
import { errorText, type Logger } from "@sagong/base";
import { Nftables, runTool } from "@sagong/network/nftables";
import { tableRemovalCommands } from "./masquerade.ts";
import { removeHostPortTables } from "./remove-host-port-tables.ts";

export interface RemoveRulesOptions {
  readonly table: string;
  /** Command prefix for `nft`, used to enter another network namespace. */
  readonly entrance?: readonly string[];
}

/**
 * Removes the rules. Never rejects, because the other parts must still close. If the machine does
 * not support nftables, startup has already reported that.
 */
export async function removeRules(
  { table, entrance = [] }: RemoveRulesOptions,
  logger: Logger,
): Promise<void> {
  try {
    const [program, ...args] = [...entrance, "nft"];
    // Some kernels lack the family `bridge`, so only listed tables are named.
    const tables = (await runTool(program, [...args, "list", "tables"])).split("\n");
    const commands = ["inet", "bridge"]
      .filter((family) => tables.includes(`table ${family} ${table}`))
      .flatMap((family) => tableRemovalCommands(table, family));
    await new Nftables({ command: [program, ...args] }).run(commands.join("\n"));
    await removeHostPortTables(entrance);
  } catch (error) {
    logger.warn("network rules of pods were not removed", { error: errorText(error) });
  }
}
