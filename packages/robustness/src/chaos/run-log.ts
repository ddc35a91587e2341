/** Records the events and violations of a run on real processes, for the reports. */
import type { Clock } from "@sagong/base";
import type { Violation } from "../history/history.ts";
import type { TraceEvent } from "../trace/trace.ts";

/** Maximum number of violations that become events. Further violations are only listed. */
const VIOLATION_EVENTS_MAX = 20;

export class RunLog {
  readonly trace: TraceEvent[] = [];
  readonly violations: Violation[] = [];
  /** Its monotonic time starts with the run. The trace and the history share it. */
  readonly clock: Clock;
  readonly #print: (line: string) => void;
  #pair = 0;

  constructor(clock: Clock, print: (line: string) => void = () => {}) {
    const startMs = clock.monotonicMs();
    this.clock = { ...clock, monotonicMs: () => clock.monotonicMs() - startMs };
    this.#print = print;
  }

  nowMs(): number {
    return this.clock.monotonicMs();
  }

  add(event: Omit<TraceEvent, "atMs">): void {
    this.trace.push({ atMs: Math.round(this.nowMs()), ...event });
  }

  /** Adds a line that concerns the whole run. */
  say(text: string): void {
    this.add({ kind: "process", text });
    this.#print(text);
  }

  /** Records the start of a fault. Call the returned function when the fault ends. */
  begin(fault: string): () => void {
    const pair = ++this.#pair;
    this.add({ kind: "fault", text: fault, phase: "begin", pair });
    return () => this.add({ kind: "fault", text: fault, phase: "end", pair });
  }

  recordViolation(violation: Violation): void {
    const { atMs = this.nowMs() } = violation;
    this.violations.push({ ...violation, atMs });
    if (this.violations.length > VIOLATION_EVENTS_MAX) return;
    const text = `${violation.guarantee}: ${violation.text}`;
    // The checkers report at the end of the run, and the trace is ordered by time.
    const place = this.trace.findLastIndex((event) => event.atMs <= atMs) + 1;
    this.trace.splice(place, 0, { atMs, kind: "violation", text });
    this.#print(`VIOLATED ${text}`);
  }
}
