/**
 * Ensures that a data directory belongs to this cluster and is used by one process only. The
 * directory contains a record of the cluster's properties. A second supervisor on the same folder
 * is refused.
 */
import { chmodSync, existsSync, mkdirSync, writeFileSync } from "node:fs";
import { errorText } from "@sagong/base";
import { makeFolders } from "@sagong/base/real";
import { LOCK, lockDataDir } from "./data-dir-lock.ts";
import { checkClusterRecord, type DataDirClaim } from "./check-cluster-record.ts";
import { readRecord, writeRecord } from "./cluster-record.ts";
import { hostNetwork, type NetworkKind, type NetworkRecord, podNetwork } from "./network.ts";
import { ClusterError } from "./options.ts";
import { closeToolFolders, listUnexpectedEntries } from "./own-files.ts";

/** Excludes the folder, which contains private keys, from a surrounding Git repository. */
const IGNORE = ".gitignore";

/** Claims the folder and resolves with the function that releases it. Rejects with `ClusterError`. */
export async function claimDataDir(options: DataDirClaim): Promise<() => void> {
  const { dataDir, members } = options;
  const isStoreOnly = options.isStoreOnly === true || undefined;
  await makeDataDir(dataDir);
  const release = lockDataDir(dataDir);
  try {
    const record = readRecord(dataDir);
    if (record) {
      checkClusterRecord(record, options);
      // The first start may have failed because its ports were in use, and this start uses other
      // ports.
      const isNew = record.hasRun === false && !record.machine;
      const network = isNew ? newNetwork(options, record.network?.kind) : record.network;
      const { isNetworkChosen = record.isNetworkChosen } = options;
      if (isNew || isNetworkChosen !== record.isNetworkChosen)
        writeRecord(dataDir, { ...record, network, isNetworkChosen, isStoreOnly });
    } else {
      checkNewFolder(dataDir);
      const network = newNetwork(options);
      writeRecord(dataDir, {
        format: 1,
        members,
        isStoreOnly,
        hasRun: false,
        network,
        isNetworkChosen: options.isNetworkChosen,
        machine: options.machine,
      });
    }
    if (!existsSync(`${dataDir}/${IGNORE}`)) writeFileSync(`${dataDir}/${IGNORE}`, "*\n");
    closeToolFolders(dataDir);
    if (process.getuid?.() === 0) makeTraversableByPods(dataDir);
    return release;
  } catch (error) {
    release();
    throw error;
  }
}

/** Throws `ClusterError` if a folder without a record has files that a new cluster must not take. */
export function checkNewFolder(dataDir: string): void {
  const others = listUnexpectedEntries(dataDir).filter((name) => !name.startsWith(LOCK));
  if (others.length === 0) return;
  throw new ClusterError(
    `Cannot use data directory ${dataDir}: it contains ${others.slice(0, 3).join(", ")} but no Sagong cluster; choose an empty folder with --data-dir`,
  );
}

/** Creates the folder if it is missing. Rejects with `ClusterError`. */
export async function makeDataDir(dataDir: string): Promise<void> {
  try {
    await makeFolders(dataDir);
  } catch (error) {
    throw new ClusterError(
      `Cannot create data directory ${dataDir}: ${errorText(error)}; choose another with --data-dir`,
    );
  }
}

function newNetwork(
  { networkKind, portOffset = 0 }: DataDirClaim,
  kind: NetworkKind = "host",
): NetworkRecord {
  return (networkKind ?? kind) === "host" ? hostNetwork(portOffset) : podNetwork(portOffset);
}

/**
 * Lets non-root pods traverse the folder to reach their own volumes. The rest of the folder stays
 * closed to these pods.
 */
function makeTraversableByPods(dataDir: string): void {
  mkdirSync(`${dataDir}/log`, { recursive: true });
  chmodSync(`${dataDir}/log`, 0o700);
  chmodSync(dataDir, 0o711);
}
