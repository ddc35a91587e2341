/**
 * The backend on LevelDB, with large blocks of versions in files beside it. Writes are collected in
 * memory and written in the background, in order and only as whole batches. Reads look in memory
 * first. So applying entries never waits for the disk. A crash loses only whole batches at the end.
 * The lost entries are replayed from the raft log, starting at the applied mark that each batch
 * carries.
 *
 *     put, delete ─▶ open ──commit──▶ waiting ──▶ writing ──▶ staged ──▶ LevelDB
 *                                                    └─ large blocks ─▶ block file
 *
 * Commits of a few milliseconds share one write. Each write is a task for another thread, which
 * costs more than writing the data.
 *
 * L1 a batch reaches LevelDB in one atomic write together with its applied mark.
 * L2 batches are written in the order of their commits, one write at a time. If a batch refers to a
 *    block that is not on disk yet (D1 in database-folder.ts), it and all later batches wait for a
 *    sync and are written as one.
 * L3 after a failed write, nothing more is written. `onError` is called once, and the member stops.
 * L4 LevelDB may begin a new log only after the whole current log has been synced, because LevelDB
 *    never syncs an earlier log. Otherwise, a power loss could remove batches from the middle, and
 *    `flush` would promise too much.
 */
import { type Clock, errorText, type Timer } from "@sagong/base";
import { SnapshotRefusedError } from "@sagong/raft";
import {
  APPLIED_MARK_KEY,
  GROUP_KEY,
  type DeferredWriter,
  type FileSpan,
  type IndexFiles,
  partOf,
} from "../mvcc/backend.ts";
import { BackendError } from "./backend-error.ts";
import { nameOf } from "./block-reference.ts";
import { type BlockMove, type DatabaseFolder, LAST_KEY } from "./database-folder.ts";
import type { DiskBudget } from "./disk-budget.ts";
import { ReferenceCount } from "./reference-count.ts";
import { encodeSnapshot } from "./snapshot-format.ts";
import {
  bufferedBytesMax,
  finishSwap,
  type OpenFolderOptions,
  isCorruptionError,
  makeRoomToOpen,
  openFolder,
  quarantine,
  readyPath,
  removeQuarantined,
  writeSnapshot,
} from "./open-folder.ts";
import { PendingBatch, type Write } from "./pending-batch.ts";
import type { KeyBounds, Pair, SnapshotInstallHooks, StateMedium } from "./state-medium.ts";
import { SpaceReclaimer } from "./space-reclaimer.ts";

export interface LevelBackendOptions extends OpenFolderOptions {
  readonly clock: Clock;
  readonly onError: (error: unknown) => void;
  /** Called with the duration of each write in seconds. */
  readonly onWritten?: ((seconds: number) => void) | undefined;
  /**
   * Set if the stored database is damaged. Starts with an empty database, and keeps the damaged one
   * until a snapshot has been installed.
   */
  readonly startsAnew?: boolean | undefined;
}

/**
 * Maximum delay before a commit is written, so that several commits share one write. There is no
 * delay once GATHER_BYTES are waiting. Nobody waits for this write, because the raft log has the
 * data. The only cost is that a restart replays more of the log. Each write wakes up two threads.
 */
const GATHER_MS = 50;
const GATHER_BYTES = 512 * 1024;
/**
 * Batches that wait for a sync (L2) get it with the first write after this time. A start after a
 * crash applies them again, which takes about as long as it took at first.
 */
const UNSYNCED_MS = 250;

export class LevelBackend implements StateMedium {
  readonly #options: LevelBackendOptions;
  #folder: DatabaseFolder;
  #count: ReferenceCount;
  readonly #reclaimer: SpaceReclaimer;
  /** The batch that is being filled. Its writes are visible to reads, but not committed yet. */
  readonly #open: PendingBatch = new PendingBatch();
  /** Committed writes that wait to be written. */
  #waiting: PendingBatch = new PendingBatch();
  /** Writes on their way to the block files and LevelDB. */
  #writing: PendingBatch = new PendingBatch();
  /** A writer that adds its own pairs to every batch. */
  #late: DeferredWriter | undefined;
  #writeTimer: Timer | undefined;
  #pump: Promise<void> | undefined;
  /** The time when the current write began, or when it last made progress with the index's files. */
  #progressMs = 0;
  #flushWanted = false;
  /** The time since which batches have been waiting for a sync. */
  #unsyncedSinceMs: number | undefined;
  /** Blocks that the next write copies to a file with less garbage. */
  #moves: readonly BlockMove[] = [];
  /** Upper limit of the bytes in LevelDB's buffer, and therefore in its current log. */
  #bufferedBytes = 0;
  /** The running compaction. Later compactions queue behind it. */
  #compaction: Promise<void> | undefined;
  /** True while the database is closed and being replaced by another one. */
  #isSwapping = false;
  #isClosing = false;
  #failed: BackendError | undefined;

