/**
 * Replaces the data of all store members of a stopped cluster, for example with a backup. Old and
 * new data must never run together: they would be one cluster with two histories.
 *
 *     write all store-N.restored ──▶ move every store-N aside ──▶ rename every store-N.restored to store-N
 *
 * If this is interrupted after the first step, members are missing, and the next start reports that.
 */
import { existsSync } from "node:fs";
import { resolve } from "node:path";
import { removeTree, renamePath, syncFolder } from "@sagong/base/real";
import { lockDataDir } from "../layout/data-dir-lock.ts";
import { lastPortOffset } from "../layout/environment-file.ts";
import type { LocalVolumes } from "./own-volumes.ts";
import { clusterLayout, nodeFolder } from "../layout/layout.ts";
import { isNetworkChosen, readRecord, writeRecord } from "../layout/cluster-record.ts";
import type { NetworkRecord } from "../layout/network.ts";
import { restoredNetwork } from "../layout/network-of-store.ts";
import { ClusterError } from "../layout/options.ts";
import { storeArgs } from "../layout/component-commands.ts";

export interface MovedFolder {
  readonly from: string;
  readonly to: string;
}

/**
 * Writes the new data for all members, with volume paths that point into this cluster's folder.
 * Each member is described by its `sagong store` flags. Resolves with the source cluster's network,
 * if known.
 */
type WriteMemberData = (
  members: readonly (readonly string[])[],
  volumes: LocalVolumes,
) => Promise<NetworkRecord | undefined>;

export interface ReplacedData {
  /** The locations to which the old data was moved. */
  readonly moved: readonly MovedFolder[];
  /** Messages for the user about volumes without files, and files without a volume. */
  readonly volumes: readonly string[];
}

/** If the cluster is running, changes nothing and rejects with `ClusterError`. */
export async function replaceMemberData(
  folder: string,
  nowMs: number,
  fill: WriteMemberData,
): Promise<ReplacedData> {
  const dataDir = resolve(folder);
  const release = lockDataDir(dataDir);
  try {
    const record = readRecord(dataDir);
    if (!record) throw new ClusterError(`Cannot restore ${dataDir}: it contains no cluster`);
    if (record.machine) {
      throw new ClusterError(
        `Cannot restore ${dataDir}: it contains machine ${record.machine.name} of a control plane on several machines, ` +
          "expected the folder of `sagong start`; to restore such a control plane: sagong init --restore-from FILE",
      );
    }
    const layout = clusterLayout({
      dataDir,
      members: record.members,
      isStoreOnly: record.isStoreOnly,
      nodes: 0,
      portOffset: lastPortOffset(dataDir),
      network: record.network,
    });
    const folders = layout.members.map((member) => member.dataDir);
    const clear = async (): Promise<void> => {
      for (const folder of folders) await removeTree(restoredFolder(folder));
    };
    await clear();
    const { LocalVolumes } = await import("./own-volumes.ts"); // Only needed here.
    const ownVolumes = new LocalVolumes((nodeName) => nodeFolder(dataDir, nodeName));
    let network: NetworkRecord | undefined;
    let volumes: readonly string[];
    try {
      network = await fill(
        layout.members.map((member) =>
          storeArgs(layout, { ...member, dataDir: restoredFolder(member.dataDir) }),
        ),
        ownVolumes,
      );
      volumes = [...ownVolumes.describeMissingFiles(), ...ownVolumes.describeLeftFolders(dataDir)];
    } catch (error) {
      await clear();
      throw error;
    }
    const moved = planMoves(folders);
    for (const { from, to } of moved) await renamePath(from, to);
    await syncFolder(dataDir);
    for (const folder of folders) await renamePath(restoredFolder(folder), folder);
    await syncFolder(dataDir);
    const restored = restoredNetwork(record.network, network);
    writeRecord(dataDir, {
      ...record,
      network: restored,
      isNetworkChosen: restored?.kind === record.network?.kind && isNetworkChosen(record),
      hasRun: true,
      restoredAtMs: nowMs,
    });
    return { moved, volumes };
  } finally {
    release();
  }
}

function restoredFolder(folder: string): string {
  return `${folder}.restored`;
}

/**
 * Chooses backup names for the old folders. All names get the same suffix, which is not in use yet.
 */
function planMoves(folders: readonly string[]): readonly MovedFolder[] {
  for (let count = 1; ; count++) {
    const ending = count === 1 ? ".before-restore" : `.before-restore-${count}`;
    if (folders.some((folder) => existsSync(`${folder}${ending}`))) continue;
    return folders.filter(existsSync).map((from) => ({ from, to: `${from}${ending}` }));
  }
}
