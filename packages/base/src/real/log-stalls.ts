/** Logs stalls of the event loop, with figures that tell a busy machine from a busy process. */
import { readFileSync } from "node:fs";
import type { Clock } from "../clock.js";
import type { Logger } from "../logger.js";
import { backgroundClock } from "./real-clock.js";

const CHECK_MS = 500;
/** The store's default election timeout. Shorter stalls make no request fail. */
const STALL_MS_MIN = 1_000;
/** Nanoseconds that the main thread has run, and has waited for a processor. */
const SCHEDULER_STATS = "/proc/self/schedstat";

interface CpuTimes {
  readonly cpuMs: number;
  readonly cpuWaitMs: number;
}

/** Logs each stall after it has ended. Returns the function that stops the checks. */
export function logStalls(
  logger: Logger,
  clock: Clock = backgroundClock(),
  readTimes: () => CpuTimes | undefined = readCpuTimes,
): () => void {
  let checkedMs = clock.monotonicMs();
  let before = readTimes();
  let timer = clock.schedule(CHECK_MS, check);
  return () => timer.cancel();

  function check(): void {
    const nowMs = clock.monotonicMs();
    const stalledMs = Math.round(nowMs - checkedMs - CHECK_MS);
    const after = readTimes();
    if (stalledMs >= STALL_MS_MIN) {
      logger.warn("the event loop has stalled", {
        stalledMs,
        cpuMs: before && after && Math.round(after.cpuMs - before.cpuMs),
        cpuWaitMs: before && after && Math.round(after.cpuWaitMs - before.cpuWaitMs),
      });
    }
    checkedMs = nowMs;
    before = after;
    timer = clock.schedule(CHECK_MS, check);
  }
}

function readCpuTimes(): CpuTimes | undefined {
  try {
    const [runNs, waitNs] = readFileSync(SCHEDULER_STATS, "latin1").split(" ");
    return { cpuMs: Number(runNs) / 1e6, cpuWaitMs: Number(waitNs) / 1e6 };
  } catch {
    return undefined; // Only Linux has the file, and the process may have no descriptor left.
  }
}
