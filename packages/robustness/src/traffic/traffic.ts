/**
 * All clients of one run. They start together and are disturbed by faults. They stop in three steps
 * that make the history checkable: start no new calls, make a last write, and wait until every
 * watch has delivered it.
 *
 * Works for simulated and real members: time, random numbers and channels are parameters
 * (`TrafficDependencies`). The history uses the types in history.ts, and is checked elsewhere
 * (check/).
 */
import { TaskGroup } from "@sagong/base";
import type { History, Violation } from "../history/history.ts";
import { HistoryRecorder } from "../history/recording.ts";
import type { MemberHash } from "../check/compare-members.ts";
import { compareMemberHashes } from "./compare-member-hashes.ts";
import { compactOnce, runCompactionClient } from "./compaction-client.ts";
import type { Conditions } from "./conditions.ts";
import { dataSetWatch, runDataSetClient } from "./data-set-client.ts";
import { runKvClient } from "./kv-client.ts";
import { runLeaseClient } from "./lease-client.ts";
import { runLockClient } from "./lock-client.ts";
import { runServiceClient } from "./service-clients.ts";
import { watchAllEvents } from "./watch-all-events.ts";
import { chooseProfile, type TrafficProfile } from "./traffic-profile.ts";
import { awaitNoLeases } from "./lease-calls.ts";
import type { BusyPeriods } from "./busy-periods.ts";
import { changePermissions } from "./change-permissions.ts";
import {
  sendBurst,
  sendLargeRequests,
  openManyWatches,
  sendPacedWrites,
} from "./overload-requests.ts";
import { TrafficClient } from "./traffic-client.ts";
import { TrafficRun, type TrafficDependencies } from "./traffic-run.ts";
import { runUnusualClient } from "./unusual-client.ts";
import { runWatchClient } from "./watch-client.ts";

export interface TrafficOptions {
  /** Default: a random profile. */
  readonly profile?: TrafficProfile;
  /** The periods in which clients are busy. Default: always. */
  readonly rhythm?: BusyPeriods;
  /** Adds a data set with its watchers. */
  readonly conditions?: Conditions | undefined;
  /** Turns off the short timeouts, so that every failed request is the store's fault. */
  readonly isPatient?: boolean;
  /** Limits the timeouts of calls and the pauses of clients. Default: no limit. */
  readonly waitMsMax?: number;
  /** Whether other programs use the store, too. */
  readonly isShared?: boolean;
}

/**
 * Additional activities of the clients that faults can request. Each method returns immediately,
 * and the activity ends by itself.
 */
export interface TrafficSurges {
  burst(operations: number): void;
  /** Sends many writes to one member, without waiting for answers. */
  writesAt(member: string, options: { operations: number; everyMs: number }): void;
  sendLargeRequests(durationMs: number): void;
  manyWatchers(count: number, durationMs: number): void;
  /** Makes all readers of watches slow. */
  slowDownReaders(durationMs: number): void;
  compactNow(): void;
  /** Enables authentication, and changes permissions constantly. */
  changePermissions(durationMs: number): void;
}

export interface FinishOptions {
  /** Maximum time until all clients and watches are finished. Must be enough for a healthy store. */
  readonly withinMs: number;
}

/** The key of the last writes, which all watches must deliver. */
const LAST_KEY = "last";
/** A healthy store delivers a write to all watches much faster. */
const SHOWN_WITHIN_MS = 10_000;
const LAST_RETRY_MS = 200;
/** With a data set, the index has pages of real size. Longer keys would make one page larger than its small cache. */
const DATA_SET_KEY_BYTES_MAX = 300;

export class Traffic implements TrafficSurges {
  readonly profile: TrafficProfile;
  readonly recorder: HistoryRecorder;
  /** Hashes that members returned, for `checkHashes`. */
  readonly hashes: MemberHash[] = [];
  readonly #run: TrafficRun;
  readonly #conditions: Conditions | undefined;
  readonly #writers: TaskGroup;
  readonly #watchers: TaskGroup;
  #surges = 0;
  #failure: { readonly error: unknown } | undefined;

