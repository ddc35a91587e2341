/**
 * Reports what is missing before a test runner's time limit. The limit counts from the start of the
 * test, which is unknown here. A test may have spent some of its time before it waits, or even have
 * started its own cluster. The runner then ends it before our error appears.
 */
import { type Clock, errorText } from "@sagong/base";

/** Time limit of a test in vitest and jest, unless its user changes it. */
const USUAL_LIMIT_MS = 5_000;
/** Time between the report and the limit. The diagnosis itself also takes some time. */
const TELL_BEFORE_MS = 1_700;
/** Time that a test may spend before it waits, and still see the report. */
const SPENT_MS = 2_000;
/** Time of the report if there is no limit, as in node:test. */
const TELL_LATE_MS = 30_000;

export interface WarningSchedule {
  readonly clock: Clock;
  /** Start time of the cluster, on that clock. */
  readonly sinceMs: number;
  /** Time from the start to the report. */
  readonly tellAfterMs: number;
  /** Timeout of the work. */
  readonly timeoutMs: number;
  /** Rejects with an error that says what is missing. */
  readonly look: () => Promise<unknown>;
  readonly say: (text: string) => void;
}

/** Time from the start of a cluster to the report, by the runner that has started this process. */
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
 * SPENT_MS`. It comes earlier if the test may have started the cluster itself.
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
