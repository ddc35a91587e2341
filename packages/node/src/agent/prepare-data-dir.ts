/** Creates the agent's data folder. */
import { existsSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { letOthersPass } from "./folder-access.js";

/**
 * Pods that run as other users must be able to pass through the folder, but must not read the logs.
 * Node.js runs a script as the nearest package.json above it says. Scripts in volumes find the one
 * of this folder, and not that of a project around the cluster.
 */
export function prepareDataDir(dataDir: string): void {
  mkdirSync(join(dataDir, "logs"), { recursive: true, mode: 0o700 });
  const manifest = join(dataDir, "package.json");
  if (!existsSync(manifest)) writeFileSync(manifest, "{}\n"); // An existing one may be the user's.
  if (process.getuid?.() === 0) letOthersPass(dataDir);
}