  constructor(surroundings: TrafficDependencies, options: TrafficOptions = {}) {
    const { profile, rhythm, conditions, isPatient = false } = options;
    this.profile = profile ?? {
      ...chooseProfile(surroundings.chance("traffic profile")),
      ...(conditions && { longKeyBytes: DATA_SET_KEY_BYTES_MAX }),
    };
    const { clock } = surroundings;
    this.recorder = new HistoryRecorder({ nowMs: () => clock.monotonicMs() });
    this.#run = new TrafficRun(surroundings, this.recorder, rhythm);
    this.#run.isPatient = isPatient;
    this.#run.waitMsMax = options.waitMsMax ?? Infinity;
    this.#run.isShared = options.isShared ?? false;
    this.#conditions = conditions;
    const onError = (error: unknown): void => {
      this.#failure ??= { error };
    };
    this.#writers = new TaskGroup(onError);
    this.#watchers = new TaskGroup(onError);
  }

  get history(): History {
    return this.recorder.history;
  }

  get clientNames(): readonly string[] {
    return [...this.#run.clientNames];
  }

  /** Violations that clients noticed immediately. `checkHistory` checks the histories. */
  get violations(): readonly Violation[] {
    return this.#run.violations;
  }

  /** The highest revision that any client has received. It increases while the store makes progress. */
  get newestRevision(): number {
    return this.#run.newestRevision;
  }

  start(): void {
    const run = this.#run;
    const { profile } = this;
    this.#watchers.run("observer", () => watchAllEvents(run));
    const onHash = (hash: MemberHash): number => this.hashes.push(hash);
    const compacts = profile.compactionMs !== undefined;
    const hasDataSet = this.#conditions !== undefined;
    const audit = (): Promise<void> => compareMemberHashes(run, { onHash, compacts, hasDataSet });
    if (!run.isShared) this.#writers.run("auditor", audit);
    repeatNumbered(profile.watchClients, (i) => {
      const name = `watcher${i}`;
      const isSlow = i <= profile.slowWatchClients;
      const options = { name, run, keys: profile.keys, isSlow };
      this.#watchers.run(name, () => runWatchClient(options));
    });
    repeatNumbered(profile.kvClients, (i) => {
      const name = `kv${i}`;
      this.#writers.run(name, () => runKvClient({ name, run, profile }));
    });
    for (const [i, service] of profile.services.entries()) {
      const name = `${service}-service${i + 1}`;
      this.#writers.run(name, () => runServiceClient(run, { name, service }));
    }
    repeatNumbered(profile.leaseClients, (i) => {
      const name = `tenant${i}`;
      this.#writers.run(name, () => runLeaseClient(run, { name, profile }));
    });
    repeatNumbered(profile.lockClients, (i) => {
      const name = `locker${i}`;
      this.#writers.run(name, () => runLockClient(run, { name }));
    });
    repeatNumbered(profile.unusualClients, (i) => {
      const name = `unusual${i}`;
      this.#writers.run(name, () => runUnusualClient(run, { name, profile }));
    });
    const meanMs = profile.compactionMs;
    if (meanMs !== undefined) {
      this.#writers.run("compactor", () => runCompactionClient(run, { meanMs }));
    }
    if (this.#conditions) this.#startDataSet(this.#conditions);
  }

  #startDataSet(conditions: Conditions): void {
    const run = this.#run;
    this.#writers.run("loader", () => runDataSetClient(run, conditions));
    for (const kind of conditions.watchers) {
      const name = `${kind}-watcher`;
      const nextWatch = (client: TrafficClient) => dataSetWatch(client, kind);
      const options = { name, run, keys: 0, isSlow: kind === "slow", nextWatch };
      this.#watchers.run(name, () => runWatchClient(options));
    }
  }

  burst(operations: number): void {
    const name = `burst${++this.#surges}`;
    this.#writers.run(name, () => sendBurst(this.#run, { name, operations }));
  }

  writesAt(member: string, options: { operations: number; everyMs: number }): void {
    const name = `writer${++this.#surges}`;
    this.#writers.run(name, () => sendPacedWrites(this.#run, { ...options, name, member }));
  }

  sendLargeRequests(durationMs: number): void {
    const name = `large${++this.#surges}`;
    this.#writers.run(name, () => sendLargeRequests(this.#run, { name, durationMs }));
  }

  manyWatchers(count: number, durationMs: number): void {
    const name = `crowd${++this.#surges}`;
    this.#watchers.run(name, () => openManyWatches(this.#run, { name, count, durationMs }));
  }

  slowDownReaders(durationMs: number): void {
    this.#run.slowReadersUntilMs = this.#run.nowMs + durationMs;
  }

  changePermissions(durationMs: number): void {
    const name = `administrator${++this.#surges}`;
    this.#writers.run(name, () => changePermissions(this.#run, { name, durationMs }));
  }

  compactNow(): void {
    const client = new TrafficClient(`compactor${++this.#surges}`, this.#run);
    this.#writers.run(client.name, async () => {
      await compactOnce(client);
      await client.close();
    });
  }

