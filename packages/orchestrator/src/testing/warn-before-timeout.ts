/**
 * Reports what a test is waiting for before the test runner's time limit expires. The limit counts
 * from the start of the test, which is unknown here. A test may use up some time before it waits,
 * for example to start its own cluster. The runner would then end the test before our error
 * appears.
 */
import { type Clock, errorText } from "@sagong/base";
import { READY_TIMEOUT_MS } from "../object-options.ts";

/** The default time limit for a test in vitest and jest. */
const USUAL_LIMIT_MS = 5_000;
/** Time between the report and the limit. The diagnosis itself also takes some time. */
const TELL_BEFORE_MS = 1_700;
/** A test that spends up to this long before it waits still sees the report. */
const SPENT_MS = 2_000;
/** The times for a program, and for a runner without a time limit, such as node:test. */
const WITHOUT_LIMIT: RunnerTimes = { tellAfterMs: 30_000, timeoutMs: 60_000 };

export interface WarningSchedule {
  readonly clock: Clock;
  /** The cluster's start time, measured on `clock`. */
  readonly sinceMs: number;
  /** Time from the start to the report. */
  readonly tellAfterMs: number;
  /** Timeout of the work. */
  readonly timeoutMs: number;
  /** Rejects with an error that says what is missing. */
  readonly look: () => Promise<unknown>;
  readonly say: (text: string) => void;
}

export interface RunnerTimes {
  /** Delay from a cluster's start to the report. */
  readonly tellAfterMs: number;
  /** Default timeout of `ready()` and `url()`. */
  readonly timeoutMs: number;
}

/** Returns the times that fit the time limit of the test runner that started this process. */
export function runnerTimes(
  env: Readonly<Record<string, string | undefined>>,
  nodeFlags: readonly string[],
): RunnerTimes {
  // `node --test` passes its flags on to each test file. The value 0 means no limit.
  const [, flag = 0] = /^--test-timeout[=\n](\d+)$/m.exec(nodeFlags.join("\n")) ?? [];
  const hasUsualLimit = env["VITEST"] !== undefined || env["JEST_WORKER_ID"] !== undefined;
  const limitMs = hasUsualLimit ? USUAL_LIMIT_MS : Number(flag);
  if (limitMs === 0) return WITHOUT_LIMIT;
  return {
    tellAfterMs: limitMs - TELL_BEFORE_MS,
    timeoutMs: Math.max(READY_TIMEOUT_MS, limitMs - (USUAL_LIMIT_MS - READY_TIMEOUT_MS)),
  };
}

/**
 * Settles like `work`. The report comes after a third of the timeout, but not before `tellAfterMs -
 * SPENT_MS`. If the test may have started the cluster itself, the report comes earlier.
 */
export async function warnBeforeTimeout<T>(
  work: Promise<T>,
  { clock, sinceMs, tellAfterMs, timeoutMs, look, say }: WarningSchedule,
): Promise<T> {
  const ofStartMs = sinceMs + tellAfterMs - clock.monotonicMs();
  const ofWorkMs = Math.max(timeoutMs / 3, tellAfterMs - SPENT_MS);
  const leftMs = ofStartMs > 0 ? Math.min(ofStartMs, ofWorkMs) : ofWorkMs;
  let isWaiting = true;
  const timer = clock.schedule(leftMs, () => {
    look().catch((error: unknown) => {
      if (isWaiting) say(`Still waiting: ${errorText(error)}`);
    });
  });
  try {
    return await work;
  } finally {
    isWaiting = false;
    timer.cancel();
  }
}
