/** The part of the timeline that is shown: where it begins, how it zooms, and its ticks. Pure. */
import type { Timeline, TimelineRow } from "../protocol/timeline.ts";

export interface TimeView {
  readonly fromMs: number;
  readonly toMs: number;
}

/** Changes are dated to the second. */
export const MIN_VIEW_MS = 10_000;
const MIN_FITTED_MS = 60_000;
/** Room before the first mark, as a share of the view. */
const MARGIN = 0.04;
const TICK_STEPS_MS = [
  1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1_800, 3_600, 10_800, 21_600,
].map((seconds) => seconds * 1_000);

/** From just before the first thing that happened, to the end. The whole period if nothing did. */
export function fitToData({ fromMs, toMs, rows }: Timeline): TimeView {
  const times = rows.flatMap(({ marks, periods }) => [
    ...marks.map(({ atMs }) => atMs),
    ...periods.map((period) => period.fromMs),
  ]);
  const firstMs = times.reduce((first, ms) => (ms > fromMs && ms < first ? ms : first), Infinity);
  if (firstMs === Infinity) return { fromMs, toMs };
  const lengthMs = Math.max(MIN_FITTED_MS, (toMs - firstMs) * (1 + MARGIN));
  return { fromMs: Math.max(fromMs, toMs - lengthMs), toMs };
}

/** Moves and resizes a view so that it lies within `whole` and is not too short. */
export function keepWithin(view: TimeView, whole: TimeView): TimeView {
  const wantedMs = Math.max(MIN_VIEW_MS, view.toMs - view.fromMs);
  const lengthMs = Math.min(wantedMs, whole.toMs - whole.fromMs);
  const fromMs = Math.min(Math.max(view.fromMs, whole.fromMs), whole.toMs - lengthMs);
  return { fromMs, toMs: fromMs + lengthMs };
}

/** Multiplies the length. A view that reaches the end stays there; others keep their middle. */
export function zoomView({ fromMs, toMs }: TimeView, factor: number, whole: TimeView): TimeView {
  const lengthMs = Math.max(MIN_VIEW_MS, (toMs - fromMs) * factor);
  const endMs = toMs >= whole.toMs ? toMs : (fromMs + toMs + lengthMs) / 2;
  return keepWithin({ fromMs: endMs - lengthMs, toMs: endMs }, whole);
}

/** Moves the view by a share of its length. */
export function panView({ fromMs, toMs }: TimeView, share: number, whole: TimeView): TimeView {
  const stepMs = (toMs - fromMs) * share;
  return keepWithin({ fromMs: fromMs + stepMs, toMs: toMs + stepMs }, whole);
}

/** At most `count` round times. `zoneMs` is the local time's offset from UTC. */
export function ticksOf(
  { fromMs, toMs }: TimeView,
  count: number,
  zoneMs: number,
): { readonly times: readonly number[]; readonly stepMs: number } {
  const stepMs = TICK_STEPS_MS.find((step) => (toMs - fromMs) / step <= count) ?? 43_200_000;
  const times: number[] = [];
  for (let ms = Math.ceil((fromMs + zoneMs) / stepMs) * stepMs - zoneMs; ms <= toMs; ms += stepMs)
    times.push(ms);
  return { times, stepMs };
}

/** The rows that have something in the view, with only that. */
export function rowsInView(
  rows: readonly TimelineRow[],
  { fromMs, toMs }: TimeView,
): readonly TimelineRow[] {
  return rows
    .map((row) => ({
      ...row,
      periods: row.periods.filter((period) => period.toMs > fromMs && period.fromMs < toMs),
      marks: row.marks.filter(({ atMs }) => atMs >= fromMs && atMs <= toMs),
    }))
    .filter(({ periods, marks }) => periods.length + marks.length > 0);
}
