/**
 * The timeout for starting a component. If the machine is idle, the component is stuck and waiting
 * longer does not help. If the machine is busy, the component may just be slow (on a small, loaded
 * or emulated computer) or may be reading a long log. Busy time therefore counts only towards a
 * much larger limit.
 */
import { existsSync, readFileSync } from "node:fs";
import { cpus } from "node:os";
import { type Clock, type Timer } from "@sagong/base";
import { type Deadline, TimeoutError } from "@sagong/client/objects";

export interface StartTimeoutOptions {
  readonly signal: AbortSignal;
  /**
   * Returns the machine's total CPU time up to `atMs`, counted from any fixed moment. By default,
   * the value is read from the system.
   */
  readonly workedMs?: (atMs: number) => number;
}

/** Maximum idle time. After that, waiting longer does not help. */
const IDLE_LIMIT_MS = 60_000;
/** Maximum total time, because other programs may keep the machine busy forever. */
const LIMIT_MS = 10 * 60_000;
const CHECK_MS = 1_000;
/**
 * The machine counts as busy when it uses more than this share of one CPU. A component uses at most
 * one CPU to read its log.
 */
const WORKING_SHARE = 0.5;

export function startTimeout(
  clock: Clock,
  { signal, workedMs = machineBusyMs }: StartTimeoutOptions,
): Deadline {
  const controller = new AbortController();
  const startedMs = clock.monotonicMs();
  let last = { atMs: startedMs, workedMs: workedMs(startedMs) };
  let idleMs = 0;
  let timer: Timer;
  const check = (): void => {
    const atMs = clock.monotonicMs();
    const now = { atMs, workedMs: workedMs(atMs) };
    const passedMs = atMs - last.atMs;
    if (now.workedMs - last.workedMs < passedMs * WORKING_SHARE) idleMs += passedMs;
    last = now;
    if (idleMs >= IDLE_LIMIT_MS || atMs - startedMs >= LIMIT_MS) {
      controller.abort(new TimeoutError());
    } else timer = clock.schedule(CHECK_MS, check);
  };
  timer = clock.schedule(CHECK_MS, check);
  return {
    signal: AbortSignal.any([signal, controller.signal]),
    hasPassed: () => controller.signal.aborted,
    cancel: () => timer.cancel(),
    [Symbol.dispose]: () => timer.cancel(),
  };
}

/** Everything except idle time. Waiting for a disk does not count as idle. */
function machineBusyMs(atMs: number): number {
  return cpus().reduce((sum, { times }) => sum + atMs - times.idle, throttledMs());
}

/** Files that contain a container's throttled time, for cgroup v2 and v1. */
const LIMIT_FILES: readonly string[] = ["/sys/fs/cgroup/cpu.stat", "/sys/fs/cgroup/cpu/cpu.stat"];

/**
 * Returns how long this container's CPU limit has paused its processes. During a pause the machine
 * looks idle, although the components have work.
 */
function throttledMs(): number {
  const file = LIMIT_FILES.find((path) => existsSync(path));
  return file === undefined ? 0 : parseThrottledMs(readFileSync(file, "utf8"));
}

/** Throttled time in milliseconds. Version 1 counts nanoseconds, version 2 microseconds. */
export function parseThrottledMs(text: string): number {
  const [, name, count] = /^throttled_(time|usec) (\d+)$/m.exec(text) ?? [];
  return Number(count ?? 0) / (name === "time" ? 1_000_000 : 1_000);
}
