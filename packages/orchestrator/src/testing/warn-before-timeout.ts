/**
 * Reports what a test is waiting for before the test runner's time limit expires. The limit counts
 * from the start of the test, which is unknown here. A test may use up some time before it waits,
 * for example to start its own cluster. The runner would then end the test before our error
 * appears.
 */
import { type Clock, errorText } from "@sagong/base";

/** The default time limit for a test in vitest and jest. */
const USUAL_LIMIT_MS = 5_000;
/** Time between the report and the limit. The diagnosis itself also takes some time. */
const TELL_BEFORE_MS = 1_700;
/** A test that spends up to this long before it waits still sees the report. */
const SPENT_MS = 2_000;
/** Delay before the report if the runner has no time limit, as in node:test. */
const TELL_LATE_MS = 30_000;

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

/**
 * Returns the delay from a cluster's start to the report. The delay depends on the test runner that
 * started this process.
 */
export function reportTimeMs(
  env: Readonly<Record<string, string | undefined>>,
  nodeFlags: readonly string[],
): number {
  if (env["VITEST"] !== undefined || env["JEST_WORKER_ID"] !== undefined)
    return USUAL_LIMIT_MS - TELL_BEFORE_MS;
  // `node --test` passes its flags on to each test file.
  const [, limit] = /^--test-timeout[=\n](\d+)$/m.exec(nodeFlags.join("\n")) ?? [];
  return limit === undefined ? TELL_LATE_MS : Number(limit) - TELL_BEFORE_MS;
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
