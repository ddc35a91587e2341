/**
 * Time as a parameter. Real code gets `realClock()` from `@sagong/base/real`. Tests and simulations
 * get a `VirtualClock`, whose time only moves on request.
 */
export interface Clock {
  /** Milliseconds since the Unix epoch; may jump. For timestamps that people read. */
  wallMs(): number;
  /** Milliseconds since an arbitrary start. Never goes back. Used for leases, elections and timeouts. */
  monotonicMs(): number;
  /** Calls `callback` once after `delayMs`, unless it is cancelled. */
  schedule(delayMs: number, callback: () => void): Timer;
}

export interface Timer {
  /** Cancels the callback. Has no effect if it has already run or was cancelled. */
  cancel(): void;
}

interface ScheduledCallback {
  readonly atMs: number;
  readonly order: number;
  readonly callback: () => void;
}

/**
 * A clock that stands still. `advance` runs due callbacks by due time, and in scheduling order if
 * times are equal.
 */
export class VirtualClock implements Clock {
  #nowMs = 0;
  #order = 0;
  #entries: ScheduledCallback[] = [];
  readonly #epochMs: number;

  constructor(epochMs: number = Date.UTC(2026, 0, 1)) {
    this.#epochMs = epochMs;
  }

  wallMs(): number {
    return this.#epochMs + this.#nowMs;
  }

  monotonicMs(): number {
    return this.#nowMs;
  }

  schedule(delayMs: number, callback: () => void): Timer {
    const entry = { atMs: this.#nowMs + Math.max(0, delayMs), order: this.#order++, callback };
    this.#entries.push(entry);
    return {
      cancel: () => {
        this.#entries = this.#entries.filter((other) => other !== entry);
      },
    };
  }

  /** The time of the next callback; undefined if there is none. */
  nextAtMs(): number | undefined {
    return this.#next()?.atMs;
  }

  /** Advances the time by `durationMs`. Callbacks that become due run at their own time. */
  advance(durationMs: number): void {
    const untilMs = this.#nowMs + durationMs;
    for (let next = this.#next(); next && next.atMs <= untilMs; next = this.#next()) {
      const due = next;
      this.#entries = this.#entries.filter((other) => other !== due);
      this.#nowMs = due.atMs;
      due.callback();
    }
    this.#nowMs = untilMs;
  }

  #next(): ScheduledCallback | undefined {
    let least: ScheduledCallback | undefined;
    for (const entry of this.#entries) {
      if (
        !least ||
        entry.atMs < least.atMs ||
        (entry.atMs === least.atMs && entry.order < least.order)
      ) {
        least = entry;
      }
    }
    return least;
  }
}

/** Resolves after `delayMs` on `clock`. Rejects with the signal's reason if it is aborted first. */
export function delay(clock: Clock, delayMs: number, signal?: AbortSignalLike): Promise<void> {
  return new Promise((resolve, reject) => {
    if (signal?.aborted) return reject(signal.reason);
    const onAbort = (): void => {
      timer.cancel();
      reject(signal?.reason);
    };
    const timer = clock.schedule(delayMs, () => {
      signal?.removeEventListener("abort", onAbort);
      resolve();
    });
    signal?.addEventListener("abort", onAbort);
  });
}

/** Like `delay`, but an abort only ends the wait early. For loops that check the signal themselves. */
export function sleep(clock: Clock, delayMs: number, signal?: AbortSignalLike): Promise<void> {
  return delay(clock, delayMs, signal).catch(() => {});
}

/** A timer may fire this much too early, measured by the wall clock. */
const EARLY_MS = 5;

/**
 * Returns the time until the wall clock shows the next multiple of `periodMs`. Periodic work that
 * waits this long wakes up together, in all components of a machine.
 */
export function untilNextPeriod(clock: Clock, periodMs: number): number {
  return periodMs + EARLY_MS - ((clock.wallMs() + EARLY_MS) % periodMs);
}

/** The part of the platform's AbortSignal that `delay` uses. Pure projects do not see the whole type. */
export interface AbortSignalLike {
  readonly aborted: boolean;
  readonly reason: unknown;
  addEventListener(type: "abort", listener: () => void): void;
  removeEventListener(type: "abort", listener: () => void): void;
}
