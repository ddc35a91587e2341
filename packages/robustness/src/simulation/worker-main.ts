/**
 * The entry point of a `SimulationWorker` process, which runs simulations for its parent, one at a
 * time. No other file imports it. A mutant's loader hook may run first.
 */
import type { MeasuredResult, SimulateOptions } from "./simulation.ts";
import { simulate } from "./simulate.ts";

/** Number of stack frames in errors, for runs whose events are kept. */
const STACK_FRAMES = 10;
const MICROS_PER_MS = 1_000;

process.on("message", (options: SimulateOptions) => {
  // The other end of the channel only sends this type. Stack traces are disabled for normal runs:
  // half of the answers of a store with faults are refused calls, and their stack traces would cost
  // more than the calls.
  Error.stackTraceLimit = options.keepEvents === undefined ? 0 : STACK_FRAMES;
  const before = process.cpuUsage();
  void simulate(options).then((result) => {
    const { user, system } = process.cpuUsage(before);
    const measured: MeasuredResult = { ...result, cpuMs: (user + system) / MICROS_PER_MS };
    process.send?.(measured);
  });
});
// Ctrl-C is handled by the parent process, which still needs the current result.
process.on("SIGINT", () => {});
// The parent process is gone, so nobody needs the result.
process.once("disconnect", () => process.exit());
