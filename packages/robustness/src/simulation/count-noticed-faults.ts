/** Counts the faults that clients noticed. A fault reveals little if no requests are running. */
import type { ScheduledFault } from "../faults/fault.ts";
import type { Operation } from "../history/history.ts";

/**
 * A short fault's effects are visible for at least this long, which is the duration of an election.
 */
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
