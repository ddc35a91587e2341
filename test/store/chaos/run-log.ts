/** Records the events and violations of a run for the reports, and prints them as progress. */
import type { TraceEvent, Violation } from "@sagong/robustness";
import type { Progress } from "./progress.ts";

/** Maximum number of violations that are printed. Further violations are only counted. */
const VIOLATIONS_TOLD_MAX = 20;

export class RunLog {
  readonly trace: TraceEvent[] = [];
  readonly violations: Violation[] = [];
  readonly #startMs = performance.now();
  readonly #progress: Progress;
  #pair = 0;

  constructor(progress: Progress) {
    this.#progress = progress;
  }

  /** Monotonic time since the start of the run. */
  nowMs(): number {
    return performance.now() - this.#startMs;
  }

  add(event: Omit<TraceEvent, "atMs">): void {
    this.trace.push({ atMs: Math.round(this.nowMs()), ...event });
  }

  /** Adds a line that concerns the whole run. */
  say(text: string): void {
    this.add({ kind: "process", text });
    this.#progress.line(text);
  }

  /** Records the start of a fault. Call the returned function when the fault ends. */
  begin(fault: string): () => void {
    const pair = ++this.#pair;
    this.add({ kind: "fault", text: fault, phase: "begin", pair });
    return () => this.add({ kind: "fault", text: fault, phase: "end", pair });
  }

  recordViolation(violation: Violation): void {
    this.violations.push({ atMs: this.nowMs(), ...violation });
    if (this.violations.length > VIOLATIONS_TOLD_MAX) return;
    const text = `${violation.guarantee}: ${violation.text}`;
    this.add({ kind: "violation", text });
    this.#progress.line(`VIOLATED ${text}`);
  }
}
