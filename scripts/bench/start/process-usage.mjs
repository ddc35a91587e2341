// @ts-check
/** The kernel's counters for each process of a running `sagong start`. Linux only. */
import { childrenOf, componentOf, entries, read } from "../../verify/soak/measure.mjs";

const KIB = 1024;
/** The unit of CPU time in /proc. */
const TICK_MS = 10;

/**
 * `memoryMiB` is the proportional set size, so a shared page counts once in a sum. `cpuMs` includes
 * children that have ended. `wakeUps` are the voluntary context switches of all threads.
 * `writtenKiB` is what the process has sent to the disk, in whole pages.
 * @typedef {{ memoryMiB: number, cpuMs: number, wakeUps: number, writtenKiB: number }} Usage
 */

/** @param {number} pid of the supervisor @returns {Record<string, Usage>} */
export function readUsage(pid) {
  return Object.fromEntries(
    [pid, ...childrenOf(pid)].flatMap((one) => {
      const name = componentOf(one);
      return name === undefined ? [] : [[name, usageOf(one)]];
    }),
  );
}

/** @param {number} pid @returns {Usage} */
function usageOf(pid) {
  const field = (/** @type {string} */ file, /** @type {string} */ name) =>
    Number(new RegExp(`^${name}:\\s+(\\d+)`, "m").exec(read(`/proc/${pid}/${file}`) ?? "")?.[1]);
  // proc(5): utime, stime, cutime and cstime are fields 14 to 17. Field 2 is in parentheses.
  const stat = read(`/proc/${pid}/stat`) ?? "";
  const ticks = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  const switches = entries(`/proc/${pid}/task`).map(
    (thread) => field(`task/${thread}/status`, "voluntary_ctxt_switches") || 0,
  );
  return {
    memoryMiB: field("smaps_rollup", "Pss") / KIB,
    cpuMs: sum(ticks.slice(11, 15).map(Number)) * TICK_MS,
    wakeUps: sum(switches),
    writtenKiB: field("io", "write_bytes") / KIB,
  };
}

/** @param {readonly number[]} values */
export function sum(values) {
  return values.reduce((total, value) => total + value, 0);
}
