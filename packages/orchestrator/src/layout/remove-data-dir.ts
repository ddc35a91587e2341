/** Deletes a stopped cluster's data folder. */
import { existsSync, readdirSync, realpathSync } from "node:fs";
import { join } from "node:path";
import { IS_LINUX, mountsBelow, signalProcess } from "@sagong/base/real";
import { findLeftoverContainers } from "@sagong/node/runtime";
import { readRecord } from "./cluster-record.ts";
import { isInUse } from "./data-dir-lock.ts";
import { nodeFolder } from "./layout.ts";
import { ClusterError } from "./options.ts";
import {
  recordUserFiles,
  listOwnEntries,
  removeOwnFiles,
  listUnexpectedEntries,
} from "./own-files.ts";

/**
 * Deletes the data of a stopped single-machine cluster. Keeps files that Sagong did not create, and
 * a new cluster may start beside them. Does nothing if the folder is missing or is ready for a new
 * cluster. Throws `ClusterError` for any other folder.
 */
export function removeDataDir(dataDir: string): void {
  if (!existsSync(dataDir)) return;
  const refuse = (why: string): ClusterError =>
    new ClusterError(`Cannot delete ${dataDir}: ${why}`);
  const record = readRecord(dataDir);
  if (!record && listUnexpectedEntries(dataDir).length === 0) return;
  if (!record) throw refuse("it contains no Sagong cluster");
  if (record.machine) {
    throw refuse(
      `it belongs to machine ${record.machine.name} of a control plane; use \`sagong node remove\``,
    );
  }
  if (isInUse(dataDir)) throw refuse("its cluster is running; stop it first with `sagong stop`");
  const root = realpathSync(dataDir);
  const [mounted] = listOwnEntries(root, "cluster").flatMap((name) =>
    mountsBelow(join(root, name)),
  );
  // Deleting would also delete the files of the other file system.
  if (mounted !== undefined) {
    throw refuse(
      `a killed cluster has left ${mounted} mounted; run \`sagong start\` once, which cleans up`,
    );
  }
  if (IS_LINUX && process.getuid?.() !== 0) killLeftoverContainers(dataDir);
  removeOwnFiles(dataDir, "cluster");
  recordUserFiles(dataDir);
}

/**
 * Kills leftover rootless containers. Their mounts live in a namespace, which disappears when its
 * last process exits.
 */
function killLeftoverContainers(dataDir: string): void {
  for (const name of readdirSync(dataDir).filter((one) => nodeFolder(dataDir, one)))
    for (const pid of findLeftoverContainers(join(dataDir, name))) signalProcess(pid, "SIGKILL");
}
