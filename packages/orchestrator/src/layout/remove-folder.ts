import { spawnSync } from "node:child_process";
import { checkNoMounts, IS_LINUX, removeTreeSync } from "@sagong/base/real";
import { unshareCommand } from "@sagong/node/runtime";

/**
 * Deletes a folder, even if it holds files owned by container users. Without root, deleting these
 * files requires a user namespace that maps the owners' ids. Does nothing if the folder does not
 * exist. Throws if it holds a mount.
 */
export function removeFolder(folder: string): void {
  try {
    removeTreeSync(folder);
  } catch (error) {
    if (!IS_LINUX || process.getuid?.() === 0) throw error;
    checkNoMounts(folder);
    const [program, ...words] = [...unshareCommand(), "rm", "-rf", "--", folder];
    if (spawnSync(program, words, { stdio: "ignore" }).status !== 0) throw error;
  }
}
