/** The folders of volumes that a node creates for claims: `<dataDir>/volumes/<name>`. */
import { chmodSync, mkdirSync } from "node:fs";
import { dirname, join } from "node:path";
import { syncFolder } from "@sagong/base/real";

/** Returns undefined if the volume's name is not one of ours. */
export function volumeFolder(dataDir: string, name: string): string | undefined {
  return /^pvc-[\w-]+$/.test(name) ? join(dataDir, "volumes", name) : undefined;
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
