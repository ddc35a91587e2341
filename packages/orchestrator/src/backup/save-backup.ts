/** Saves a backup of the cluster in a data folder. */
import { rm } from "node:fs/promises";
import { RpcError } from "@sagong/rpc";
import { readRecord } from "../layout/cluster-record.ts";
import { isInUse } from "../layout/data-dir-lock.ts";
import { lastPortOffset } from "../layout/environment-file.ts";
import { type ClusterLayout, clusterLayout } from "../layout/layout.ts";
import { machineLayout } from "../layout/machine-layout.ts";
import { ClusterError } from "../layout/options.ts";
import { withStoreAdmin } from "../layout/store-administrator.ts";
import type { WaitDependencies } from "../step-dependencies.ts";
import { writeArchive } from "./backup-archive.ts";
import { readMachineContents } from "./machine-backup.ts";

/** Timeouts for the store members on this machine. A busy member answers late. */
const PATIENCE = { connectMs: 30_000, silenceMs: 30_000, answerMs: 30_000 };

/**
 * Resolves with the size in bytes when the backup is on disk. Needs only one store member, so it
 * also works while the store has no majority. Rejects with `ClusterError`.
 *
 * A machine's backup is an archive that includes the cluster's keys. For a cluster created by
 * `sagong start`, the backup is only the store's snapshot, because a restored cluster gets new
 * keys.
 */
export async function saveBackup(
  { dataDir, path }: { readonly dataDir: string; readonly path: string },
  dependencies: WaitDependencies,
): Promise<number> {
  const record = readRecord(dataDir);
  if (!record) {
    throw new ClusterError(
      `Cannot back up ${dataDir}: it contains no cluster, expected --data-dir of \`sagong start\`, \`sagong init\` or \`sagong join --control-plane\``,
    );
  }
  const { machine, network, members } = record;
  const contents = readMachineContents(dataDir);
  if (!machine || !network || !contents) {
    const portOffset = lastPortOffset(dataDir);
    const layout = clusterLayout({ dataDir, members, nodes: 0, portOffset });
    return await saveStore(layout, path, dependencies);
  }
  const layout = machineLayout(dataDir, { machine, network });
  const snapshotPath = `${path}.part.db`;
  try {
    await saveStore(layout, snapshotPath, dependencies);
    return await writeArchive(path, contents, snapshotPath);
  } finally {
    await rm(snapshotPath, { force: true });
  }
}

async function saveStore(
  { dataDir, members, storePkiDir }: ClusterLayout,
  path: string,
  { clock, signal }: WaitDependencies,
): Promise<number> {
  const { saveSnapshot } = await import("@sagong/kv/backup"); // Only needed for backups.
  const endpoints = members.map(({ secureClientUrl }) => secureClientUrl);
  return await withStoreAdmin(
    endpoints,
    { storePkiDir, clock, patience: PATIENCE },
    async (store) => {
      // With several endpoints, the client stays with the first one that answers this request.
      if (endpoints.length > 1) await store.status({ signal });
      return await saveSnapshot(store.snapshot({ signal }), path);
    },
  ).catch((error: unknown) => {
    if (!(error instanceof RpcError) || isInUse(dataDir)) throw error;
    throw new ClusterError(`Cannot back up ${dataDir}: the cluster is not running; start it first`);
  });
}
