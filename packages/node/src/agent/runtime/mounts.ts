/**
 * Mounts inside the agent's folders. A folder is only removed after everything in it has been
 * unmounted, because the agent does not own mounted files.
 */
import { existsSync, realpathSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { IS_LINUX, mountsBelow, removeTreeSync } from "@sagong/base/real";
import { runTool } from "@sagong/network/nftables";
import { readOwnCapabilities } from "./proc-files.ts";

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
  return IS_LINUX && (readOwnCapabilities("CapEff") & CAP_SYS_ADMIN) !== 0n;
}

/** Rejects with the error of mount(8). */
export async function mount({ type, source, target, options }: MountRequest): Promise<void> {
  const chosen = options.length === 0 ? [] : ["-o", options.join(",")];
  // The author of a pod chooses the source of an NFS volume, so it must not be parsed as an option.
  await runTool("mount", ["-t", type, ...chosen, "--", source, target]);
}

export function isMounted(path: string): boolean {
  const place = placeOf(path);
  return mountsBelow(place).includes(place);
}

/** Unmounts everything at the folder and below it. Rejects if a mount is in use. */
export async function unmountBelow(folder: string, flags: readonly string[] = []): Promise<void> {
  const below = mountsBelow(placeOf(folder));
  // Later mounts cover earlier ones, so unmount in reverse order.
  for (const path of below.toReversed()) await runTool("umount", [...flags, path]);
}

/** Like `unmountBelow`, but also for a mount that is in use, or whose server does not answer. */
export function detachBelow(folder: string): Promise<void> {
  return unmountBelow(folder, ["--lazy", "--no-canonicalize"]);
}

/** Removes one of the agent's folders, but never the content of mounts. */
export async function removeMountedFolder(folder: string): Promise<void> {
  await unmountBelow(folder);
  removeTreeSync(folder);
}

/** Returns the path as the kernel lists it, with links in parent folders resolved. */
function placeOf(path: string): string {
  const parent = dirname(path);
  return existsSync(parent) ? join(realpathSync(parent), basename(path)) : path;
}
