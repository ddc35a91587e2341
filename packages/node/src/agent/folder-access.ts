/**
 * Permissions for folders that pods must traverse. A pod's processes may run as a different user
 * than the agent.
 */
import { chmodSync, chownSync, existsSync, mkdirSync, type Stats, statSync } from "node:fs";
import { dirname } from "node:path";
import { hasCode } from "@sagong/base";
import { readIdMaps } from "@sagong/base/real";

/** The group of all host processes that run as other users. No system assigns ids from 0x70000000 on. */
export const PODS_GROUP = 0x72_00_00_00;

/**
 * Closes a node's folder to the machine's other accounts. The modes of the files inside protect
 * nothing, because images and containers choose them. Containers need no access, because the agent
 * mounts their volumes. Host processes enter with `PODS_GROUP`.
 */
export function closeToOtherAccounts(folder: string): void {
  // Only the machine's root starts processes as other users.
  const hasOtherUsers = process.getuid?.() === 0 && !readIdMaps();
  chmodSync(folder, hasOtherUsers && giveToPodsGroup(folder) ? 0o710 : 0o700);
}

/** Whether host processes of any user may enter a folder. */
export function mayPodsEnter({ mode, gid }: Stats): boolean {
  return (mode & (gid === PODS_GROUP ? 0o010 : 0o001)) !== 0;
}

/**
 * Creates a folder and its missing parents, accessible to everybody regardless of the umask.
 * Existing folders are not changed.
 */
export function makePublicFolder(path: string): void {
  if (existsSync(path)) return;
  makePublicFolder(dirname(path));
  mkdirSync(path);
  chmodSync(path, 0o755);
}

/**
 * Lets other users traverse a folder, but not list it. Pods that run as other users need this to
 * reach their own folders.
 */
export function makeTraversable(folder: string): void {
  const mode = statSync(folder).mode & 0o7777;
  if ((mode & 0o011) !== 0o011) chmodSync(folder, mode | 0o011);
}

/** Returns the first folder on the path, starting from the root, that host processes cannot enter. */
export function findInaccessibleFolder(path: string): string | undefined {
  const above = dirname(path);
  const closed = above === path ? undefined : findInaccessibleFolder(above);
  return closed ?? (mayPodsEnter(statSync(path)) ? undefined : path);
}

/** Returns false if root may not change owners, as in a container without capabilities. */
function giveToPodsGroup(folder: string): boolean {
  try {
    chownSync(folder, -1, PODS_GROUP);
    return true;
  } catch (error) {
    if (hasCode(error, "EPERM")) return false;
    throw error;
  }
}
