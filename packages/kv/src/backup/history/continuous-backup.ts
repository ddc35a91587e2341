/**
 * A continuous backup of any etcd through its public API: a snapshot of the whole store at
 * intervals, and every change as it happens.
 *
 *     store ──watch of all keys──────▶ .changes
 *           ──Snapshot, once a day───▶ .db
 *
 * B1 the watch starts at a revision before the first snapshot, so that the changes cover every
 *    snapshot.
 * B2 if the store has compacted missing changes, the backup begins anew with an immediate snapshot.
 * B3 a watch does not report users and roles, so a change to either triggers a snapshot.
 * B4 changes from before the start of a watch have no time. So a restore to a point in time never
 *    returns the state of another one.
 */
import { type Clock, errorText, sleep } from "@sagong/base";
import { makeFolders, takeLockFile } from "@sagong/base/real";
import { RpcError, StatusCode } from "@sagong/rpc";
import { CompactedError, type EtcdClient, type WatchBatch } from "../../client/etcd-client.ts";
import type { Event } from "../../gen/kv.ts";
import type { ResponseHeader } from "../../gen/rpc.ts";
import { BackupRecord, LeaseRecord } from "../../gen/store.ts";
import { listBackup, pruneBackup } from "./backup-folder.ts";
import { ChangeWriter } from "./change-writer.ts";
import { SnapshotSeries } from "./snapshot-series.ts";

export interface BackupOptions {
  readonly dir: string;
  readonly client: EtcdClient;
  readonly clock: Clock;
  /** Interval between snapshots. A restore replays the changes made since a snapshot. */
  readonly snapshotMs: number;
  /**
   * Retention period. Any time within this period can be restored, and files needed only for older
   * times are removed. 0 keeps everything.
   */
  readonly keepMs: number;
  readonly signal: AbortSignal;
  /** Called with a progress message for the user. */
  readonly tell: (text: string) => void;
}

/** Interval for polling the store's revision, so that idle periods can be restored too. */
const ASK_MS = 10_000;
/** Delay before another attempt if the store does not answer. */
const RETRY_MS = 1_000;
const EVERYTHING = { key: new Uint8Array(1), rangeEnd: new Uint8Array(1) };

/** Runs until aborted. Rejects if the folder cannot be written to or belongs to another store. */
export async function continuousBackup(options: BackupOptions): Promise<void> {
  const { dir } = options;
  await makeFolders(dir);
  const unlock = takeLockFile(
    `${dir}/backup.lock`,
    ({ pid }) => new Error(`${dir} is in use: process ${pid} writes a backup to it`),
  );
  try {
    await new Backup(options).run();
  } finally {
    unlock();
  }
}

class Backup {
  readonly #options: BackupOptions;
  readonly #snapshots: SnapshotSeries;
  /** Leases whose TTL was recorded since the last snapshot. */
  readonly #leases = new Set<bigint>();
  /** The store's revision when the watch began. Changes up to this revision arrive late. */
  #revisionAtWatchStart = 0;

  constructor(options: BackupOptions) {
    this.#options = options;
    this.#snapshots = new SnapshotSeries(options);
  }

  async run(): Promise<void> {
    const { clock, dir, signal, tell } = this.#options;
    const header = await this.#fetchHeader();
    const changes = await ChangeWriter.open(dir, header.clusterId);
    try {
      const last = changes.lastRevision;
      if (last !== undefined && last > header.revision) {
        throw new Error(
          `${dir} goes up to revision ${last}, and the store is at ${header.revision}: it was restored from ` +
            `something older; give another folder`,
        );
      }
      if (last === undefined) await changes.begin(header.revision);
      else tell(`continuing after revision ${last}`);
      await this.#snapshots.resume(await listBackup(dir), changes.lastRevision ?? 0);
      while (!signal.aborted) {
        try {
          await this.#watchChanges(changes);
        } catch (error) {
          if (signal.aborted || !(error instanceof RpcError) || !isTransient(error.code))
            throw error;
          tell(`the store does not answer: ${errorText(error)}; retrying`);
          await sleep(clock, RETRY_MS, signal);
        }
      }
    } finally {
      await this.#snapshots.waitUntilIdle();
      await changes.close();
    }
  }

