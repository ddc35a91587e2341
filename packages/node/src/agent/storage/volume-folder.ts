/** The folders of volumes that a node creates for claims: `<dataDir>/volumes/<name>`. */
import { chmodSync, mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import type { PersistentVolume } from "@sagong/api/gen/core-v1";
import { LOCAL_PROVISIONER, PROVISIONED_BY } from "@sagong/api/types";
import { syncFolder } from "@sagong/base/real";

/** Returns undefined if the volume's name is not one of ours. */
export function volumeFolder(dataDir: string, name: string): string | undefined {
  return /^pvc-[\w-]+$/.test(name) ? join(dataDir, "volumes", name) : undefined;
}

/**
 * Returns undefined if no node has created the volume. The volume's own path does not count: in a
 * restored cluster, it may lead to the files of the original.
 */
export function ownVolumeFolder(
  dataDir: string,
  { metadata: { name = "", annotations } }: PersistentVolume,
): string | undefined {
  const isOurs = annotations?.[PROVISIONED_BY] === LOCAL_PROVISIONER;
  return isOurs ? volumeFolder(dataDir, name) : undefined;
}

/** An existing folder keeps its content. */
export async function makeVolumeFolder(path: string): Promise<void> {
  const folder = dirname(path);
  mkdirSync(path, { recursive: true });
  chmodSync(folder, 0o711);
  // Containers may run as any user, as with an emptyDir. Other users cannot list the parent folder.
  chmodSync(path, 0o777);
  await syncFolder(folder);
}
