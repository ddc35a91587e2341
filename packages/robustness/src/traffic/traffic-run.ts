/**
 * The state that all clients of a run share: their environment, the recorder, facts about the store
 * from its answers, and whether the run is stopping. Time, random numbers and channels are
 * parameters, so that the same clients work in simulations and with real processes.
 */
import type { Clock, Random } from "@sagong/base";
import type { WatchCreateRequest } from "@sagong/kv/testing";
import type { Channel } from "@sagong/rpc";
import type { KvRequest, KvResponse, Violation } from "../history/history.ts";
import type { HistoryRecorder } from "../history/recording.ts";
import type { BusyPeriods } from "./busy-periods.ts";
import type { WatchStream } from "./watch-stream.ts";

export interface TrafficDependencies {
  /** The observer's clock. The history contains its monotonic time. */
  readonly clock: Clock;
  /** Returns a separate stream of random numbers for each name. */
  readonly chance: (name: string) => Random;
  readonly members: readonly string[];
  /**
   * Opens a client's connection to a member. Called once per client and member. The connection is
   * closed at the end.
   */
  readonly connect: (client: string, member: string) => Channel;
  /** Default: clients send everything that they draw. */
  readonly filter?: TrafficFilter;
}

/** Restricts the key-value, compaction and watch clients. They discard what it does not allow. */
export interface TrafficFilter {
  readonly allowsRequest: (request: KvRequest, newestRevision: number) => boolean;
  readonly allowsWatch: (request: WatchCreateRequest) => boolean;
}

export class TrafficRun {
  readonly surroundings: TrafficDependencies;
  readonly recorder: HistoryRecorder;
  /** Violations that a client notices immediately, without needing other clients' histories. */
  readonly violations: Violation[] = [];
  /** The highest revision in any answer. An empty store has revision 1. */
  newestRevision = 1;
  /** The observer has all events up to this revision. A later compaction could create gaps in its history. */
  observedRevision = 0;
  /** The highest revision of an acknowledged compaction. */
  compactedRevision = 0;
  /** The highest revision from which a watch was requested. */
  watchedFromRevision = 0;
  /** The names of all clients so far, as used in the network. */
  readonly clientNames: Set<string> = new Set();
  /** All streams that are currently read. */
  readonly openStreams: Set<WatchStream> = new Set();
  /** Until this time all readers of watches are slow. */
  slowReadersUntilMs = 0;
  /** Whether clients never give up before the member does. */
  isPatient = false;
  /** Limits the timeouts of calls and the pauses of clients, so that a run ends quickly. */
  waitMsMax: number = Infinity;
  /** Whether other programs use the store, too. Their leases and compactions are then expected. */
  isShared = false;
  /** Whether authentication is enabled, or not confirmed to be disabled yet. */
  hasUsers = false;
  /** Whether clients must end after their current activity. Watches continue, and are read without delay. */
  isStopping = false;
  /** Whether watches must end, too. */
  isOver = false;
  readonly #rhythm: BusyPeriods | undefined;
  #values = 0;

  /** Without `rhythm`, the clients are always busy. */
  constructor(surroundings: TrafficDependencies, recorder: HistoryRecorder, rhythm?: BusyPeriods) {
    this.surroundings = surroundings;
    this.recorder = recorder;
    this.#rhythm = rhythm;
  }

  get nowMs(): number {
    return this.surroundings.clock.monotonicMs();
  }

  /** Whether the run must end quickly: see `waitMsMax`. */
  get isHurried(): boolean {
    return Number.isFinite(this.waitMsMax);
  }

  /** Time until the next burst; 0 while clients are busy and at the end of the run. */
  get quietMs(): number {
    return this.isStopping ? 0 : (this.#rhythm?.quietMs(this.nowMs) ?? 0);
  }

  /** A value that nobody else writes (H2 in history.ts). Padded to `sizeBytes`. */
  uniqueValue(client: string, sizeBytes = 0): string {
    return `${client}.${++this.#values}`.padEnd(sizeBytes, "~");
  }

  allows(request: KvRequest): boolean {
    return this.surroundings.filter?.allowsRequest(request, this.newestRevision) ?? true;
  }

  trackRevisions(response: KvResponse): void {
    this.newestRevision = Math.max(this.newestRevision, response.revision);
  }

  sleep(ms: number): Promise<void> {
    return new Promise((resolve) => {
      this.surroundings.clock.schedule(ms, resolve);
    });
  }

  /** Waits until `isTrue` returns true, with a check every `POLL_MS`. Returns false after `withinMs`. */
  async waitUntil(isTrue: () => boolean, withinMs: number): Promise<boolean> {
    const untilMs = this.nowMs + withinMs;
    while (!isTrue()) {
      if (this.nowMs >= untilMs) return false;
      await this.sleep(POLL_MS);
    }
    return true;
  }
}

/** Precise enough, because ending a run takes seconds. */
const POLL_MS = 100;
