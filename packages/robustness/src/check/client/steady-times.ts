/** The time limits of the shipped client. They hold while it can reach a working majority. */

/** A period with a working majority, in which no trouble begins or ends. */
export interface SteadyTime {
  readonly fromMs: number;
  toMs: number;
  /** Time in which a client must have left a bad member: three election timeouts and a second. */
  failoverMs: number;
  /** Time that the client may need for one step at a good member. */
  stepMs: number;
  /** If the period began with the loss of a leader in a sound cluster: the next leader and its followers. */
  survivors?: readonly string[];
}

/**
 * The time by which the client must have reacted to something of `sinceMs`; `Infinity` if there is none.
 * A call that began at `calledMs` cannot have noticed a bad member before.
 */
export function deadlineAfter(
  sinceMs: number,
  times: readonly SteadyTime[],
  { graceMs = 0, calledMs = 0 }: { readonly graceMs?: number; readonly calledMs?: number } = {},
): number {
  for (const { fromMs, toMs, failoverMs, stepMs } of times) {
    const movedMs = Math.max(fromMs, calledMs) + failoverMs;
    const deadlineMs = Math.max(movedMs, sinceMs + stepMs) + graceMs;
    if (deadlineMs <= toMs) return deadlineMs;
  }
  return Infinity;
}
