/**
 * The user for host processes whose pods request no user, if the agent runs as root. No person or
 * service has this user id. All pods share it, so that a claim's files keep their owner.
 *
 * Manifests that relied on root's rights still work: a container runs as root if it is privileged,
 * or if it names host folders that other users may not use.
 */
import { lchownSync, lstatSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { mayPodsEnter, PODS_GROUP } from "../../folder-access.ts";
import type { ContainerConfig, Mount } from "../model/container-config.ts";
import type { ProcessUser } from "../model/container-state.ts";

/** Id of the shared user. The ids just below this one are used for the groups of single pods. */
export const POD_USER: number = PODS_GROUP;

export interface PodUserContext {
  /** Folder of the agent, which contains the volumes. */
  readonly agentDir: string;
  /** A folder that every container can enter, regardless of its mode on the machine. */
  readonly home: string | undefined;
}

export function needsRoot(
  { security, mounts, workingDir, command, args }: ContainerConfig,
  place: PodUserContext,
): boolean {
  if (security?.privileged) return true;
  const isOutside = (path: string): boolean => !path.startsWith(`${place.agentDir}/`);
  const outer = mounts.filter(({ hostPath }) => isOutside(hostPath));
  const folder = workingDir === undefined ? [] : [{ hostPath: workingDir, readOnly: false }];
  const named = [...command, ...args].filter((word) => word.startsWith("/") && isOutside(word));
  return (
    isClosedToOthers(place.agentDir, place.home) ||
    [...outer, ...folder].some((one) => !isAccessibleToOthers(one, place.home)) ||
    named.some((word) => isClosedToOthers(dirname(word), place.home))
  );
}

/**
 * Gives the user ownership of files that root containers left in the pod's volumes. The volume's
 * top folder is changed last, so that this happens only once.
 */
export function chownVolumes(mounts: readonly Mount[], { agentDir }: PodUserContext): void {
  const { dev } = statSync(agentDir);
  for (const { hostPath, readOnly } of mounts) {
    const isOwn = hostPath.startsWith(`${agentDir}/`) && lstatSync(hostPath).dev === dev;
    if (isOwn && !readOnly) chownRootFiles(hostPath);
  }
}

function chownRootFiles(path: string): void {
  const stats = lstatSync(path);
  if (stats.uid !== 0) return;
  if (stats.isDirectory()) for (const name of readdirSync(path)) chownRootFiles(join(path, name));
  lchownSync(path, POD_USER, stats.gid === 0 ? POD_USER : stats.gid);
}

/**
 * Writes a copy of the machine's user list with this user added, because many programs fail without
 * an entry.
 */
export function writePasswd(path: string): string {
  const entry = `pod:x:${POD_USER}:${POD_USER}:Pods of Sagong:/:/bin/sh\n`;
  writeFileSync(path, `${readFileSync("/etc/passwd", "utf8").trimEnd()}\n${entry}`, {
    mode: 0o644,
  });
  return path;
}

/** Returns the groups with which a process reaches its pod's folder (`PodSandbox.group`). */
export function podGroups(podGroup: number | undefined): readonly number[] {
  return podGroup === undefined ? [] : [PODS_GROUP, podGroup];
}

export function podUser(groups: readonly number[], gid: number = POD_USER): ProcessUser {
  return { uid: POD_USER, gid, groups };
}

/** Whether other users may read the file or folder, and also write if it is not read-only. */
function isAccessibleToOthers(
  { hostPath, readOnly }: Pick<Mount, "hostPath" | "readOnly">,
  home: string | undefined,
): boolean {
  const stats = statSync(hostPath, { throwIfNoEntry: false });
  if (!stats) return true; // A folder of the container, or an error that the start reports.
  if (isClosedToOthers(dirname(hostPath), home)) return false;
  const wanted = 0o4 | (readOnly ? 0 : 0o2) | (stats.isDirectory() ? 0o1 : 0);
  return (stats.mode & wanted) === wanted;
}

/** Whether other users cannot enter the folder or one of its parents. */
function isClosedToOthers(folder: string, home: string | undefined): boolean {
  if (folder === home || folder === dirname(folder)) return false;
  const stats = statSync(folder, { throwIfNoEntry: false });
  return (stats !== undefined && !mayPodsEnter(stats)) || isClosedToOthers(dirname(folder), home);
}
