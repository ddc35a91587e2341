/**
 * Finds the folders of volumes that the cluster has lost, as after the restore of an older backup.
 * Owns `<dataDir>/volume-claims`, which records the claim of each volume that is in use.
 */
import {
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readlinkSync,
  rmSync,
  statSync,
  symlinkSync,
} from "node:fs";
import { dirname, join } from "node:path";
import type { PersistentVolume } from "@sagong/api/gen/core-v1";
import { isEmpty } from "../pod/volumes/volume-files.ts";
import { volumeFolder } from "./volume-folder.ts";

export interface FilledFolder {
  /** Name of the volume. */
  readonly name: string;
  readonly path: string;
  /** `NAMESPACE/CLAIM`. Undefined if no claim is recorded. */
  readonly claim: string | undefined;
}

/** A volume that is released or is being deleted loses its record, because a user gave it up. */
export function recordVolumeClaim(
  dataDir: string,
  { metadata: { name = "", deletionTimestamp }, spec, status }: PersistentVolume,
): void {
  const ref = deletionTimestamp || status?.phase === "Released" ? undefined : spec?.claimRef;
  const claim = ref && `${ref.namespace}/${ref.name}`;
  if (recordedClaim(dataDir, name) === claim) return;
  const record = recordPath(dataDir, name);
  rmSync(record, { force: true });
  if (claim === undefined) return;
  mkdirSync(dirname(record), { recursive: true, mode: 0o700 });
  // A link is written in one step, and needs no room on a full disk.
  symlinkSync(claim, record);
}

/** The node's volume folders that have files. */
export function listFilledFolders(dataDir: string): readonly FilledFolder[] {
  const parent = join(dataDir, "volumes");
  if (!existsSync(parent)) return [];
  return readdirSync(parent).flatMap((name) => {
    const path = volumeFolder(dataDir, name);
    if (!path || !statSync(path, { throwIfNoEntry: false })?.isDirectory() || isEmpty(path))
      return [];
    return { name, path, claim: recordedClaim(dataDir, name) };
  });
}

function recordedClaim(dataDir: string, name: string): string | undefined {
  const record = recordPath(dataDir, name);
  return lstatSync(record, { throwIfNoEntry: false }) && readlinkSync(record);
}

function recordPath(dataDir: string, name: string): string {
  return join(dataDir, "volume-claims", name);
}
