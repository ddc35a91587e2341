// @ts-check
/** The CPU time of single threads. The busiest thread limits a load on a machine with more cores. */
import { readdirSync, readFileSync } from "node:fs";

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

/** @param {number} pid @returns {[thread: string, micros: number][]} */
function threadMicros(pid) {
  return readdirSync(`/proc/${pid}/task`).map((id) => {
    try {
      const nanos = Number.parseInt(readFileSync(`/proc/${pid}/task/${id}/schedstat`, "utf8"), 10);
      return [id, nanos / 1_000];
    } catch (error) {
      const { code } = /** @type {NodeJS.ErrnoException} */ (error);
      if (code === "ENOENT" || code === "ESRCH") return [id, 0]; // The thread has just ended.
      throw error;
    }
  });
}
