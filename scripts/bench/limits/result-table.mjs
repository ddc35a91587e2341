// @ts-check
/** Decides which benchmark results fail, and formats the table for the terminal and the docs. */

/** The longest time for which one request may keep others waiting. */
const MAX_WAIT_MS = 250;
/**
 * A request of ten times the size may use this many times the CPU. A quadratic algorithm would use
 * 100 times.
 */
const MAX_GROWTH = 30;
/** Shorter times are mostly noise, so growth is computed from at least this time. */
const NOISE_MS = 5;
const MIB = 1024 * 1024;

/**
 * @typedef {import("./probe.mjs").Figures
 *   & { size: number, status: number, refusal: string, waitMs: number }} Point
 *
 * @typedef {object} Result
 * @property {string} name
 * @property {number | undefined} expected the status up to the limit; undefined: a success
 * @property {Point} usual
 * @property {Point} tenfold
 * @property {Point} tenth a tenth of the limit
 * @property {Point} limit
 * @property {Point | undefined} past
 *
 * @typedef {object} LimitsRecord
 * @property {import("../shared/machine.mjs").Machine} machine
 * @property {number} load load average of the last minute. Other work also increases CPU times
 * @property {readonly Result[]} results
 */

/** @param {Result} result */
const growthOf = ({ tenth, limit }) => limit.cpuMs / Math.max(tenth.cpuMs, NOISE_MS);

/** The reasons for which a row fails. @param {Result} result @returns {string[]} */
export function failuresOf(result) {
  const { expected, usual, tenfold, tenth, limit, past } = result;
  const failures = [usual, tenfold, tenth, limit]
    .filter(({ status }) => (expected === undefined ? status >= 300 : status !== expected))
    .map(({ size, status, refusal }) => `status ${status} at ${size}: ${refusal}`);
  if (growthOf(result) > MAX_GROWTH) failures.push("the growth is not linear");
  for (const { size, stretchMs } of past ? [limit, past] : [limit])
    if (stretchMs > MAX_WAIT_MS)
      failures.push(`${formatWhole(stretchMs)} ms without a turn at ${size}`);
  const namesLimit = /limit|maximum|at most|more than|budget/.test(past?.refusal ?? "");
  if (past && !([400, 413, 422].includes(past.status) && namesLimit))
    failures.push(`status ${past.status} past the limit: ${past.refusal}`);
  return failures;
}

export const COLUMNS = [
  "request: what is counted",
  "usual",
  "CPU",
  "CPU at 10×",
  "limit",
  "CPU",
  "growth",
  "MiB",
  "stretch",
  "wait",
  "past it",
  "CPU",
];

/** @param {Result} result */
export function cellsOf(result) {
  const { name, usual, tenfold, limit, past } = result;
  return [
    name,
    formatWhole(usual.size),
    usual.cpuMs.toFixed(1),
    tenfold.cpuMs.toFixed(1),
    formatWhole(limit.size),
    formatWhole(limit.cpuMs),
    formatWhole(growthOf(result)),
    formatWhole(limit.memoryBytes / MIB),
    formatWhole(Math.max(limit.stretchMs, past?.stretchMs ?? 0)),
    formatWhole(Math.max(limit.waitMs, past?.waitMs ?? 0)),
    past ? String(past.status) : "-",
    past ? formatWhole(past.cpuMs) : "-",
  ];
}

/** @param {number} value */
const formatWhole = (value) => Math.round(value).toLocaleString("en");
