/** NFS volumes. The kernel mounts them, but needs the helper program of mount(8). */
import { existsSync, mkdirSync } from "node:fs";
import { join } from "node:path";
import type { NFSVolumeSource } from "@sagong/api/gen/core-v1";
import { errorText, urlHost } from "@sagong/base";
import { isMounted, mayMount, mount, type MountRequest } from "../../runtime/mounts.ts";
import { VolumeError } from "./volume-context.ts";

/** Folder among a pod's volumes with the mounts of NFS volumes. */
export const NFS_FOLDER = "kubernetes.io~nfs";

const HELPER_FOLDERS: readonly string[] = ["/sbin", "/usr/sbin"];

/** Mounts a volume at `target`. Rejects with `VolumeError`. */
export async function mountNfs(
  source: NFSVolumeSource,
  { target, options }: Pick<MountRequest, "target" | "options">,
): Promise<void> {
  if (isMounted(target)) return;
  const why = whyNfsUnavailable();
  if (why !== undefined) throw new VolumeError(why);
  mkdirSync(target, { recursive: true });
  try {
    await mount(nfsRequest(source, { target, options }));
  } catch (error) {
    throw new VolumeError(`mount failed: ${errorText(error)}`, { cause: error });
  }
}

export function nfsRequest(
  { server, path, readOnly }: NFSVolumeSource,
  { target, options }: Pick<MountRequest, "target" | "options">,
): MountRequest {
  const host = urlHost(server);
  const all = readOnly ? [...options, "ro"] : options;
  return { type: "nfs", source: `${host}:${path}`, target, options: all };
}

/** Returns why this machine cannot mount NFS, or undefined if it can. */
export function whyNfsUnavailable(folders: readonly string[] = HELPER_FOLDERS): string | undefined {
  if (!mayMount()) return "NFS volumes can be mounted by an agent that runs as root on Linux only";
  if (folders.some((folder) => existsSync(join(folder, "mount.nfs")))) return undefined;
  return "there is no mount.nfs on this node: install nfs-common (Debian) or nfs-utils";
}
