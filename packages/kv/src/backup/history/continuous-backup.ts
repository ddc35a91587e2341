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
 * B5 a run writes nothing until the store has repeated the last changes that the backup has. In an
 *    empty place, it takes no snapshot until it has seen that it is alone.
 */
import { randomBytes } from "node:crypto";
import { rm } from "node:fs/promises";
import { type Clock, errorText, sleep } from "@sagong/base";
import { makeFolders, takeLockFile } from "@sagong/base/real";
import { RpcError, StatusCode } from "@sagong/rpc";
import { CompactedError, type EtcdClient, type WatchBatch } from "../../client/etcd-client.ts";
import type { Event } from "../../gen/kv.ts";
import { MonitorService } from "../../gen/monitor.ts";
import type { ResponseHeader } from "../../gen/rpc.ts";
import { BackupRecord, LeaseRecord } from "../../gen/store.ts";
import { encryptedFor } from "./age-encryption.ts";
import { type BackupFile, digest, NONE, OLD_RUN, parseFileName, type Run } from "./backup-files.ts";
import { historyOf } from "./backup-history.ts";
import { listBackup } from "./backup-reader.ts";
import type { BackupStorage } from "./backup-storage.ts";
import { ChangeWriter, type Position, withRetries, type WriterOptions } from "./change-writer.ts";
import { reportProgress } from "./report-progress.ts";
import { SnapshotSeries } from "./snapshot-series.ts";

export interface BackupOptions {
  readonly storage: BackupStorage;
  /** Public keys of age. Only a folder may have none. */
  readonly recipients: readonly string[];
  readonly client: EtcdClient;
  readonly clock: Clock;
  /** Interval between snapshots. A restore replays the changes made since a snapshot. */
  readonly snapshotMs: number;
  /**
   * Retention period. Any time within this period can be restored, and files needed only for older
   * times are removed. 0 keeps everything.
   */
  readonly keepMs: number;
  /** Returns what a restore needs beside the store. A change of the text causes a snapshot. */
  readonly attachment?: (() => string) | undefined;
  readonly signal: AbortSignal;
  /** Called with a progress message for the user. */
  readonly tell: (text: string) => void;
}

/** Interval for polling the store's revision, so that idle periods can be restored too. */
const ASK_MS = 10_000;
/** A watch that is still catching up ignores the question, and the first snapshot waits for an answer. */
const FIRST_ASK_MS = 250;
/** Delay before another attempt if the store does not answer. */
const RETRY_MS = 1_000;
/** After a stop, the last changes may take this long to be stored. */
const STOP_MS = 10_000;
const EVERYTHING = { key: new Uint8Array(1), rangeEnd: new Uint8Array(1) };

/** Runs until aborted. Rejects if the place cannot be read or belongs to another store. */
export async function continuousBackup(options: BackupOptions): Promise<void> {
  const storage = await encryptedFor(options.recipients, options.storage);
  using _ = storage.folder === undefined ? undefined : await lockFolder(storage, storage.folder);
  while (await backUp({ ...options, storage })) {
    await sleep(options.clock, RETRY_MS + 10 * randomBytes(1).readUint8(), options.signal);
  }
}

/** Also removes the incomplete files that a crash has left. */
async function lockFolder(storage: BackupStorage, folder: string): Promise<Disposable> {
  await makeFolders(folder);
  const unlock = takeLockFile(
    `${folder}/backup.lock`,
    ({ pid }) => new Error(`${folder} is in use: process ${pid} writes a backup to it`),
  );
  for (const name of await storage.list(new AbortController().signal)) {
    if (name.endsWith(".part") && parseFileName(name.slice(0, -5))) await rm(`${folder}/${name}`);
  }
  return { [Symbol.dispose]: unlock };
}

/** Resolves with true if it must start again, because another backup has begun at the same time. */
async function backUp(options: BackupOptions): Promise<boolean> {
  const { clock, recipients, storage, tell } = options;
  const files = await listBackup(options);
  const { clusterId, revision } = await fetchHeader(options);
  const start = startOf(files, storage, { owner: digest(recipients, [`${clusterId}`]), revision });
  if (start.run.parent !== NONE) tell(`continuing after revision ${start.revision}`);
  const writing = new AbortController();
  const writerOptions = { ...options, clusterId, signal: writing.signal };
  const changes = new ChangeWriter(writerOptions, start);
  const backup = new Backup({ ...options, clusterId }, changes, files);
  try {
    await backup.run();
  } finally {
    const timer = clock.schedule(STOP_MS, () => writing.abort());
    await changes.close().finally(() => timer.cancel());
    const stored = changes.stored?.revision ?? start.revision;
    if (stored < changes.last.revision)
      tell(`stopped without the changes after revision ${stored}`);
  }
  if (!backup.hasRival) return false;
  tell(`another backup to ${storage.location} has begun at the same time: starting again`);
  const own = (await listBackup(options)).filter(({ run }) => run.id === start.run.id);
  await storage.remove(
    own.map(({ name }) => name),
    options.signal,
  );
  return true;
}

