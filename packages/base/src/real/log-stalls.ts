/** Logs stalls of the event loop, with figures that tell a busy machine from a busy process. */
import { type Clock, untilNextPeriod } from "../clock.ts";
import type { Logger } from "../logger.ts";
import { backgroundClock } from "./real-clock.ts";
import { tryReadText } from "./try-read-text.ts";

const CHECK_MS = 500;
/** The interval for a process that has used less than `QUIET_SHARE` of a processor. */
const QUIET_CHECK_MS = 1_000;
const QUIET_SHARE = 0.05;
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
  let waitMs = CHECK_MS;
  let timer = clock.schedule(waitMs, check);
  return () => timer.cancel();

  function check(): void {
    const nowMs = clock.monotonicMs();
    const stalledMs = Math.round(nowMs - checkedMs - waitMs);
    const after = readTimes();
    if (stalledMs >= STALL_MS_MIN) {
      logger.warn("the event loop has stalled", {
        stalledMs,
        cpuMs: before && after && Math.round(after.cpuMs - before.cpuMs),
        cpuWaitMs: before && after && Math.round(after.cpuWaitMs - before.cpuWaitMs),
      });
    }
    const usedMs = (after?.cpuMs ?? 0) - (before?.cpuMs ?? 0);
    const isQuiet = usedMs < QUIET_SHARE * (nowMs - checkedMs);
    checkedMs = nowMs;
    before = after;
    waitMs = untilNextPeriod(clock, isQuiet ? QUIET_CHECK_MS : CHECK_MS);
    timer = clock.schedule(waitMs, check);
  }
}

function readCpuTimes(): CpuTimes | undefined {
  // Only Linux has the file, and the process may have no descriptor left.
  const [runNs, waitNs] = tryReadText(SCHEDULER_STATS, "latin1")?.split(" ") ?? [];
  return runNs === undefined
    ? undefined
    : { cpuMs: Number(runNs) / 1e6, cpuWaitMs: Number(waitNs) / 1e6 };
}
