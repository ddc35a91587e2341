// @ts-check
/**
 * Distinguishes growth from ordinary fluctuation. The first part of a run, the learning phase,
 * measures the usage of each resource. That usage gives a bound, which the end of the run must not
 * exceed.
 */
import { median } from "../../bench/shared/statistics.mjs";

/** Share of the learning time that is ignored, because caches fill during it. */
const WARM_UP = 0.25;
/** Allowed growth above the highest learned value, because load and timing vary. */
const SLACK = 0.2;
/**
 * The final fraction of the run that is compared with the bound. A single high sample does not
 * count.
 */
const END = 0.1;

/**
 * @typedef {object} Sample
 * @property {number} minute
 * @property {Readonly<Record<string, number>>} values by name of the resource
 *
 * @typedef {object} Verdict
 * @property {string} name
 * @property {number} learned highest value while learning
 * @property {number} bound
 * @property {number} end median of the last samples
 * @property {boolean} hasGrown
 */

/**
 * Compares the end of a run with the bound that its beginning set. A resource without a sample in
 * one of the two parts is left out.
 * @param {readonly Sample[]} samples
 * @param {{ learnMinutes: number, room: (name: string) => number }} options `room`: growth that is
 * always allowed, in the resource's unit
 * @returns {Verdict[]}
 */
export function checkBounds(samples, { learnMinutes, room }) {
  const last = samples.at(-1)?.minute ?? 0;
  const learning = samples.filter(
    ({ minute }) => minute >= learnMinutes * WARM_UP && minute <= learnMinutes,
  );
  const ending = samples.filter(
    ({ minute }) => minute > learnMinutes && minute >= last * (1 - END),
  );
  const names = new Set(samples.flatMap(({ values }) => Object.keys(values)));
  return [...names].toSorted().flatMap((name) => {
    const learned = Math.max(...valuesOf(learning, name));
    const end = median(valuesOf(ending, name));
    if (!Number.isFinite(learned) || Number.isNaN(end)) return [];
    const bound = learned * (1 + SLACK) + room(name);
    return [{ name, learned, bound, end, hasGrown: end > bound }];
  });
}

/** @param {readonly Sample[]} samples @param {string} name */
function valuesOf(samples, name) {
  return samples.flatMap(({ values }) => values[name] ?? []);
}
