/**
 * A container's root folder in the process runtime. It is the default working folder. Each mount is
 * a link at its path from the spec (`$SAGONG_ROOT/<mountPath>`). This module owns the links. The
 * link targets belong to the pod's volumes and are never removed here.
 */
import { existsSync, lstatSync, readlinkSync, realpathSync, statSync, symlinkSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { makePublicFolder } from "../../folder-access.ts";
import type { ContainerConfig, Mount } from "../model/container-config.ts";
import { RuntimeError } from "../runtime.ts";

/** Creates the root folder and its links. Throws `RuntimeError` if another file is at the path of a mount. */
export function linkMounts(root: string, mounts: readonly Mount[]): void {
  makePublicFolder(root);
  // Outer mounts are linked first: the link of an inner mount is created inside the outer volume.
  const ordered = mounts.toSorted((a, b) => a.containerPath.length - b.containerPath.length);
  for (const mount of ordered) createRelativeLink(join(root, mount.containerPath), mount);
}

/**
 * Returns the spec's working folder if it exists in the container's root or on the host. Returns
 * the root if the spec sets no working folder.
 */
export function workingDirOf(root: string, { workingDir }: ContainerConfig): string {
  if (workingDir === undefined) return root;
  const inside = join(root, workingDir);
  if (isFolder(inside)) return inside;
  if (isFolder(workingDir)) return workingDir;
  throw new RuntimeError(
    "RunContainerError",
    `workingDir "${workingDir}" is neither a mounted folder nor one of this host`,
  );
}

/**
 * Creates a relative link. A process in the root folder can follow the link even without access to
 * one of the agent's parent folders.
 */
function createRelativeLink(link: string, { containerPath, hostPath }: Mount): void {
  makePublicFolder(dirname(link));
  const target = relative(realpathSync(dirname(link)), hostPath);
  const there = lstatSync(link, { throwIfNoEntry: false });
  if (!there) return symlinkSync(target, link);
  // A persistent volume keeps the links that earlier containers created in it.
  if (there.isSymbolicLink() && [target, hostPath].includes(readlinkSync(link))) return;
  throw new RuntimeError(
    "CreateContainerError",
    `Cannot mount at "${containerPath}": the surrounding volume already contains something there`,
  );
}

function isFolder(path: string): boolean {
  return existsSync(path) && statSync(path).isDirectory();
}
