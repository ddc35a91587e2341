import { dirname } from "node:path";
import type { CommandContext } from "@sagong/orchestrator/parts";
import { projectFolder } from "../../project/load-project.ts";
import { TIMEOUT_MS } from "../../project/project-apps.ts";
import { type ReleaseFlags, selectProject } from "../release/deployed-project.ts";

/** Removes servers of this folder's project. Reads none of the project's files, and releases nothing. */
export async function removeFromProject(
  remove: readonly string[],
  flags: ReleaseFlags,
  context: CommandContext,
): Promise<void> {
  const { yes = false, timeout: timeoutMs = TIMEOUT_MS, environment } = flags;
  const selection = selectProject(flags);
  const folder = flags.file ? projectFolder(selection) : dirname(selection.dataDir);
  const choice = { folder, servers: [], flags, environment, yes, mayInstall: false };
  const { removeServers } = await import("./remove-servers.ts"); // Few commands remove a server.
  await removeServers({ ...choice, remove, timeoutMs }, context);
}
