/**
 * The environment of everything that is simulated: one time, one queue of events, one source of
 * random numbers. Nothing in a world runs in parallel, and nothing depends on the real machine, so
 * that a run follows from its seed.
 *
 * W1 events are ordered by time and then by scheduling. All promises settle between two events.
 * W2 each stream of random numbers has a name. Using one stream does not affect the others.
 */
import type { Random, Timer } from "@sagong/base";
import type { Trace } from "../trace/trace.ts";

export interface World {
  /** True simulated time since the run began. Members see it through their own clocks. */
  readonly nowMs: number;
  readonly trace: Trace;
  /** Runs `callback` once after `delayMs` of true time. Fractions are allowed; negative values are not. */
  after(delayMs: number, callback: () => void): Timer;
  /** Runs `callback` as a separate event at the present time, after all waiting ones. */
  defer(callback: () => void): void;
  /** A separate stream of random numbers that follows from the seed and the name. */
  chance(name: string): Random;
}
