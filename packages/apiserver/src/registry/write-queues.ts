/**
 * Retries writes after conflicts. Writes with the same key take turns, one attempt each. If they
 * all raced, each round would have one winner, and n writes would need n²/2 attempts. The queues
 * only save work: the store's compare-and-set keeps every write correct, with or without a turn.
 *
 * WQ1 A write without a rival starts at once. It needs neither a timer nor a signal.
 * WQ2 A write waits and retries until its request ends, at most for the request timeout. The limits
 *     for requests in flight bound the length of a queue.
 * WQ3 An attempt may be waiting for a webhook that sends a write with the same key. Therefore no
 *     write waits long for an attempt that began before the write arrived.
 * WQ4 A busy queue rests regularly. The last winner knows the new version first, so it would
 *     otherwise win every race against other API servers, and never notice them.
 */
import { setMaxListeners } from "node:events";
import { ApiError } from "@sagong/api";
import { Backoff, type BackoffPolicy, type Clock, HighChurnMap } from "@sagong/base";
import type { RequestLifetime } from "../admission/write-context.ts";

/** Default of kube-apiserver's --request-timeout. */
export const REQUEST_TIMEOUT_MS = 60_000;

/** The request ended before its next attempt. No attempt has stored anything. */
class WriteAbandonedError extends ApiError {
  constructor(key: string) {
    super("Timeout", `Timeout: the request ended while it competed with other writes for ${key}`);
  }
}

/** Resolves with undefined after a conflict. */
type Attempt<T> = (isRetry: boolean) => Promise<T | undefined>;

/** Waits before a write tries out of turn (WQ3). */
const STALL_BACKOFF: BackoffPolicy = { firstMs: 200, maxMs: 2_000 };
const WRITES_PER_REST = 32;
/** Lengths of successive rests, in average writes. The long ones are for slower servers (WQ4). */
const REST_LENGTHS = [2, 4, 2, 8, 2, 4, 2, 16];
const MAX_REST_MS = 2_000;

export class WriteQueues {
  readonly #clock: Clock;
  readonly #timeoutMs: number;
  readonly #queues = new HighChurnMap<string, WriteQueue>();

  constructor(clock: Clock, timeoutMs: number = REQUEST_TIMEOUT_MS) {
    this.#clock = clock;
    this.#timeoutMs = timeoutMs;
  }

  /** Whether a write with this key runs or waits. */
  has(key: string): boolean {
    return this.#queues.get(key) !== undefined;
  }

  /** Repeats `attempt` until it has a result. Rejects like it, or with `WriteAbandonedError`. */
  async run<T>(key: string, request: RequestLifetime | undefined, attempt: Attempt<T>): Promise<T> {
    const queue = this.#queues.get(key) ?? new WriteQueue(this.#clock);
    if (queue.writes++ === 0) this.#queues.set(key, queue);
    const deadlineMs = this.#clock.monotonicMs() + this.#timeoutMs;
    const arrival = { lastAttempt: queue.lastAttempt, backoff: new Backoff(STALL_BACKOFF) };
    try {
      for (let isRetry = false; ; isRetry = true) {
        const isFree = queue.tryTakeTurn();
        const hasTurn = isFree || (await queue.waitForTurn(arrival, request?.signal));
        try {
          const isDelayed = isRetry || !isFree;
          if (isDelayed && (request?.signal?.aborted || this.#clock.monotonicMs() >= deadlineMs))
            throw new WriteAbandonedError(key);
          const result = await queue.runAttempt(attempt, isRetry);
          if (result !== undefined) return result;
        } finally {
          if (hasTurn) queue.endTurn();
        }
      }
    } finally {
      if (--queue.writes === 0) this.#queues.delete(key);
    }
  }
}

interface Arrival {
  /** The number of the last attempt that began before the write arrived. */
  readonly lastAttempt: number;
  readonly backoff: Backoff;
}

class WriteQueue {
  /** Number of writes that run or wait. */
  writes = 0;
  lastAttempt = 0;
  readonly #clock: Clock;
  /** Numbers of the attempts in progress, oldest first. */
  readonly #running: number[] = [];
  readonly #waiters: ((hasTurn: boolean) => void)[] = [];
  #isTaken = false;
  #rests = 0;
  #successesSinceRest = 0;
  #successMsSinceRest = 0;

  constructor(clock: Clock) {
    this.#clock = clock;
  }

  tryTakeTurn(): boolean {
    if (this.#isTaken) return false;
    this.#isTaken = true;
    return true;
  }

  /** Resolves with false if the signal is aborted, or if the write must try out of turn (WQ3). */
  waitForTurn(arrival: Arrival, signal: AbortSignal | undefined): Promise<boolean> {
    if (signal?.aborted) return Promise.resolve(false);
    if (signal) setMaxListeners(0, signal); // All writes of a batch share one signal.
    return new Promise((resolve) => {
      const wake = (hasTurn: boolean): void => {
        timer.cancel();
        signal?.removeEventListener("abort", leave);
        this.#waiters.splice(this.#waiters.indexOf(wake), 1);
        resolve(hasTurn);
      };
      const leave = (): void => wake(false);
      const timer = this.#clock.schedule(arrival.backoff.nextMs(), () => {
        if ((this.#running[0] ?? Infinity) <= arrival.lastAttempt) leave();
      });
      signal?.addEventListener("abort", leave);
      this.#waiters.push(wake);
    });
  }

  async runAttempt<T>(attempt: Attempt<T>, isRetry: boolean): Promise<T | undefined> {
    const number = ++this.lastAttempt;
    const startMs = this.#clock.monotonicMs();
    this.#running.push(number);
    try {
      const result = await attempt(isRetry);
      if (result !== undefined && this.#waiters.length > 0) {
        this.#successesSinceRest++;
        this.#successMsSinceRest += this.#clock.monotonicMs() - startMs;
      }
      return result;
    } finally {
      this.#running.splice(this.#running.indexOf(number), 1);
    }
  }

  endTurn(): void {
    const restMs = this.#successesSinceRest < WRITES_PER_REST ? 0 : this.#beginRest();
    if (restMs > 0) this.#clock.schedule(restMs, () => this.#passTurn());
    else this.#passTurn();
  }

  /** Returns the rest's duration. */
  #beginRest(): number {
    const averageMs = this.#successMsSinceRest / this.#successesSinceRest;
    const length = REST_LENGTHS[this.#rests++ % REST_LENGTHS.length] ?? 0;
    this.#successesSinceRest = 0;
    this.#successMsSinceRest = 0;
    return Math.min(length * averageMs, MAX_REST_MS);
  }

  #passTurn(): void {
    const [next] = this.#waiters;
    if (next) next(true);
    else this.#isTaken = false;
  }
}
