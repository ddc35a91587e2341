/** Counts the faults that clients noticed: without requests a fault shows little. */
import type { ScheduledFault } from "../faults/fault.js";
import type { Operation } from "../history/history.js";

/** Minimum time in which the effects of a short fault are visible: that of an election. */
const AFTERMATH_MS = 1_000;

/** The number of faults during which, or shortly after which, an operation was in progress. */
export function countNoticedFaults(
  schedule: readonly ScheduledFault[],
  operations: readonly Pick<Operation, "calledMs" | "returnedMs">[],
): number {
  return schedule.filter(({ atMs, durationMs }) => {
    const untilMs = atMs + Math.max(durationMs, AFTERMATH_MS);
    return operations.some(
      ({ calledMs, returnedMs = Number.POSITIVE_INFINITY }) =>
        calledMs <= untilMs && returnedMs >= atMs,
    );
  }).length;
}
