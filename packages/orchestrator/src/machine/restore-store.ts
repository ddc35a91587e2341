/**
 * Restores a backup's snapshot into this machine's store member, which becomes the only member of a
 * new store.
 */
import { randomUUID } from "node:crypto";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { removeTree } from "@sagong/base/real";
import {
  DamagedFileError,
  type FoundVersion,
  loadStoreConfig,
  restoreMember,
  SnapshotContents,
  SnapshotFile,
} from "@sagong/kv/backup";
import { readArchive } from "../backup/backup-archive.ts";
import { LocalVolumes } from "../backup/own-volumes.ts";
import type { ClusterLayout } from "../layout/layout.ts";
import { ClusterError } from "../layout/options.ts";
import { storeArgs } from "../layout/component-commands.ts";
import type { StepDependencies } from "../step-dependencies.ts";

/** Data of an earlier attempt is replaced. */
export async function restoreStore(
  path: string,
  layout: ClusterLayout,
  { clock, say }: StepDependencies,
): Promise<void> {
  const [member] = layout.members;
  const loaded = loadStoreConfig(member ? storeArgs(layout, member) : [], {});
  if (loaded.kind !== "config") throw new Error("the flags of a machine's member are valid");
  // A new cluster token gives the store a different identity from the old store, even at the same
  // address.
  const config = { ...loaded.config, initialClusterToken: randomUUID() };
  const snapshotPath = join(layout.dataDir, "snapshot.db");
  await readArchive(path, snapshotPath);
  let file: SnapshotFile | undefined;
  try {
    file = await SnapshotFile.open(snapshotPath);
    await file.checkHash();
    await removeTree(config.dataDir);
    const volumes = new LocalVolumes(
      (nodeName) => layout.nodes.find(({ name }) => name === nodeName)?.dataDir,
    );
    const { revision } = await restoreMember(
      volumes.of(new FilteredSnapshotContents(file.database)),
      {
        config,
        clock,
        // Higher than any revision that clients have seen, even if the same backup was restored before.
        bumpRevision: clock.wallMs(),
        keepsIdentity: true,
      },
    );
    say(`Restored ${path}: the store continues at revision ${revision}`);
    for (const sentence of volumes.describeMissingFiles()) say(sentence);
  } catch (error) {
    if (!(error instanceof DamagedFileError)) throw error;
    throw new ClusterError(
      `Cannot restore ${path}: the store in it is damaged (${error.message}); use another backup`,
      { cause: error },
    );
  } finally {
    await file?.close();
    await rm(snapshotPath);
  }
}

/** Keys with which running API servers announce themselves. */
const SERVERS = "/registry/masterleases/";

/**
 * Snapshot contents without the old API servers' keys. Those keys would send the new cluster's
 * clients to the old servers.
 */
class FilteredSnapshotContents extends SnapshotContents {
  override *versions(): Generator<FoundVersion, number> {
    const versions = super.versions();
    let next = versions.next();
    for (; !next.done; next = versions.next()) {
      if (!next.value.version.key.startsWith(SERVERS)) yield next.value;
    }
    return next.value;
  }
}
