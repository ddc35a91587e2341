/**
 * Tells whether a volume's folder still has the volume's files. Owns `<dataDir>/volume-identities`,
 * which records the folder in which a volume's files were last seen. The record is outside the
 * volume, because databases demand an empty folder.
 *
 * The files are missing if the folder does not exist, or if an empty folder has taken the place of the
 * recorded one, as the mount point of a missing disk does. A program may empty its own folder.
 */
import {
  lstatSync,
  mkdirSync,
  opendirSync,
  readlinkSync,
  rmSync,
  statSync,
  symlinkSync,
} from "node:fs";
import { basename, dirname, join, resolve } from "node:path";
import type { ObjectKey } from "@sagong/api";
import { hasCode } from "@sagong/base";
import type { PodRules } from "../pod-rules.ts";
import { VolumeError } from "./volume-context.ts";

/** Throws `VolumeError` if the path is the folder of one of this node's volumes, and lacks its files. */
export function requireVolumeFiles(
  dataDir: string,
  claim: ObjectKey,
  path: string,
  rules: PodRules | undefined,
): void {
  if (path.startsWith(resolve(dataDir, "volumes", "pvc-")) && !checkVolumeFiles(path))
    throw new VolumeError(
      `the files of claim "${claim.name}" are missing in "${path}": ${rules?.adviseOnMissingFiles?.(claim) ?? "restore them"}`,
      { details: { claim: claim.name, path } },
    );
}

/** Returns false if the files are missing. Otherwise updates the record. */
export function checkVolumeFiles(folder: string): boolean {
  if (!statSync(folder, { throwIfNoEntry: false })?.isDirectory()) return false;
  const record = recordPath(folder);
  const recorded = lstatSync(record, { throwIfNoEntry: false }) && readlinkSync(record);
  const identity = folderIdentity(folder);
  const wanted = isEmpty(folder) ? undefined : identity;
  if (recorded === wanted) return true;
  if (wanted === undefined && recorded !== identity) return false;
  forgetVolumeFiles(folder);
  if (wanted === undefined) return true;
  mkdirSync(dirname(record), { recursive: true, mode: 0o700 });
  // A link is written in one step, and needs no room on a full disk.
  symlinkSync(wanted, record);
  return true;
}

/** After this call, an empty folder counts as the volume. */
export function forgetVolumeFiles(folder: string): void {
  rmSync(recordPath(folder), { force: true });
}

/** Survives a reboot and a rename. A copy, a restore or another disk has a new identity. */
export function folderIdentity(folder: string): string {
  const { ino, birthtimeNs } = statSync(folder, { bigint: true });
  return `${ino}-${birthtimeNs}`;
}

function recordPath(folder: string): string {
  return join(folder, "../../volume-identities", basename(folder));
}

export function isEmpty(folder: string): boolean {
  try {
    const entries = opendirSync(folder);
    const names = [entries.readSync()?.name, entries.readSync()?.name];
    entries.closeSync();
    // Each new ext4 file system has this folder.
    return names.every((name) => name === undefined || name === "lost+found");
  } catch (error) {
    // A pod with another user has made the folder private, so the folder is in use.
    if (hasCode(error, "EACCES")) return false;
    throw error;
  }
}
