// @ts-check
/** Medians, quantiles and ratios of a few numbers. NaN means "unknown" and is ignored. */

/** @param {readonly number[]} values @returns {number} NaN if there are no values */
export function median(values) {
  const sorted = values.filter((value) => !Number.isNaN(value)).toSorted((a, b) => a - b);
  const [low, high] = [sorted[(sorted.length - 1) >> 1], sorted[sorted.length >> 1]];
  return ((low ?? Number.NaN) + (high ?? Number.NaN)) / 2;
}

/**
 * @param {readonly number[]} values
 * @param {number} share for example 0.99
 * @returns {number} NaN if there are no values
 */
export function quantile(values, share) {
  const sorted = values.filter((value) => !Number.isNaN(value)).toSorted((a, b) => a - b);
  const at = Math.max(0, Math.ceil(share * sorted.length) - 1);
  return sorted[at] ?? Number.NaN;
}

/**
 * Returns how much better `ours` is than `theirs`. A result above 1 means that `ours` is better,
 * whether the figure should be high or low.
 * @param {number} ours
 * @param {number} theirs
 * @param {"more" | "less"} better
 */
export function ratioOf(ours, theirs, better) {
  return better === "more" ? ours / theirs : theirs / ours;
}