/** Returns the start of a new run. Throws if the files are not of this store. */
function startOf(
  files: readonly BackupFile[],
  { location }: BackupStorage,
  { owner, revision }: { readonly owner: string; readonly revision: number },
): Position {
  const snapshots = files.filter(({ kind }) => kind === "db");
  const owners = (snapshots.length > 0 ? snapshots : files).map(({ run }) => run.owner);
  if (owners.some((other) => other !== owner && other !== NONE)) {
    throw new Error(
      `${location} holds the backup of another cluster, or one with other --recipient keys: give another folder`,
    );
  }
  const last = historyOf(files.filter(({ run }) => run.owner === owner)).changes.at(-1);
  if (!last) return { run: newRun(owner, NONE), revision, mark: NONE };
  return { run: newRun(owner, last.run.id), revision: last.revision, mark: last.mark };
}

function newRun(owner: string, parent: string): Run {
  return { owner, parent, id: randomBytes(NONE.length / 2).toHex() };
}

async function fetchHeader({ client, signal }: BackupOptions): Promise<ResponseHeader> {
  const { header } = await client.range({ key: EVERYTHING.key, countOnly: true }, { signal });
  if (!header) throw new Error("the store did not return its cluster ID");
  return header;
}

class Backup {
  hasRival = false;
  readonly #options: BackupOptions & WriterOptions;
  readonly #stopping = new AbortController();
  readonly #changes: ChangeWriter;
  readonly #snapshots: SnapshotSeries;
  readonly #isFirst: boolean;
  /** Whether the place has a backup, and the store has not yet shown that it is its own. */
  #needsProof: boolean;
  #failure: unknown;
  #takingSnapshots: Promise<void> | undefined;
  /** Leases whose TTL was recorded since the snapshot `#leasesSince`. */
  readonly #leases = new Set<bigint>();
  #leasesSince = "";
  /** The store's revision when the watch began. Changes up to this revision arrive late. */
  #revisionAtWatchStart = 0;

