/**
 * Keeps volumes with secrets or tokens in memory (tmpfs), if the agent has permission to mount. A
 * mount outlives the agent. After a reboot, the volume is mounted and filled again.
 */
import { existsSync, mkdirSync, readdirSync, statSync } from "node:fs";
import { release } from "node:os";
import { dirname, join } from "node:path";
import type { Pod, Volume } from "@sagong/api/gen/core-v1";
import { errorText } from "@sagong/base";
import { removeTreeSync } from "@sagong/base/real";
import { mayMount, mount, removeMountedFolder } from "../../runtime/mounts.ts";
import { type VolumeContext, VolumeError } from "./volume-context.ts";

export function hasSecrets({ secret, projected }: Volume): boolean {
  const sources = projected?.sources ?? [];
  return (
    secret !== undefined ||
    sources.some((one) => one.secret ?? one.serviceAccountToken ?? one.podCertificate)
  );
}

/**
 * Mounts a tmpfs at `dir`, unless one is already mounted or the machine does not allow it. Rejects
 * with `VolumeError`.
 */
export async function mountTmpfs(context: VolumeContext, dir: string): Promise<void> {
  if (isInMemory(dir) || !mayMount() || !canUseTmpfs(context)) return;
  // An older agent has put the files on disk. A mount would hide them from running containers.
  if (context.isRunning && existsSync(dir) && readdirSync(dir).length > 0) return;
  removeTreeSync(dir);
  mkdirSync(dir, { recursive: true });
  try {
    await mount({ type: "tmpfs", source: "tmpfs", target: dir, options: ["mode=0755"] });
  } catch (cause) {
    throw new VolumeError(`Cannot mount memory for its secrets: ${errorText(cause)}`, { cause });
  }
}

/** Whether the volume's folder is a mount point. This check is cheaper than reading all mounts. */
export function isInMemory(dir: string): boolean {
  return existsSync(dir) && statSync(dir).dev !== statSync(dirname(dir)).dev;
}

/**
 * Removes the secrets of a pod that will not run again. The pod's API object may stay for a long
 * time.
 */
export async function removeSecretVolumes({ spec }: Pod, podDir: string): Promise<void> {
  for (const { name } of (spec?.volumes ?? []).filter(hasSecrets)) {
    for (const parent of ["volume-subpaths", "volumes"]) {
      const folder = join(podDir, parent, name);
      if (existsSync(folder)) await removeMountedFolder(folder);
    }
  }
}

/**
 * Pods with their own user namespace need id-mapped mounts, which tmpfs supports since Linux 6.3.
 */
function canUseTmpfs({ pod, isIsolated }: VolumeContext): boolean {
  if (pod.spec?.hostUsers !== false || !isIsolated) return true;
  const [major = 0, minor = 0] = release()
    .split(".", 2)
    .map((part) => Number.parseInt(part, 10));
  return major > 6 || (major === 6 && minor >= 3);
}
