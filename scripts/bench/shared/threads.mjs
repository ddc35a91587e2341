// @ts-check
/** The CPU time and wake-ups of single threads. The busiest thread limits a load on a machine with more cores. */
import { readdirSync } from "node:fs";
import { read } from "../../verify/soak/measure.mjs";

/**
 * Starts a measurement of these processes.
 * @param {readonly number[]} pids
 * @returns {() => number} the microseconds that their busiest thread has used since; NaN without /proc
 */
export function watchBusiestThread(pids) {
  if (process.platform !== "linux") return () => Number.NaN;
  const before = new Map(pids.flatMap(threadMicros));
  return () =>
    Math.max(...pids.flatMap(threadMicros).map(([id, micros]) => micros - (before.get(id) ?? 0)));
}

/** The CPU time of the thread that runs JavaScript; NaN without /proc. @param {number} pid */
export function mainThreadMicros(pid) {
  return Number.parseInt(read(`/proc/${pid}/schedstat`) ?? "", 10) / 1_000;
}

/** Sums the voluntary context switches of the process's threads. @param {number} pid */
export function countWakeUps(pid) {
  return readThreads(pid, "status")
    .map(([, text]) => Number(/^voluntary_ctxt_switches:\s+(\d+)/m.exec(text)?.[1]))
    .reduce((sum, count) => sum + count, 0);
}

/** @param {number} pid @returns {[thread: string, micros: number][]} */
function threadMicros(pid) {
  return readThreads(pid, "schedstat").map(([id, text]) => [id, Number.parseInt(text, 10) / 1_000]);
}

/** @param {number} pid @param {string} file @returns {[thread: string, text: string][]} */
function readThreads(pid, file) {
  return readdirSync(`/proc/${pid}/task`).flatMap((id) => {
    const text = read(`/proc/${pid}/task/${id}/${file}`);
    return text === undefined ? [] : [[id, text]]; // The thread has just ended.
  });
}
