/**
 * Mounts inside the agent's folders. A folder is only removed after everything in it has been
 * unmounted, because the agent does not own mounted files.
 */
import { existsSync, readFileSync, realpathSync, rmSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { runTool } from "@sagong/network/nftables";
import { parseMountTable } from "./mount-table.js";
import { readOwnCapabilities } from "./proc-files.js";

const MOUNT_INFO = "/proc/self/mountinfo";
/** Bit 21 of a process' effective capabilities (capabilities(7)). Needed for mounts and host names. */
const CAP_SYS_ADMIN = 1n << 21n;

export interface MountRequest {
  /** File system type for mount(8). */
  readonly type: string;
  readonly source: string;
  readonly target: string;
  readonly options: readonly string[];
}

export function mayMount(): boolean {
  return process.platform === "linux" && (readOwnCapabilities("CapEff") & CAP_SYS_ADMIN) !== 0n;
}

/** Rejects with the error of mount(8). */
export async function mount({ type, source, target, options }: MountRequest): Promise<void> {
  const chosen = options.length === 0 ? [] : ["-o", options.join(",")];
  // The author of a pod chooses the source of an NFS volume, so it must not be parsed as an option.
  await runTool("mount", ["-t", type, ...chosen, "--", source, target]);
}

export function isMounted(path: string): boolean {
  return mountPoints().includes(placeOf(path));
}

/** Unmounts everything at the folder and below it. Rejects if a mount is in use. */
export async function unmountBelow(folder: string): Promise<void> {
  const place = placeOf(folder);
  const below = mountPoints().filter((path) => path === place || path.startsWith(`${place}/`));
  // Later mounts cover earlier ones, so unmount in reverse order.
  for (const path of below.toReversed()) await runTool("umount", [path]);
}

/** Removes one of the agent's folders, but never the content of mounts. */
export async function removeMountedFolder(folder: string): Promise<void> {
  await unmountBelow(folder);
  rmSync(folder, { recursive: true, force: true });
}

/** Returns the path as the kernel lists it, with links in parent folders resolved. */
function placeOf(path: string): string {
  const parent = dirname(path);
  return existsSync(parent) ? join(realpathSync(parent), basename(path)) : path;
}

/**
 * Returns all mount points in the order in which they were mounted. Empty on systems without /proc,
 * where the agent mounts nothing.
 */
function mountPoints(): readonly string[] {
  if (!existsSync(MOUNT_INFO)) return [];
  return parseMountTable(readFileSync(MOUNT_INFO, "utf8")).map(({ folder }) => folder);
}