  constructor(
    options: BackupOptions & WriterOptions,
    changes: ChangeWriter,
    files: readonly BackupFile[],
  ) {
    const signal = AbortSignal.any([options.signal, this.#stopping.signal]);
    this.#options = { ...options, signal };
    this.#changes = changes;
    this.#snapshots = new SnapshotSeries(this.#options, changes);
    this.#isFirst = files.length === 0;
    this.#needsProof = files.some(({ kind, run }) => kind === "db" && run.id !== OLD_RUN);
  }

  async run(): Promise<void> {
    const { clock, signal, tell } = this.#options;
    const reported = reportProgress(this.#options, () => this.#snapshots.restorableRevision);
    const checked = this.#checkStore();
    try {
      while (!signal.aborted) {
        try {
          await this.#watchChanges();
        } catch (error) {
          if (signal.aborted) break;
          if (!(error instanceof RpcError) || !isTransient(error.code)) throw error;
          tell(`the store does not answer: ${errorText(error)}; retrying`);
          await sleep(clock, RETRY_MS, signal);
        }
      }
    } finally {
      this.#stopping.abort();
      await Promise.all([this.#takingSnapshots, reported, checked]);
    }
    if (this.#failure !== undefined) throw this.#failure;
  }

  /** Runs until aborted, or until the store has compacted the next changes. */
  async #watchChanges(): Promise<void> {
    const { client, clock, signal, tell } = this.#options;
    const changes = this.#changes;
    this.#revisionAtWatchStart = (await this.#fetchOwnHeader()).revision;
    // Starts at the last known revision, not the next one. A watch that starts at a future revision
    // gets no answer to progress requests.
    const watch = client.watch({
      ...EVERYTHING,
      startRevision: changes.last.revision,
      fragment: true,
      repeatsLast: true,
      signal,
    });
    let hasAnswer = false;
    const ask = (): void => {
      watch.requestProgress();
      timer = clock.schedule(hasAnswer ? ASK_MS : FIRST_ASK_MS, ask);
    };
    let timer = clock.schedule(0, ask);
    try {
      for await (const batch of watch) {
        if (!(await this.#take(batch))) continue;
        hasAnswer = true;
        this.#needsProof = false;
        this.#takingSnapshots ??= this.#takeSnapshots();
      }
    } catch (error) {
      if (!(error instanceof CompactedError)) throw error;
      if (this.#needsProof) await this.#checkHadBackup();
      const { revision } = await this.#fetchOwnHeader();
      tell(
        `changes from revision ${changes.last.revision + 1} to ${revision} are missing, because the store has compacted them: continuing with a new snapshot`,
      );
      await changes.restart({ run: newRun(changes.last.run.owner, NONE), revision, mark: NONE });
    } finally {
      timer.cancel();
    }
  }

  /** Returns false if the batch tells nothing about the store. */
  async #take(batch: WatchBatch): Promise<boolean> {
    const changes = this.#changes;
    const { clock, signal } = this.#options;
    const timeMs = clock.wallMs();
    const last = changes.last.revision;
    const { revision } = batch;
    if (changes.contradicts(batch.events)) {
      throw new Error(
        `${this.#options.storage.location} holds other changes up to revision ${last} than the store: it is another ` +
          `store, or was restored from something older; give another folder`,
      );
    }
    const isNew = (event: Event): boolean => (event.kv?.modRevision ?? 0) > last;
    const events = revision > last ? batch.events.filter(isNew) : [];
    // Old etcd versions may send a progress response before its events. Such a response proves
    // nothing.
    if (events.length === 0 && revision !== last) return false;
    const leases = await this.#fetchNewLeases(events);
    const isLate = last < this.#revisionAtWatchStart;
    await changes.append(
      BackupRecord.create({ timeMs: isLate ? 0 : timeMs, revision, events, leases }),
      signal,
    );
    if (isLate && revision >= this.#revisionAtWatchStart) {
      await changes.append(BackupRecord.create({ timeMs, revision }), signal);
    }
    return true;
  }

  /** B5: of two backups that begin in an empty place, at least one sees the other's first file. */
  async #takeSnapshots(): Promise<void> {
    const { id } = this.#changes.last.run;
    const lookForRival = async (): Promise<void> => {
      await this.#changes.flush(this.#options.signal);
      const files = await listBackup(this.#options);
      this.hasRival = files.some(
        ({ run }) => run.parent === NONE && run.id !== id && run.id !== this.#changes.last.run.id,
      );
    };
    if (this.#isFirst) await withRetries(this.#options, lookForRival);
    if (this.hasRival) this.#stopping.abort();
    await this.#snapshots.run();
  }

  /** A watch waits silently on a store that has begun again with empty disks. */
  async #checkStore(): Promise<void> {
    const { clock, signal } = this.#options;
    for (; !signal.aborted; await sleep(clock, ASK_MS, signal)) {
      try {
        await this.#fetchOwnHeader();
      } catch (error) {
        if (error instanceof RpcError || signal.aborted) continue; // The watch handles these.
        this.#failure = error;
        this.#stopping.abort();
      }
    }
  }

  async #fetchOwnHeader(): Promise<ResponseHeader> {
    const { clusterId, storage } = this.#options;
    const { revision } = this.#changes.last;
    const header = await fetchHeader(this.#options);
    if (header.clusterId !== clusterId) {
      throw new Error(
        `${storage.location} holds the backup of another cluster: give another folder`,
      );
    }
    if (header.revision >= revision) return header;
    throw new Error(
      `${storage.location} goes up to revision ${revision}, and the store is at ${header.revision}. If the store has lost ` +
        `its data, restore this backup. If it was restored from something older, give another folder`,
    );
  }

  /**
   * Stores with the same peer URLs have the same cluster id, and compacted changes cannot be
   * compared. But the store of this backup remembers that it has one, unless it is an etcd.
   */
  async #checkHadBackup(): Promise<void> {
    const { client, signal, storage } = this.#options;
    try {
      if ((await client.call(MonitorService.methods.inspect, {}, { signal })).backup) return;
    } catch (error) {
      if (error instanceof RpcError && error.code === StatusCode.unimplemented) return;
      throw error;
    }
    throw new Error(
      `${storage.location} holds a backup, and the store has never had one: it is another store, or was restored; give another folder`,
    );
  }

  /** Fetches the TTL of new leases, because a watch event contains only the lease's id. */
  async #fetchNewLeases(events: WatchBatch["events"]): Promise<readonly LeaseRecord[]> {
    const { client, signal } = this.#options;
    if (this.#leasesSince !== this.#changes.snapshot) this.#leases.clear();
    this.#leasesSince = this.#changes.snapshot;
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
}

/** Whether the error is transient, so that a retry may succeed. */
function isTransient(code: number): boolean {
  return code === StatusCode.unavailable || code === StatusCode.deadlineExceeded;
}
