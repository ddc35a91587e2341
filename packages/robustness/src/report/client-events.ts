import { describeCall } from "../check/describe-operation.ts";
import type { History } from "../history/history.ts";
import type { TraceEvent } from "../trace/trace.ts";

/**
 * Adds client calls to a run's events. Each call is placed at the time of its answer, or at its
 * start if it got no answer.
 */
export function addClientEvents(
  events: readonly TraceEvent[],
  history: History | undefined,
): readonly TraceEvent[] {
  if (history === undefined) return events;
  const calls = history.operations.map((operation): TraceEvent => {
    const { client, member, calledAt, returnedAt, calledMs, returnedMs } = operation;
    return {
      atMs: returnedMs ?? calledMs,
      kind: "client",
      who: client,
      to: member,
      phase: returnedMs === undefined ? "lost" : "end",
      // These moments match the ones that checkers print in violations.
      text: `[${calledAt}, ${returnedAt ?? "?"}] ${describeCall(operation)}`,
    };
  });
  // Sorting is stable, so events with the same time keep their order.
  return [...events, ...calls].toSorted((a, b) => a.atMs - b.atMs);
}
