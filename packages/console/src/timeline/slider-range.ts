/**
 * Positions of the time slider. A position is an offset in seconds from now, so 0 is the present.
 * Pure.
 */

export interface SliderRange {
  /** The first position. A multiple of the step, so that the slider reaches both ends. */
  readonly min: number;
  /** Seconds between two positions. */
  readonly step: number;
}

const MINUTE = 60;
/** For a history up to this long, the slider has one position per second. */
const SHORT = 15 * MINUTE;

export function sliderRange(firstMs: number, nowMs: number): SliderRange {
  const seconds = Math.max(0, (nowMs - firstMs) / 1_000);
  const step = seconds > SHORT ? MINUTE : 1;
  // One position at least, so that the slider can be moved at all.
  return { min: -Math.max(1, Math.floor(seconds / step)) * step, step };
}

/** The slider position of a time. Only the present itself gets position 0. */
export function positionOf(atMs: number, nowMs: number, { min, step }: SliderRange): number {
  const steps = Math.round((nowMs - atMs) / 1_000 / step);
  return Math.max(min, -Math.max(1, steps) * step);
}
