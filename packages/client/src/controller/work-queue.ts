/**
 * A queue of keys to process. Each key is in the queue at most once, in order of arrival. A key
 * that is added while it is being processed waits for its next turn. A failed key is retried after
 * 5 ms; the delay doubles with each failure up to 1,000 s, as in client-go. `add` never starts the
 * work itself, because its caller may still have to report the same change to others.
 *
 * Q1 No key is processed twice at the same time.
 * Q2 A key that is added while it is being processed is processed once more afterwards.
 * Q3 A key with a pause is processed after the pause, however often it is added in the meantime.
 * Q4 A long queue lets timers and connections run, even if its work never waits for them.
 */
import { isApiError } from "@sagong/api";
import {
  assertDefined,
  backoffMs,
  type BackoffPolicy,
  type Clock,
  errorText,
  type Logger,
  type MetricsRegistry,
  TaskGroup,
  type Timer,
} from "@sagong/base";
import { type QueueMetrics, queueMetrics } from "./queue-metrics.ts";

export interface WorkQueueDependencies {
  readonly clock: Clock;
  readonly logger: Logger;
  /** Registry and queue name for metrics. Default: no metrics. */
  readonly queueMetrics?: { readonly registry: MetricsRegistry; readonly name: string } | undefined;
}

const RETRY: BackoffPolicy = { firstMs: 5, maxMs: 1_000_000 };
/**
 * Length of the pause as a multiple of the processing time. One key thus uses at most a tenth of a
 * CPU core. A key that reads fewer than 100 objects gets no pause.
 */
const REST_SHARE = 10;
const MAX_REST_MS = 1_000;
/**
 * Number of Forbidden errors after which a permission counts as missing. A newly granted permission
 * takes time to apply.
 */
const REFUSALS_MIN = 10;
/** A turn ends when it has reached both limits (Q4). */
const TURN_KEYS = 100;
const TURN_MS = 50;

/**
 * Workers of a queue that can hold thousands of keys whose work is writing. Concurrent writes share
 * a call and a transaction, so they cost less than the same writes one after the other.
 * With more workers, all other writes wait longer in the server.
 */
export const MANY_WORKERS = 16;

export class WorkQueue {
  readonly #work: (key: string) => Promise<void>;
  readonly #dependencies: WorkQueueDependencies;
  /** Waiting keys in order of arrival, with the time at which they were added. */
  readonly #waiting = new Map<string, number>();
  /** Stands before the oldest key. A new iterator would first skip the slots of all removed keys. */
  readonly #oldest = this.#waiting.entries();
  readonly #processing = new Map<string, number>();
  readonly #dirty = new Set<string>();
  readonly #failures = new Map<string, number>();
  readonly #delayed = new Map<string, { readonly atMs: number; readonly timer: Timer }>();
  /**
   * End time of each key's pause. Deleting an object queues its key once more, and that run removes
   * the entry.
   */
  readonly #throttledUntilMs = new Map<string, number>();
  readonly #workers: number;
  readonly #tasks: TaskGroup;
  readonly #metrics: QueueMetrics | undefined;
  /** Whether a warning about a missing permission has been logged. */
  #hasWarned = false;
  #turnKeys = 0;
  #turnBeganMs = 0;
  #nextTurn: Timer | undefined;
  #starting = false;
  #closed = false;

  constructor(
    work: (key: string) => Promise<void>,
    dependencies: WorkQueueDependencies,
    workers = 5,
  ) {
    this.#work = work;
    this.#dependencies = dependencies;
    this.#workers = workers;
    const { clock, queueMetrics: place } = dependencies;
    this.#metrics =
      place &&
      queueMetrics(place.registry, {
        name: place.name,
        clock,
        depth: () => this.#waiting.size,
        beganMs: () => [...this.#processing.values()],
      });
    this.#tasks = new TaskGroup((error) =>
      dependencies.logger.error("worker stopped unexpectedly", { error: errorText(error) }),
    );
  }

