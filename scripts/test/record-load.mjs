// @ts-check
/** Records the machine's load during a test run, so that a slow machine can be told from a hang. */
import { appendFileSync, readFileSync } from "node:fs";
import { availableParallelism, freemem, loadavg } from "node:os";

const INTERVAL_MS = 2_000;

/**
 * Appends a line to `file` at each interval. Returns the function that stops this.
 * @param {string} file @returns {() => void}
 */
export function recordLoad(file) {
  const record = () => appendFileSync(file, `${new Date().toISOString()} ${describeLoad()}\n`);
  record();
  const timer = setInterval(record, INTERVAL_MS);
  return () => clearInterval(timer);
}

/** @returns {string} */
function describeLoad() {
  return [
    `cores=${availableParallelism()}`,
    `load=${loadavg()[0]?.toFixed(1)}`,
    `freeMiB=${Math.round(freemem() / 2 ** 20)}`,
    ...["cpu", "io", "memory"].flatMap(describePressure),
  ].join(" ");
}

/**
 * Returns the share of the last ten seconds in which some process waited for the resource.
 * @param {string} resource @returns {string[]}
 */
function describePressure(resource) {
  try {
    const [, percent] =
      /avg10=(\d+)/.exec(readFileSync(`/proc/pressure/${resource}`, "utf8")) ?? [];
    return [`${resource}Wait=${percent}%`];
  } catch {
    return []; // Only some Linux kernels report it.
  }
}
