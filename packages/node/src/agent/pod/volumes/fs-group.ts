import { chmodSync, lchownSync, lstatSync, readdirSync } from "node:fs";
import { join } from "node:path";
import type { Pod } from "@sagong/api/gen/core-v1";

/** The group settings of a pod's securityContext for the files in its volumes. */
export interface GroupPolicy {
  /** `fsGroup`. All processes of the pod are in this group. */
  readonly group: number;
  /**
   * `fsGroupChangePolicy: OnRootMismatch`. If the folder itself already belongs to the group, its
   * content is not checked.
   */
  readonly isOnceOnly?: boolean;
}

export interface GroupAccess extends GroupPolicy {
  /** True for files that the agent writes: the pod may only read them. */
  readonly isReadOnly: boolean;
}

export function groupPolicyOf({ spec }: Pod): GroupPolicy | undefined {
  const { fsGroup: group, fsGroupChangePolicy } = spec?.securityContext ?? {};
  return group === undefined
    ? undefined
    : { group, isOnceOnly: fsGroupChangePolicy === "OnRootMismatch" };
}

/** Returns a file's mode with the permissions of the group added (the kubelet's SetVolumeOwnership). */
export function groupMode(mode: number, { isReadOnly }: Pick<GroupAccess, "isReadOnly">): number {
  return mode | (isReadOnly ? 0o440 : 0o660);
}

/** Gives a folder and its content to the group. New files in it belong to the group too. */
export function applyFsGroup(path: string, access: GroupAccess): void {
  const { gid, mode } = lstatSync(path);
  const isGiven = gid === access.group && folderMode(mode, access) === mode;
  if (!access.isOnceOnly || !isGiven) chownToGroup(path, access);
}

function chownToGroup(path: string, access: GroupAccess): void {
  const stats = lstatSync(path);
  lchownSync(path, stats.uid, access.group);
  if (stats.isSymbolicLink()) return; // Symbolic links have no mode.
  if (!stats.isDirectory()) return chmodSync(path, groupMode(stats.mode & 0o7777, access));
  // Change the folder itself last. If the folder belongs to the group, its content is then known to
  // be done.
  for (const name of readdirSync(path)) chownToGroup(join(path, name), access);
  chmodSync(path, folderMode(stats.mode, access) & 0o7777);
}

/** Adds set-group-ID and the permission to enter the folder. */
function folderMode(mode: number, access: GroupAccess): number {
  return groupMode(mode, access) | 0o2110;
}
