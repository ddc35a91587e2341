/** Adapts a previously read timeline row to another period. Pure. */
import type { TimelineMark, TimelineRow } from "../protocol/timeline.ts";

interface TimeRange {
  readonly fromMs: number;
  readonly toMs: number;
}

/**
 * `readMs`: end of the period for which the row was read. States that lasted until then are assumed
 * to continue.
 */
export function rowInRange(
  row: TimelineRow,
  readMs: number,
  { fromMs, toMs }: TimeRange,
): TimelineRow {
  const end = (ms: number): number => (ms === readMs ? toMs : ms);
  const withRollout = (mark: TimelineMark): TimelineMark => {
    if (mark.kind !== "change" || !mark.rollout || mark.rollout.isDone) return mark;
    return { ...mark, rollout: { ...mark.rollout, toMs: end(mark.rollout.toMs) } };
  };
  return {
    ...row,
    periods: row.periods
      .map((period) => ({
        ...period,
        fromMs: Math.max(period.fromMs, fromMs),
        toMs: end(period.toMs),
      }))
      .filter((period) => period.toMs > period.fromMs),
    marks: row.marks.filter(({ atMs }) => atMs >= fromMs).map(withRollout),
  };
}