  add(key: string): void {
    if (this.#closed) return;
    this.#metrics?.adds.increment();
    if (this.#processing.has(key)) this.#dirty.add(key);
    else this.#enqueue(key);
    this.#startSoon();
  }

  /**
   * Adds the key after a delay. If there are several delays for one key, the earliest one counts.
   */
  addAfter(key: string, delayMs: number): void {
    if (this.#closed) return;
    const { clock } = this.#dependencies;
    const atMs = clock.monotonicMs() + delayMs;
    const known = this.#delayed.get(key);
    if (known && known.atMs <= atMs) return;
    known?.timer.cancel();
    const timer = clock.schedule(delayMs, () => {
      this.#delayed.delete(key);
      this.add(key);
    });
    this.#delayed.set(key, { atMs, timer });
  }

  /**
   * Delays the next run for a key that reads many objects. Changes that arrive during the pause are
   * processed together. Otherwise every change to one object would cause all objects to be read.
   * `eachUs` is the processing time per object in microseconds.
   */
  throttle(key: string, objects: number, eachUs = 1): void {
    this.pause(key, (objects * eachUs * REST_SHARE) / 1_000);
  }

  /** Delays the key's next run, by at most a second. A longer pause stays. */
  pause(key: string, durationMs: number): void {
    const restMs = Math.min(Math.floor(durationMs), MAX_REST_MS);
    if (restMs <= 0) return;
    const untilMs = this.#dependencies.clock.monotonicMs() + restMs;
    this.#throttledUntilMs.set(key, Math.max(untilMs, this.#throttledUntilMs.get(key) ?? 0));
  }

  /** Whether no key waits or is being processed. Keys with a delay do not count. */
  get isIdle(): boolean {
    return this.#waiting.size + this.#processing.size === 0;
  }

  /** Drops all waiting keys. Resolves when the running work has ended. */
  async close(): Promise<void> {
    this.#closed = true;
    this.#waiting.clear();
    this.#nextTurn?.cancel();
    for (const { timer } of this.#delayed.values()) timer.cancel();
    this.#delayed.clear();
    await this.#tasks.settled();
  }

  #enqueue(key: string): void {
    const nowMs = this.#dependencies.clock.monotonicMs();
    const restMs = (this.#throttledUntilMs.get(key) ?? nowMs) - nowMs;
    if (restMs > 0) return this.addAfter(key, restMs);
    this.#throttledUntilMs.delete(key);
    if (!this.#waiting.has(key)) this.#waiting.set(key, nowMs);
  }

  #startSoon(): void {
    if (this.#starting) return;
    this.#starting = true;
    this.#tasks.run("start", async () => {
      await Promise.resolve();
      this.#starting = false;
      this.#start();
    });
  }

  #start(): void {
    while (this.#waiting.size > 0 && this.#processing.size < this.#workers && !this.#nextTurn) {
      const nowMs = this.#dependencies.clock.monotonicMs();
      if (this.#turnKeys++ === 0) this.#turnBeganMs = nowMs;
      if (this.#turnKeys > TURN_KEYS && nowMs - this.#turnBeganMs > TURN_MS) return this.#endTurn();
      const [key, sinceMs] = assertDefined(this.#oldest.next().value, "the oldest waiting key");
      this.#waiting.delete(key);
      this.#processing.set(key, nowMs);
      this.#metrics?.waited.observe((nowMs - sinceMs) / 1_000);
      this.#tasks.run(key, () => this.#run(key));
    }
    if (this.#waiting.size === 0) this.#turnKeys = 0;
  }

  #endTurn(): void {
    this.#turnKeys = 0;
    this.#nextTurn = this.#dependencies.clock.schedule(0, () => {
      this.#nextTurn = undefined;
      this.#start();
    });
  }

  async #run(key: string): Promise<void> {
    try {
      await this.#work(key);
      this.#failures.delete(key);
    } catch (error) {
      const failures = (this.#failures.get(key) ?? 0) + 1;
      this.#failures.set(key, failures);
      const lacksRight = failures === REFUSALS_MIN && isAuthorizationError(error);
      const level = lacksRight && !this.#hasWarned ? "warn" : "debug";
      this.#hasWarned ||= lacksRight;
      const fields = { key, failures, error: errorText(error) };
      this.#dependencies.logger[level]("work failed: retrying", fields);
      this.#metrics?.retries.increment();
      this.addAfter(key, backoffMs(RETRY, failures));
    }
    const beganMs = this.#processing.get(key) ?? 0;
    this.#metrics?.worked.observe((this.#dependencies.clock.monotonicMs() - beganMs) / 1_000);
    this.#processing.delete(key);
    if (this.#dirty.delete(key) && !this.#closed) this.#enqueue(key);
    this.#start();
  }
}

/** Whether the user lacks a permission. Quotas and admission plugins also answer "Forbidden". */
function isAuthorizationError(error: unknown): boolean {
  return isApiError(error, "Forbidden") && /: User ".*" cannot /.test(error.message);
}
