/**
 * Compacts the store's history like kube-apiserver (--etcd-compaction-interval). The state of one
 * interval ago is kept, so that a watch can continue after a shorter interruption. Several API
 * servers may do this at the same time; a revision that is already compacted is not an error.
 *
 * A store that has filled its quota, its disk or its heap refuses writes until deleted and overwritten
 * values are compacted. Then everything is compacted at once, again and again until there is room. This
 * also ends the history of objects, which a full store cannot record. The history stays if other files
 * have filled the disk, because compaction would not help.
 */
import {
  type Clock,
  errorText,
  type Logger,
  TaskGroup,
  type Timer,
  untilNextPeriod,
} from "@sagong/base";
import { AlarmType, type EtcdClient, findShortage } from "@sagong/kv/client";
import { RpcError, StatusCode } from "@sagong/rpc";

export interface CompactorDependencies {
  readonly store: Pick<EtcdClient, "range" | "compact" | "alarms" | "status">;
  readonly clock: Clock;
  readonly logger: Logger;
  /**
   * Archives the history before it is compacted. Does nothing if another server has archived it
   * within the last `restMs`.
   */
  readonly record?: ((restMs: number, signal: AbortSignal) => Promise<void>) | undefined;
}

/** Any key works, because only the revision in the response's header is needed. */
const PROBE = new TextEncoder().encode("/registry/health");
const CALL_LIMIT_MS = 10_000;
/** Interval for archiving the history if this server does not compact. Other servers may compact. */
const RECORD_INTERVAL_MS = 300_000;
/** Interval for polling the NOSPACE alarm. */
const SPACE_LOOK_MS = 10_000;
/** Maximum number of failed attempts to archive the history. After that, compaction continues without it. */
const MAX_FAILED_RECORDS = 3;

export class Compactor {
  readonly #intervalMs: number;
  readonly #dependencies: CompactorDependencies;
  readonly #tasks: TaskGroup;
  #timer: Timer | undefined;
  /** The store's revision one interval ago. */
  #previousRevision: number | undefined;
  #failedRecords = 0;
  #spaceTimer: Timer | undefined;
  #wasFull = false;
  /** Whether the work of an interval is running. After a burst of writes, it can outlast the interval. */
  #isRunning = false;
  readonly #closing = new AbortController();

  /**
   * An interval of 0 disables compaction. Another program must then compact, or the store grows
   * without limit.
   */
  constructor(intervalMs: number, dependencies: CompactorDependencies) {
    this.#intervalMs = intervalMs;
    this.#dependencies = dependencies;
    this.#tasks = new TaskGroup((error) =>
      dependencies.logger.warn("the store was not compacted; the next interval tries again", {
        error: errorText(error),
      }),
    );
    if (intervalMs > 0 || dependencies.record) this.#schedule();
    if (intervalMs > 0) this.#scheduleSpaceCheck();
  }

  async close(): Promise<void> {
    this.#timer?.cancel();
    this.#spaceTimer?.cancel();
    this.#closing.abort(new Error("the server is stopping"));
    await this.#tasks.settled();
  }

  #schedule(): void {
    const intervalMs = this.#intervalMs || RECORD_INTERVAL_MS;
    this.#timer = this.#dependencies.clock.schedule(intervalMs, () => {
      if (!this.#isRunning) {
        this.#isRunning = true;
        this.#tasks.run("compact", () =>
          this.#runInterval(intervalMs).finally(() => (this.#isRunning = false)),
        );
      }
      this.#schedule();
    });
  }

  #scheduleSpaceCheck(): void {
    const { clock } = this.#dependencies;
    this.#spaceTimer = clock.schedule(untilNextPeriod(clock, SPACE_LOOK_MS), () => {
      this.#tasks.run("make room", () => this.#compactIfFull());
      this.#scheduleSpaceCheck();
    });
  }

  /**
   * Compacts only if two checks in a row find the store full, because compacting discards the
   * history.
   */
  async #compactIfFull(): Promise<void> {
    const { store, logger } = this.#dependencies;
    let isFull = false;
    try {
      const { alarms } = await store.alarms({ timeoutMs: CALL_LIMIT_MS });
      isFull =
        alarms.some(({ alarm }) => alarm === AlarmType.NOSPACE) &&
        findShortage(await store.status({ timeoutMs: CALL_LIMIT_MS })) !== "other-files";
    } catch (error) {
      // Log only at debug level: clients already get this store error with their requests.
      logger.debug("cannot ask the store whether it is full", { error: errorText(error) });
    }
    const isStillFull = isFull && this.#wasFull;
    this.#wasFull = isFull;
    if (!isStillFull) return;
    const { header } = await store.range({ key: PROBE }, { timeoutMs: CALL_LIMIT_MS });
    if (header) await this.#compact(header.revision);
  }

  async #runInterval(intervalMs: number): Promise<void> {
    const { store, record } = this.#dependencies;
    const { signal } = this.#closing;
    if (record) await this.#recordHistory(() => record(intervalMs / 2, signal));
    if (this.#intervalMs === 0 || signal.aborted) return;
    const { header } = await store.range({ key: PROBE }, { timeoutMs: CALL_LIMIT_MS });
    const past = this.#previousRevision;
    this.#previousRevision = header?.revision;
    if (past !== undefined) await this.#compact(past);
  }

  async #compact(revision: number): Promise<void> {
    const { store, logger } = this.#dependencies;
    try {
      await store.compact({ revision }, { timeoutMs: CALL_LIMIT_MS });
      logger.info("compacted the store", { revision });
    } catch (error) {
      // Out of range: another API server has already compacted this revision.
      if (!(error instanceof RpcError && error.code === StatusCode.outOfRange)) throw error;
    }
  }

  /** Rejects if compaction must wait for the next interval. */
  async #recordHistory(record: () => Promise<void>): Promise<void> {
    try {
      await record();
      this.#failedRecords = 0;
    } catch (error) {
      if (this.#closing.signal.aborted) return; // The next server continues the record.
      if (++this.#failedRecords < MAX_FAILED_RECORDS) throw error;
      const { logger } = this.#dependencies;
      logger.warn("compacting changes that were not recorded", { error: errorText(error) });
    }
  }
}
