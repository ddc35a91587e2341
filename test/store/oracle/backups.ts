/** Backups in a comparison: a snapshot file of either server, and a continuous backup of ours. */
import { errorText } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import {
  continuousBackup,
  type BackupSource,
  folderStorage,
  readBackup,
  saveSnapshot,
  SnapshotContents,
  SnapshotFile,
  withBackup,
} from "@sagong/kv/backup";
import { createEtcdClient } from "@sagong/kv/client";
import { KvService, MaintenanceService, SnapshotRequest } from "@sagong/kv/testing";
import { rm } from "node:fs/promises";
import { join } from "node:path";
import { retryUntil } from "../../support/until.ts";
import type { ServerPair } from "./pair.ts";
import { EVERYTHING, type OracleServer, ROOT } from "./server.ts";
import { PASSWORD } from "./step.ts";

const LIMIT_MS = 60_000;
/** Longer than any program, so that a restore needs the recorded changes. */
const SNAPSHOT_MS = 3_600_000;

/** Replaces our store by one that is restored from a snapshot of `source`. */
export async function restoreSnapshot(
  { store, dir }: ServerPair,
  source: OracleServer,
): Promise<void> {
  const path = join(dir, "snapshot.db");
  const { snapshot } = MaintenanceService.methods;
  await saveSnapshot(
    source.channel.serverStream(snapshot, SnapshotRequest.create(), await source.rootOptions()),
    path,
  );
  const file = await SnapshotFile.open(path);
  try {
    await file.checkHash();
    await store.restore(new SnapshotContents(file.database));
  } finally {
    await file.close();
  }
}

export class RunningBackup {
  readonly #pair: ServerPair;
  readonly #source: BackupSource;
  readonly #stopping = new AbortController();

  readonly #ended: Promise<void>;
  readonly #told: string[] = [];

  /** Resolves when the backup has its first snapshot. */
  static async start(pair: ServerPair): Promise<RunningBackup> {
    await rm(join(pair.dir, "backup"), { recursive: true, force: true });
    const backup = new RunningBackup(pair);
    await backup.#waitUntilCaughtUp();
    return backup;
  }

  private constructor(pair: ServerPair) {
    this.#pair = pair;
    const storage = folderStorage(join(pair.dir, "backup"));
    this.#source = { storage, signal: new AbortController().signal };
    const user = { name: ROOT, password: PASSWORD };
    const client = createEtcdClient(
      { endpoints: [pair.store.endpoint], user },
      { clock: realClock() },
    );
    const { signal } = this.#stopping;
    const tell = (text: string): void => void this.#told.push(text);
    const options = {
      storage,
      recipients: [],
      client,
      clock: realClock(),
      snapshotMs: SNAPSHOT_MS,
      keepMs: 0,
      signal,
      tell,
    };
    this.#ended = continuousBackup(options)
      .catch((error: unknown) => tell(`ended with ${errorText(error)}`))
      .finally(() => client.close());
  }

  /** Replaces our store by one that is restored from the backup's latest revision. */
  async restore(): Promise<void> {
    await this.#waitUntilCaughtUp();
    await this.stop();
    await withBackup(this.#source, {}, (contents) => this.#pair.store.restore(contents));
  }

  async stop(): Promise<void> {
    this.#stopping.abort();
    await this.#ended;
  }

  async #waitUntilCaughtUp(): Promise<void> {
    const { header } = await this.#pair.ours.callAsRoot(KvService.methods.range, {
      ...EVERYTHING,
      countOnly: true,
    });
    await retryUntil(`the backup reaches revision ${header?.revision}`, LIMIT_MS, async () => {
      const { revisions } = await readBackup(this.#source);
      const last = revisions.at(-1)?.to;
      if (last !== header?.revision)
        throw new Error(`it is at ${last}, and has said:\n${this.#told.join("\n")}`);
    });
  }
}
