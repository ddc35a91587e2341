/**
 * Sends concurrent writes to the store at the same time, so that its members process them in
 * batches. A batch costs them thirteen wake-ups, however many writes it contains: a thousand
 * separate writes per second keep them busier than ten thousand in groups of ten.
 *
 * - A write is sent immediately if no other is in progress. This includes consecutive writes of
 *   one client.
 * - Otherwise it waits a few milliseconds for others.
 * - If the store is slower than that, it waits until the previous writes have finished, up to a
 *   limit. Thus batches become larger when the store is busier.
 * - Writes in the same turn of the event loop, such as the bindings of many pods, are always sent
 *   together.
 * - Frequent heartbeats of nodes wait longer for each other, because nobody waits for them.
 */
import { type Clock, delay, type Timer } from "@sagong/base";

export interface BatchDelays {
  /**
   * Maximum time that a write waits for other writes. Applies if the store answers within this
   * time.
   */
  readonly pauseMs: number;
  /** Maximum wait if the store takes longer than `pauseMs` to answer. */
  readonly busyPauseMs: number;
}

/** Small compared to the duration of a write in a busy store. */
const BATCH_DELAYS: BatchDelays = { pauseMs: 15, busyPauseMs: 30 };
/** Small compared to the ten seconds between two heartbeats of a node. */
const HEARTBEAT_PAUSE_MS = 50;

export class WriteBatcher {
  readonly #clock: Clock;
  readonly #times: BatchDelays;
  #inFlight = 0;
  #isPaused = false;
  /** Timer for the end of an extended pause, while earlier writes are still in progress. */
  #limit: Timer | undefined;
  /** True until the end of the event loop turn in which a write was sent. */
  #isLeaving = false;
  #waiting: (() => void)[] = [];
  #gathering: Promise<void> | undefined;
  #lastHeartbeatMs = -Infinity;

  constructor(clock: Clock, times: BatchDelays = BATCH_DELAYS) {
    this.#clock = clock;
    this.#times = times;
  }

  /** Waits for one pause, which all callers share. Other writes are not delayed. */
  gather(pauseMs: number = this.#times.pauseMs): Promise<void> {
    return (this.#gathering ??= delay(this.#clock, pauseMs).then(() => {
      this.#gathering = undefined;
    }));
  }

  async run<T>(write: () => Promise<T>): Promise<T> {
    if (this.#isPaused && !this.#isLeaving)
      await new Promise<void>((resolve) => this.#waiting.push(resolve));
    else if (this.#inFlight > 0 && !this.#isPaused) this.#pause();
    this.#allowWritesThisTurn();
    this.#inFlight++;
    try {
      return await write();
    } finally {
      this.#inFlight--;
      if (this.#inFlight === 0 && this.#limit) this.#flush();
    }
  }

  /** Resolves when a node's heartbeat may be written. Undefined if no other one came shortly before. */
  waitForHeartbeats(): Promise<void> | undefined {
    const nowMs = this.#clock.monotonicMs();
    const isAlone = nowMs - this.#lastHeartbeatMs > HEARTBEAT_PAUSE_MS;
    this.#lastHeartbeatMs = nowMs;
    return isAlone ? undefined : this.gather(HEARTBEAT_PAUSE_MS);
  }

  #allowWritesThisTurn(): void {
    if (this.#isLeaving) return;
    this.#isLeaving = true;
    setImmediate(() => {
      this.#isLeaving = false;
    });
  }

  #pause(): void {
    const { pauseMs, busyPauseMs } = this.#times;
    this.#isPaused = true;
    this.#clock.schedule(pauseMs, () => {
      if (this.#inFlight === 0 || busyPauseMs <= pauseMs) this.#flush();
      else this.#limit = this.#clock.schedule(busyPauseMs - pauseMs, () => this.#flush());
    });
  }

  #flush(): void {
    this.#limit?.cancel();
    this.#limit = undefined;
    const leaving = this.#waiting;
    this.#waiting = [];
    this.#isPaused = false;
    if (leaving.length > 1) this.#pause();
    for (const leave of leaving) leave();
  }
}
