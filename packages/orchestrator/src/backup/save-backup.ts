/** Saves a backup of the control plane to which the machine in a data folder belongs. */
import { rm } from "node:fs/promises";
import { readSharedKeys } from "@sagong/client/pki";
import { readRecord } from "../layout/cluster-record.js";
import { machineLayout } from "../layout/machine-layout.js";
import { ClusterError } from "../layout/options.js";
import { connectStoreAdmin } from "../layout/store-administrator.js";
import type { WaitDependencies } from "../step-dependencies.js";
import { writeArchive } from "./backup-archive.js";

/**
 * Timeouts for this machine's store member. There is no other member to fail over to, and a busy
 * member answers late.
 */
const PATIENCE = { connectMs: 30_000, silenceMs: 30_000, answerMs: 30_000 };

/**
 * Resolves with the size in bytes when the backup is on disk. Needs only this machine's store
 * member, so it also works while the store has no majority. Rejects with `ClusterError`.
 */
export async function saveBackup(
  { dataDir, path }: { readonly dataDir: string; readonly path: string },
  { clock, signal }: WaitDependencies,
): Promise<number> {
  const record = readRecord(dataDir);
  const { machine, network } = record ?? {};
  if (!record || !machine || !network) {
    const found = record ? "a cluster of `sagong start`" : "no cluster";
    throw new ClusterError(
      `Cannot back up ${dataDir}: it contains ${found}, expected --data-dir of \`sagong init\` or \`sagong join --control-plane\`; to back up a cluster of \`sagong start\`: sagong kv snapshot save FILE`,
    );
  }
  const { members, pkiDir, storePkiDir } = machineLayout(dataDir, { machine, network });
  const endpoints = members.map(({ secureClientUrl }) => secureClientUrl);
  const store = connectStoreAdmin(endpoints, { storePkiDir, clock, patience: PATIENCE });
  const snapshotPath = `${path}.part.db`;
  try {
    const { saveSnapshot } = await import("@sagong/kv/backup"); // Only needed for backups.
    await saveSnapshot(store.snapshot({ signal }), snapshotPath);
    return await writeArchive(path, { record, keys: readSharedKeys(pkiDir) }, snapshotPath);
  } finally {
    await store.close();
    await rm(snapshotPath, { force: true });
  }
}