  /** Runs until aborted, or until the store has compacted the next changes. */
  async #watchChanges(changes: ChangeWriter): Promise<void> {
    const { client, clock, signal, tell } = this.#options;
    // Starts at the last known revision, not the next one. A watch that starts at a future revision
    // gets no answer to progress requests.
    const startRevision = changes.lastRevision ?? 1;
    this.#revisionAtWatchStart = (await this.#fetchHeader()).revision;
    await this.#snapshots.beginIfDue(changes.lastRevision ?? 0);
    const watch = client.watch({
      ...EVERYTHING,
      startRevision,
      fragment: true,
      repeatsLast: true,
      signal,
    });
    const ask = (): void => {
      watch.requestProgress();
      timer = clock.schedule(ASK_MS, ask);
    };
    let timer = clock.schedule(0, ask);
    try {
      for await (const batch of watch) {
        await this.#take(changes, batch);
        if (await this.#snapshots.beginIfDue(changes.lastRevision ?? 0)) {
          this.#leases.clear();
          await changes.endFile();
          await this.#prune();
        }
      }
    } catch (error) {
      if (!(error instanceof CompactedError)) throw error;
      const { revision } = await this.#fetchHeader();
      tell(
        `changes from revision ${(changes.lastRevision ?? startRevision) + 1} to ${revision} are missing, because the store has compacted them: continuing with a new snapshot`,
      );
      await changes.begin(revision);
      this.#snapshots.restartAfterGap(revision);
    } finally {
      timer.cancel();
    }
  }

  async #take(changes: ChangeWriter, batch: WatchBatch): Promise<void> {
    const timeMs = this.#options.clock.wallMs();
    const last = changes.lastRevision ?? 0;
    const { revision } = batch;
    if (changes.contradicts(batch.events)) {
      throw new Error(
        `${this.#options.dir} holds other changes up to revision ${last} than the store: it was restored from ` +
          `something older; give another folder`,
      );
    }
    const isNew = (event: Event): boolean => (event.kv?.modRevision ?? 0) > last;
    const events = revision > last ? batch.events.filter(isNew) : [];
    // Old etcd versions may send a progress response before its events. Such a response proves
    // nothing.
    if (events.length === 0 && revision !== last) return;
    const leases = await this.#fetchNewLeases(events);
    const isLate = last < this.#revisionAtWatchStart;
    await changes.append(
      BackupRecord.create({ timeMs: isLate ? 0 : timeMs, revision, events, leases }),
    );
    if (isLate && revision >= this.#revisionAtWatchStart) {
      await changes.append(BackupRecord.create({ timeMs, revision }));
    }
  }

  async #fetchHeader(): Promise<ResponseHeader> {
    const { client, signal } = this.#options;
    const { header } = await client.range({ key: EVERYTHING.key, countOnly: true }, { signal });
    if (!header) throw new Error("the store did not return its cluster ID");
    return header;
  }

  /** Fetches the TTL of new leases, because a watch event contains only the lease's id. */
  async #fetchNewLeases(events: WatchBatch["events"]): Promise<readonly LeaseRecord[]> {
    const { client, signal } = this.#options;
    const found: LeaseRecord[] = [];
    for (const { kv } of events) {
      const id = kv?.lease ?? 0n;
      if (id === 0n || this.#leases.has(id)) continue;
      const { grantedTtl } = await client.leaseTimeToLive({ id }, { signal });
      this.#leases.add(id);
      if (grantedTtl > 0) found.push(LeaseRecord.create({ id, ttl: grantedTtl }));
    }
    return found;
  }

  async #prune(): Promise<void> {
    const { clock, dir, keepMs, tell } = this.#options;
    if (keepMs === 0) return;
    try {
      const count = await pruneBackup(dir, clock.wallMs() - keepMs);
      if (count > 0) tell(`removed ${count} files that are no longer needed`);
    } catch (error) {
      tell(`cannot remove old files: ${errorText(error)}`); // The next snapshot tries again.
    }
  }
}

/** Whether the error is transient, so that a retry may succeed. */
function isTransient(code: number): boolean {
  return code === StatusCode.unavailable || code === StatusCode.deadlineExceeded;
}
