/**
 * Restores a backup's snapshot into this machine's store member, which becomes the only member of a
 * new store.
 */
import { randomUUID } from "node:crypto";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { errorText } from "@sagong/base";
import { removeTree } from "@sagong/base/real";
import {
  DamagedFileError,
  type FoundVersion,
  loadStoreConfig,
  restoreMember,
  SnapshotContents,
  SnapshotFile,
  type StoreContents,
  withBackup,
} from "@sagong/kv/backup";
import { readArchive } from "../backup/backup-archive.ts";
import { type MachineBackup, placeOf } from "../backup/machine-backup.ts";
import { LocalVolumes } from "../backup/own-volumes.ts";
import type { ClusterLayout } from "../layout/layout.ts";
import { ClusterError } from "../layout/options.ts";
import { storeArgs } from "../layout/component-commands.ts";
import type { StepDependencies } from "../step-dependencies.ts";

/** Data of an earlier attempt is replaced. */
export async function restoreStore(
  backup: MachineBackup,
  layout: ClusterLayout,
  { clock, say }: StepDependencies,
): Promise<void> {
  const [member] = layout.members;
  const loaded = loadStoreConfig(member ? storeArgs(layout, member) : [], {});
  if (loaded.kind !== "config") throw new Error("the flags of a machine's member are valid");
  // A new cluster token gives the store a different identity from the old store, even at the same
  // address.
  const config = { ...loaded.config, initialClusterToken: randomUUID() };
  const restore = async (contents: StoreContents): Promise<void> => {
    await removeTree(config.dataDir);
    const volumes = new LocalVolumes(
      (nodeName) => layout.nodes.find(({ name }) => name === nodeName)?.dataDir,
    );
    const own = volumes.of(contents);
    const { revision } = await restoreMember(
      { ...own, versions: () => withoutServers(own.versions()) },
      // The revision is higher than any that clients have seen, even after an earlier restore.
      { config, clock, bumpRevision: clock.wallMs(), keepsIdentity: true },
    );
    say(`Restored ${placeOf(backup)}: the store continues at revision ${revision}`);
    for (const sentence of volumes.describeMissingFiles()) say(sentence);
  };
  if (typeof backup === "string") return await withArchivedStore(backup, layout.dataDir, restore);
  await withBackup(backup.source, backup.wanted, (contents, { warnings }) => {
    for (const warning of warnings) say(warning);
    return restore(contents);
  }).catch((error: unknown) => {
    const message = `Cannot restore ${placeOf(backup)}: ${errorText(error)}`;
    throw new ClusterError(message, { cause: error });
  });
}

async function withArchivedStore(
  path: string,
  dataDir: string,
  use: (contents: StoreContents) => Promise<void>,
): Promise<void> {
  const snapshotPath = join(dataDir, "snapshot.db");
  await readArchive(path, snapshotPath);
  try {
    await using file = await SnapshotFile.open(snapshotPath);
    await file.checkHash();
    await use(new SnapshotContents(file.database));
  } catch (error) {
    if (!(error instanceof DamagedFileError)) throw error;
    throw new ClusterError(
      `Cannot restore ${path}: the store in it is damaged (${error.message}); use another backup`,
      { cause: error },
    );
  } finally {
    await rm(snapshotPath);
  }
}

/** Keys with which running API servers announce themselves. */
const SERVERS = "/registry/masterleases/";

/** The old API servers' keys would send the new cluster's clients to the old servers. */
function* withoutServers(
  versions: Generator<FoundVersion, number>,
): Generator<FoundVersion, number> {
  let next = versions.next();
  for (; !next.done; next = versions.next()) {
    if (!next.value.version.key.startsWith(SERVERS)) yield next.value;
  }
  return next.value;
}