  /**
   * Stops all clients. Must be called after all faults have ended. Within `withinMs`, a healthy
   * store must finish every call, expire unrenewed leases (so that their deletions are seen),
   * accept a write, and deliver that write to every watch. Returns the steps that failed. Rejects
   * if a client failed for any reason other than a store response, because that is a bug in the
   * client.
   */
  async finish({ withinMs }: FinishOptions): Promise<readonly Violation[]> {
    const run = this.#run;
    const untilMs = run.nowMs + withinMs;
    const leftMs = (): number => Math.max(0, untilMs - run.nowMs);
    const missing: string[] = [];
    run.isStopping = true;
    if (!(await run.waitUntil(() => this.#writers.size === 0, leftMs()))) {
      missing.push(`${this.#writers.size} clients still wait for the end of a call`);
    }
    if (!run.isShared && !(await awaitNoLeases(run, leftMs()))) {
      missing.push("leases live that nobody renews");
    }
    missing.push(...(await this.#writeAndAwaitWatches(leftMs)));
    this.abort();
    await run.waitUntil(() => this.#watchers.size === 0, withinMs);
    if (this.#failure) throw this.#failure.error;
    return missing.map((what) => ({
      guarantee: "progress-after-heal",
      text: `${withinMs / 1000} s after the last fault ${what}`,
      atMs: run.nowMs,
    }));
  }

  /** Tells all clients to end, and does not wait for them. */
  abort(): void {
    const run = this.#run;
    run.isStopping = true;
    run.isOver = true;
    for (const stream of run.openStreams) stream.end();
  }

  /**
   * Makes a last write and waits until every watch has delivered it. Writes again if that takes
   * long. A member that stopped in the meantime may have left watches that start after the first
   * write, and such watches get no progress notifications.
   */
  async #writeAndAwaitWatches(leftMs: () => number): Promise<readonly string[]> {
    for (;;) {
      const revision = await this.#writeLast(leftMs());
      if (revision === undefined) return ["no write is acknowledged any more"];
      const missing = await this.#awaitWatches(revision, Math.min(leftMs(), SHOWN_WITHIN_MS));
      if (missing.length === 0 || leftMs() === 0) return missing;
    }
  }

  /**
   * Makes a write whose revision is above every watch's start revision and every revision that a
   * client has received. (Member states are compared separately, in case the store has lost
   * revisions.) Returns undefined on timeout.
   */
  async #writeLast(withinMs: number): Promise<number | undefined> {
    const run = this.#run;
    const client = new TrafficClient("last", run);
    const untilMs = run.nowMs + withinMs;
    const toldRevision = run.newestRevision;
    while (run.nowMs < untilMs) {
      const value = run.uniqueValue(client.name);
      const outcome = await client.perform({ kind: "put", key: LAST_KEY, value });
      if (outcome.kind !== "answered") await run.sleep(LAST_RETRY_MS);
      else if (outcome.response.revision > Math.max(run.watchedFromRevision, toldRevision)) {
        await client.close();
        return outcome.response.revision;
      }
    }
    return undefined;
  }

  async #awaitWatches(revision: number, withinMs: number): Promise<string[]> {
    const run = this.#run;
    const countLateStreams = (): number =>
      [...run.openStreams].filter((stream) => !stream.hasReached(revision)).length;
    const isSeen = (): boolean => run.observedRevision >= revision && countLateStreams() === 0;
    if (run.isHurried) {
      for (const stream of run.openStreams) stream.requestProgress();
    }
    const isComplete = await run.waitUntil(isSeen, withinMs);
    for (const stream of run.openStreams) {
      if (stream.hasReached(revision)) stream.markWatchesComplete();
    }
    if (isComplete) return [];
    return [
      `revision ${revision} is not known to ${countLateStreams()} watch streams; the observer is at ${run.observedRevision}`,
    ];
  }
}

function repeatNumbered(count: number, start: (number: number) => void): void {
  for (let i = 1; i <= count; i++) start(i);
}
