import { spawnSync } from "node:child_process";
import { rmSync } from "node:fs";
import { unshareCommand } from "@sagong/node/runtime";

/**
 * Deletes a folder, even if it holds files owned by container users. Without root, deleting these
 * files requires a user namespace that maps the owners' ids. Does nothing if the folder does not
 * exist.
 */
export function removeFolder(folder: string): void {
  try {
    rmSync(folder, { recursive: true, force: true });
  } catch (error) {
    if (process.platform !== "linux" || process.getuid?.() === 0) throw error;
    const [program, ...words] = [...unshareCommand(), "rm", "-rf", "--", folder];
    if (spawnSync(program, words, { stdio: "ignore" }).status !== 0) throw error;
  }
}
