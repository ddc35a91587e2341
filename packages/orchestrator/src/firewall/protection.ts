import { type KeptFlags, readKeptFlags, writeKeptFlags } from "../layout/kept-flags.ts";
import { removeFirewall } from "./firewall.ts";

/** Stores a machine's flags for later starts. Removes the firewall if they no longer have it. */
export async function updateProtection(dataDir: string, flags: KeptFlags): Promise<void> {
  if (readKeptFlags(dataDir).firewall && !flags.firewall) await removeFirewall();
  await writeKeptFlags(dataDir, flags);
}
