/**
 * The clock of one member's machine: a monotonic time whose rate may be wrong (drift), and a wall
 * time that may also be wrong (skew) and change while the member runs (jumps). Timers use the
 * monotonic time, as in an operating system.
 *
 * The clock belongs to the machine, so it outlives the member's processes. Timers belong to a
 * process. They go through its gate, which holds them while the process is paused and drops them
 * when it is dead.
 *
 * K1 `monotonicMs` never goes back, regardless of changes to the rate and the wall time.
 */
import { assert, type Clock, type Timer } from "@sagong/base";
import type { ProcessGate } from "../world/process-gate.ts";
import type { World } from "../world/world.ts";

/** All members share this epoch, so that their wall times differ only by their skews. */
const EPOCH_MS = Date.UTC(2026, 0, 1);
/**
 * Limits for the rate. No real clock is this far off, so a rate outside the limits is a bug in the
 * caller.
 */
const RATE_MIN = 0.1;
const RATE_MAX = 10;

export class MemberClock {
  readonly #world: World;
  /** The times at which the current rate began. */
  #sinceTrueMs: number;
  #sinceMonotonicMs: number;
  #rate = 1;
  #wallOffsetMs = 0;

  /** `uptimeMs`: how long the machine has been running. Different values give the members different clocks. */
  constructor(world: World, uptimeMs = 0) {
    this.#world = world;
    this.#sinceTrueMs = world.nowMs;
    this.#sinceMonotonicMs = uptimeMs;
    this.#wallOffsetMs = EPOCH_MS - uptimeMs;
  }

  wallMs(): number {
    return Math.floor(this.#wallOffsetMs + this.monotonicMs());
  }

  monotonicMs(): number {
    return this.#sinceMonotonicMs + (this.#world.nowMs - this.#sinceTrueMs) * this.#rate;
  }

  /** Milliseconds of this clock per true millisecond. */
  get rate(): number {
    return this.#rate;
  }

  /** Sets the drift from now on. Running timers keep their original true time. */
  setRate(rate: number): void {
    assert(rate >= RATE_MIN && rate <= RATE_MAX, `a clock's rate of ${rate} is no drift`);
    this.#sinceMonotonicMs = this.monotonicMs();
    this.#sinceTrueMs = this.#world.nowMs;
    this.#rate = rate;
  }

  /** Moves the wall time forwards or backwards. The monotonic time does not change. */
  jumpWall(byMs: number): void {
    this.#wallOffsetMs += byMs;
  }

  /** The clock for a process on this machine. */
  of(gate: ProcessGate): Clock {
    // The world's time stands still within an event, but the process sees its blocking reads.
    return {
      wallMs: () => this.wallMs(),
      monotonicMs: () => this.monotonicMs() + gate.blockedMs * this.#rate,
      schedule: (delayMs: number, callback: () => void): Timer =>
        gate.after(gate.blockedMs + Math.max(0, delayMs) / this.#rate, callback),
    };
  }
}
