/**
 * Permissions for folders that pods must traverse. A pod's processes may run as a different user
 * than the agent.
 */
import { chmodSync, existsSync, mkdirSync, statSync } from "node:fs";
import { dirname } from "node:path";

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

/** Returns the first folder on the path, starting from the root, that other users cannot enter. */
export function findInaccessibleFolder(path: string): string | undefined {
  const above = dirname(path);
  const closed = above === path ? undefined : findInaccessibleFolder(above);
  return closed ?? ((statSync(path).mode & 0o001) === 0 ? path : undefined);
}