  private constructor(options: LevelBackendOptions, folder: DatabaseFolder) {
    this.#options = options;
    this.#folder = folder;
    this.#count = this.#startCount();
    this.#reclaimer = new SpaceReclaimer(
      {
        folder: () => this.#folder,
        isEnding: () => this.#isSwapping || this.#isClosing,
        flush: () => this.flush(),
        move: (moves) => this.#move(moves),
        mergeTables: () => this.#compact(Uint8Array.of(0), LAST_KEY),
      },
      options,
    );
  }

  #startCount(): ReferenceCount {
    return new ReferenceCount(this.#folder, this.#options.clock, (error) => {
      if (!this.#failed) this.#fail(error);
    });
  }

  get space(): DiskBudget | undefined {
    return this.#options.space;
  }

  get deviceReads(): number | undefined {
    return this.#options.databases.deviceReads?.();
  }

  get indexFiles(): IndexFiles {
    return this.#folder.indexFiles;
  }

  /** Rejects with `BackendError` if the database is damaged or another process has it open. */
  static async open(options: LevelBackendOptions): Promise<LevelBackend> {
    await finishSwap(options);
    await makeRoomToOpen(options);
    if (options.startsAnew) await quarantine(options);
    const backend = new LevelBackend(options, await openFolder(options));
    const user = {
      pendingBytes: () => backend.#pendingBytes,
      heldBytes: () => backend.#folder.indexFiles.heldBytes,
      indexBytes: () => backend.#folder.indexFiles.sizeBytes,
      onUpdate: () => backend.#scheduleWrite(),
    };
    options.space?.attach(user, backend.#folder.blockFileBytes);
    return backend;
  }

  /** Throws `BackendError` if the database cannot be read. */
  get(key: Uint8Array, span?: FileSpan): Uint8Array | undefined {
    const name = nameOf(key);
    const write = this.#findPending(name);
    if (write) return partOf(write.value, span);
    try {
      return this.#folder.get(name, key, span);
    } catch (error) {
      throw this.#readError(error);
    }
  }

  async fetch(key: Uint8Array, span?: FileSpan): Promise<Uint8Array | undefined> {
    const name = nameOf(key);
    const write = this.#findPending(name);
    if (write) return partOf(write.value, span);
    try {
      return await this.#folder.fetch(name, key, span);
    } catch (error) {
      throw this.#readError(error);
    }
  }

  #findPending(name: string): Write | undefined {
    return this.#open.find(name) ?? this.#waiting.find(name) ?? this.#writing.find(name);
  }

  #readError(cause: unknown): unknown {
    // The database is closed, and the caller did not wait for the new one.
    if (this.#isSwapping) return cause;
    const why = errorText(cause);
    return new BackendError(`Cannot read the database in ${this.#options.dir}: ${why}`, { cause });
  }

  put(key: Uint8Array, value: Uint8Array): void {
    this.#open.add(key, value);
  }

  delete(key: Uint8Array): void {
    this.#open.add(key, undefined);
  }

  commit(): void {
    this.#waiting.take(this.#open);
    this.#late?.onCommit();
    this.#scheduleWrite();
  }

  join(writer: DeferredWriter): void {
    this.#late = writer;
  }

  /**
   * Committed bytes that are neither in LevelDB nor in a block file yet. The backend's owner stops
   * accepting work when this exceeds a limit.
   */
  get backlogBytes(): number {
    return this.#pendingBytes + this.#folder.indexFiles.waitingBytes;
  }

  /** The backlog without the index's files. */
  get #pendingBytes(): number {
    return this.#waitingBytes() + this.#writing.bytes + this.#folder.stagedBytes;
  }

  get writingMs(): number {
    return this.#pump ? this.#options.clock.monotonicMs() - this.#progressMs : 0;
  }

  #hasWaiting(): boolean {
    const hasPairs = this.#waiting.size > 0 || this.#late?.hasCommitted === true;
    return hasPairs || this.#folder.indexFiles.hasWork;
  }

  #waitingBytes(): number {
    return this.#waiting.bytes + (this.#late?.waitingBytes ?? 0);
  }

  /** Resolves when all currently committed writes are on disk (fsync). */
  async flush(): Promise<void> {
    this.#flushWanted = true;
    this.#start();
    // A write that was already running does not sync for this call. The next write does.
    if (this.#flushWanted) await this.#pump;
    await this.#pump;
    if (this.#failed) throw this.#failed;
  }

  async *scan(bounds?: KeyBounds): AsyncGenerator<readonly Pair[]> {
    try {
      yield* this.#folder.scan(bounds);
    } catch (error) {
      const why = errorText(error);
      throw new BackendError(`Cannot read the database: ${why}`, {
        cause: error,
        isDamage: isCorruptionError(error),
      });
    }
  }

  /** Approximate size of LevelDB's tables, its log, the block files and the waiting writes. */
  async sizeBytes(): Promise<number> {
    return (await this.#folder.sizeBytes(this.#options.clock.monotonicMs())) + this.#pendingBytes;
  }

  /**
   * Opens a snapshot of the state that is committed at this moment. Later writes do not affect it.
   * `mark` is the applied mark in the snapshot.
   */
  async openSnapshot(): Promise<{
    readonly mark: Uint8Array | undefined;
    readonly group: Uint8Array | undefined;
    readonly chunks: AsyncIterable<Uint8Array>;
    close(): Promise<void>;
  }> {
    await this.flush();
    const snapshot = this.#folder.openSnapshot([APPLIED_MARK_KEY, GROUP_KEY]);
    const [mark, group] = snapshot.values;
    return {
      mark,
      group,
      chunks: encodeSnapshot(snapshot.pairs),
      close: () => snapshot.close(),
    };
  }

  /**
   * Replaces the whole database by a snapshot. After a crash at any point, either the old or the new
   * database is complete.
   */
  async installSnapshot(
    chunks: AsyncIterable<Uint8Array>,
    steps: SnapshotInstallHooks,
  ): Promise<void> {
    const fresh = `${this.#options.dir}.new`;
    try {
      const place = { ...this.#options, dir: fresh };
      await writeSnapshot(place, chunks);
      await LevelBackend.#inspect(place, steps);
      await this.flush();
    } catch (error) {
      await this.#options.databases.remove(fresh);
      throw new SnapshotRefusedError(`Cannot take the image: ${errorText(error)}`, {
        cause: error,
      });
    }
    this.#isSwapping = true;
    steps.beforeSwap();
    try {
      await this.#swap(fresh);
    } catch (error) {
      throw this.#fail(error);
    }
  }

  static async #inspect(place: LevelBackendOptions, steps: SnapshotInstallHooks): Promise<void> {
    // The flush reports errors of background writes.
    const options = { ...place, onError: () => {}, onWritten: undefined };
    const snapshot = new LevelBackend(options, await openFolder(options));
    try {
      await steps.inspect(snapshot);
      await snapshot.flush();
    } finally {
      await snapshot.#close();
    }
    await place.databases.syncContents(place.dir);
  }

  async #swap(fresh: string): Promise<void> {
    const { dir, databases } = this.#options;
    await this.#pump;
    // Errors of the move and of the compaction go to the callers that started them.
    await this.#reclaimer.waitForMoves();
    await this.#compaction?.catch(() => {});
    await this.#count.stop();
    await this.#folder.close();
    await databases.rename(fresh, readyPath(dir));
    await finishSwap(this.#options);
    await removeQuarantined(this.#options);
    this.#folder = await openFolder(this.#options);
    this.#count = this.#startCount();
    // Drops pending clean-up writes for the old state. They must not reach the new database.
    this.#waiting.clear();
    this.#moves = [];
    this.#late?.onReplaced();
    this.#late = undefined;
    this.#isSwapping = false;
  }

  /**
   * Frees the space of deleted pairs. Runs off the main thread, concurrently with reads and writes.
   */
  async reclaim(): Promise<void> {
    if (this.#isSwapping) return; // The database of a new snapshot has no deleted pairs.
    await this.#count.ended;
    await this.#reclaimer.reclaim();
  }

  /** Returns false if the database is about to be closed. */
  async #move(moves: readonly BlockMove[]): Promise<boolean> {
    this.#moves = moves;
    while (this.#moves === moves) {
      this.#start();
      if (this.#failed) throw this.#failed;
      if (!this.#pump || this.#isClosing) return false;
      await this.#pump;
    }
    return !this.#isClosing;
  }

  /**
   * LevelDB decides itself when it begins a new log during a compaction. Every write is synced in
   * the meantime (L4).
   */
  #compact(first: Uint8Array, last: Uint8Array): Promise<void> {
    const before = this.#compaction?.catch(() => {}) ?? Promise.resolve();
    const compaction = before
      .then(() => this.flush())
      .then(() => this.#folder.compactRange(first, last))
      .finally(() => {
        if (this.#compaction === compaction) this.#compaction = undefined;
      });
    this.#compaction = compaction;
    return compaction;
  }

  async close(): Promise<void> {
    const released = this.space?.close();
    await this.#close().finally(() => released);
  }

  async #close(): Promise<void> {
    this.#isClosing = true;
    try {
      // Errors of the move and of the compaction go to the callers that started them.
      await this.#reclaimer.waitForMoves();
      do {
        if (!this.#failed) await this.flush();
      } while (this.#hasWaiting() && !this.#failed);
    } finally {
      await this.#compaction?.catch(() => {});
      // A write may still be running after an earlier failure.
      while (this.#pump) await this.#pump;
      await this.#count.stop();
      // A damaged LevelDB accepts no write. Without its index, the next start checks everything.
      const discardsIndex = isCorruptionError(this.#failed);
      try {
        if (discardsIndex) await this.#folder.indexFiles.removeAll();
      } finally {
        await this.#folder.close();
      }
    }
  }

  /**
   * Starts a write at once if enough data is waiting. Smaller amounts are written after a short
   * delay.
   */
  #scheduleWrite(): void {
    if (this.#waitingBytes() >= GATHER_BYTES) return this.#start();
    if (!this.#hasWaiting() || this.#pump) return;
    this.#writeTimer ??= this.#options.clock.schedule(GATHER_MS, () => {
      this.#writeTimer = undefined; // The timer has fired, whether or not a write may begin now.
      this.#start();
    });
  }

  #start(): void {
    if (this.#pump || this.#failed || this.#isSwapping) return;
    this.#writeTimer?.cancel();
    this.#writeTimer = undefined;
    if (!this.#hasWaiting() && !this.#flushWanted && this.#moves.length === 0) return;
    const write = this.space?.wantsMeasurement ? this.#measureAndWrite() : this.#write();
    this.#pump = write.finally(() => {
      this.#pump = undefined;
      if (this.#flushWanted) this.#start();
      else this.#scheduleWrite();
    });
  }

  async #measureAndWrite(): Promise<void> {
    this.#progressMs = this.#options.clock.monotonicMs();
    await this.space?.measure().catch((error: unknown) => this.#fail(error));
    if (!this.#failed) await this.#write();
  }

  async #write(): Promise<void> {
    const folder = this.#folder;
    const written = this.#waiting;
    const [flush, moves] = [this.#flushWanted, this.#moves];
    this.#flushWanted = false;
    this.#moves = [];
    this.#waiting = this.#writing;
    this.#writing = written;
    const { clock, onWritten } = this.#options;
    const startedMs = clock.monotonicMs();
    this.#progressMs = startedMs;
    folder.indexFiles.onProgress = () => {
      this.#progressMs = clock.monotonicMs();
    };
    try {
      this.#late?.onWrite((key, value) => written.add(key, value));
      await folder.stage(written, moves);
      this.#writing.clear();
      const buffered = this.#bufferedBytes + folder.bufferBytes;
      const isFull = buffered >= bufferedBytesMax(this.#options);
      const { unsyncedMs = UNSYNCED_MS } = this.#options.blockFiles ?? {};
      this.#unsyncedSinceMs ??= startedMs;
      const isDue = folder.wantsSync || startedMs - this.#unsyncedSinceMs >= unsyncedMs;
      const sync = flush || isFull || this.#compaction !== undefined || isDue;
      if (folder.mustSync && !sync) return;
      this.#unsyncedSinceMs = undefined;
      this.#reclaimer.unmergedBytes += folder.bufferBytes;
      await folder.write({ sync });
      onWritten?.((clock.monotonicMs() - startedMs) / 1_000);
      this.#bufferedBytes = buffered;
      if (isFull && !this.#compaction) this.#beginNewLog();
    } catch (error) {
      this.#fail(error);
    }
  }

  /** The whole current log has been synced, so LevelDB may begin a new one. */
  #beginNewLog(): void {
    this.#bufferedBytes = 0;
    // LAST_KEY is above every key, so only the buffer is compacted.
    this.#compact(LAST_KEY, LAST_KEY).catch((error: unknown) => {
      if (!this.#failed) this.#fail(error);
    });
  }

  #fail(error: unknown): BackendError {
    const why = errorText(error);
    const failed = new BackendError(`Cannot write the database in ${this.#options.dir}: ${why}`, {
      cause: error,
    });
    this.#failed = failed;
    this.#options.onError(failed);
    return failed;
  }
}
