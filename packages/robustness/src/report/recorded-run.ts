import type { History, Violation } from "../history/history.ts";
import type { TraceEvent } from "../trace/trace.ts";

/** A run as the reports show it. It may come from the simulator or from real processes. */
export interface RecordedRun {
  /** The run in one line: `seed 42, 3 members`. */
  readonly title: string;
  /** The names of the lanes, in order. */
  readonly members: readonly string[];
  /** Ordered by time. */
  readonly events: readonly TraceEvent[];
  readonly violations: readonly Violation[];
  readonly durationMs: number;
  /** The client history. By default, client calls are taken from the events. */
  readonly history?: History;
  /** The most important facts for a reader, by name: seed, digest, the command that repeats the run. */
  readonly facts?: readonly (readonly [name: string, value: string])[];
  /** The (reduced) schedule of faults, with one line each. */
  readonly schedule?: readonly string[];
}
