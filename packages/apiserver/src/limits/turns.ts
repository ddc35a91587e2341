/**
 * Lets long requests take turns with all others. Code calls `pause()` between the steps of its
 * work. The call costs almost nothing until the current callback of the event loop has run for a
 * slice. Then the caller waits in a queue, and the server handles its connections first.
 *
 * A slice counts CPU time. On a busy machine, wall time would send usual requests to the queue. There
 * they run one by one and share no write to a socket, which costs even more CPU.
 */
import type { Pause } from "@sagong/api";
import type { Clock } from "@sagong/base";

/**
 * CPU time after which a request lets others run. Most requests take less than a millisecond, so
 * they almost never wait.
 */
const SLICE_MS = 10;

/**
 * After a step of this length, the queue pauses for a tenth of the step's duration. Other requests
 * can then receive their store responses, so they wait for only one step.
 */
const LONG_STEP_MS = 30;
const REST_SHARE = 0.1;

export class TurnScheduler {
  readonly #clock: Pick<Clock, "monotonicMs" | "schedule">;
  readonly #cpuMs: () => number;
  /** Paused callers, first in, first out. The in-flight request limits bound their number. */
  readonly #waiters: (() => void)[] = [];
  /** Start of the current slice. Undefined between slices. */
  #startMs: number | undefined;
  #startCpuMs = 0;
  #isScheduled = false;

  constructor(clock: Pick<Clock, "monotonicMs" | "schedule">, cpuMs: () => number = processCpuMs) {
    this.#clock = clock;
    this.#cpuMs = cpuMs;
  }

  readonly pause: Pause = () => {
    if (this.#startMs === undefined) {
      this.#startSlice();
      afterPromises(() => (this.#startMs = undefined));
    }
    const spentMs = this.#spentMs();
    if (spentMs < SLICE_MS) return undefined;
    this.#schedule(spentMs);
    return new Promise((resolve) => this.#waiters.push(resolve));
  };

  #startSlice(): void {
    this.#startMs = this.#clock.monotonicMs();
    this.#startCpuMs = this.#cpuMs();
  }

  #spentMs(): number {
    if (this.#startMs === undefined) return 0;
    const nowMs = this.#clock.monotonicMs();
    const wallMs = nowMs - this.#startMs;
    // Reading the CPU time is a system call, so it is only read when the slice seems to be spent.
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
      this.#startSlice();
      this.#resume();
    };
    // A single setImmediate would run right after the current callback, before any connection is
    // read.
    if (spentMs < LONG_STEP_MS) setImmediate(() => setImmediate(start));
    else
      this.#clock.schedule(Math.min(spentMs * REST_SHARE, LONG_STEP_MS), () => setImmediate(start));
  }

  /** Resumes one waiter after another, until the slice is spent. */
  #resume(): void {
    this.#waiters.shift()?.();
    afterPromises(() => {
      const spentMs = this.#spentMs();
      if (this.#waiters.length > 0 && spentMs < SLICE_MS) return this.#resume();
      this.#startMs = undefined;
      if (this.#waiters.length > 0) this.#schedule(spentMs);
    });
  }
}

/**
 * CPU time of the process. Includes all threads, so it is never less than that of the main thread.
 */
function processCpuMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000;
}

/** Runs the callback after all pending promise callbacks, but before the event loop continues. */
function afterPromises(callback: () => void): void {
  queueMicrotask(() => process.nextTick(callback));
}
