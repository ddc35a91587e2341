/** Removes this node's rules from the machine's packet filter when the agent closes. */
import { errorText, type Logger } from "@sagong/base";
import { Nftables } from "@sagong/network/nftables";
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
    await new Nftables({ command: [...entrance, "nft"] }).run(
      tableRemovalCommands(table).join("\n"),
    );
    await removeHostPortTables(entrance);
  } catch (error) {
    logger.warn("network rules of pods were not removed", { error: errorText(error) });
  }
}
