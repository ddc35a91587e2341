/**
 * Lets long requests take turns with all other requests. Code calls `pause()` between the steps of
 * its work. The call costs almost nothing until the current event loop callback has used up its
 * time slice. The caller then waits in a queue, and the server handles its connections first.
 *
 * A slice is measured in CPU time. On a busy machine, wall time would send ordinary requests to the
 * queue. Queued requests run one by one and cannot share socket writes, which costs even more CPU.
 */
import type { Pause } from "@sagong/api";
import type { Clock } from "@sagong/base";

/**
 * CPU time after which a request lets others run. Most requests take less than a millisecond, so
 * they almost never wait.
 */
const SLICE_MS = 10;
/** Slices that start within this time share one reading of the CPU time, which is a system call. */
const CPU_READING_MS = 4;

/**
 * After a step that takes this long, the queue pauses for a tenth of the step's duration. Other
 * requests can then receive their store responses, so they wait for only one step.
 */
const LONG_STEP_MS = 30;
const REST_SHARE = 0.1;

/** Number of batched writes that start in each slice, however many other requests wait. */
const BATCHED_PER_SLICE = 4;

export interface Turns {
  /** Lets other requests run between the steps of long work. */
  readonly pause: Pause;
  /**
   * Called before a write of a batch starts. Controllers send thousands of these at once. If all
   * started, each step of any other request would wait behind them. So they start only as fast as
   * the server finishes its other work.
   */
  readonly pauseBatched: Pause;
}

export class TimeSliceScheduler implements Turns {
  readonly #clock: Pick<Clock, "monotonicMs" | "schedule">;
  readonly #cpuMs: () => number;
  /** Paused callers, first in, first out. The in-flight request limits bound their number. */
  readonly #waiters: (() => void)[] = [];
  /** Batched writes that have not started, first in, first out. */
  readonly #batched: (() => void)[] = [];
  /** Start of the current slice. Undefined between slices. */
  #startMs: number | undefined;
  #startCpuMs = 0;
  #cpuReadMs = -Infinity;
  #isScheduled = false;

  constructor(clock: Pick<Clock, "monotonicMs" | "schedule">, cpuMs: () => number = processCpuMs) {
    this.#clock = clock;
    this.#cpuMs = cpuMs;
  }

  readonly pause: Pause = () => {
    if (this.#startMs === undefined) {
      this.#startSlice();
      afterMicrotasks(() => (this.#startMs = undefined));
    }
    const spentMs = this.#spentMs();
    if (spentMs < SLICE_MS) return undefined;
    this.#schedule(spentMs);
    return new Promise((resolve) => this.#waiters.push(resolve));
  };

  readonly pauseBatched: Pause = () => {
    this.#schedule(0);
    return new Promise((resolve) => this.#batched.push(resolve));
  };

  #startSlice(): void {
    this.#startMs = this.#clock.monotonicMs();
    if (this.#startMs < this.#cpuReadMs + CPU_READING_MS) return;
    this.#cpuReadMs = this.#startMs;
    this.#startCpuMs = this.#cpuMs();
  }

  #spentMs(): number {
    if (this.#startMs === undefined) return 0;
    const nowMs = this.#clock.monotonicMs();
    const wallMs = nowMs - this.#startMs;
    // Reading the CPU time needs a system call, so it is read only after the slice has passed in
    // wall time.
    if (wallMs < SLICE_MS) return wallMs;
    const spentMs = Math.min(wallMs, this.#cpuMs() - this.#startCpuMs);
    this.#startMs = nowMs - spentMs;
    return spentMs;
  }

  #schedule(spentMs: number): void {
    if (this.#isScheduled) return;
    this.#isScheduled = true;
    const start = (): void => {
      this.#isScheduled = false;
      this.#waiters.push(...this.#batched.splice(0, BATCHED_PER_SLICE));
      this.#startSlice();
      this.#resume();
    };
    // A single setImmediate would run right after the current callback, before any connection is
    // read.
    if (spentMs < LONG_STEP_MS) setImmediate(() => setImmediate(start));
    else
      this.#clock.schedule(Math.min(spentMs * REST_SHARE, LONG_STEP_MS), () => setImmediate(start));
  }

  /** Resumes one waiter after another until the time slice is used up. */
  #resume(): void {
    (this.#waiters.shift() ?? this.#batched.shift())?.();
    afterMicrotasks(() => {
      const spentMs = this.#spentMs();
      const hasWaiters = this.#waiters.length + this.#batched.length > 0;
      if (hasWaiters && spentMs < SLICE_MS) return this.#resume();
      this.#startMs = undefined;
      if (hasWaiters) this.#schedule(spentMs);
    });
  }
}

/**
 * The process's CPU time. It includes all threads, so it is never less than the main thread's CPU
 * time.
 */
function processCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

/** Runs the callback after all pending promise callbacks, but before the event loop continues. */
function afterMicrotasks(callback: () => void): void {
  queueMicrotask(() => process.nextTick(callback));
}
