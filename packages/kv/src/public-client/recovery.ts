/** The retry loop of mirrors, registrations and leaderships. */
import { backoffMs, type BackoffPolicy, type Clock, sleep } from "@sagong/base";

/** Options of calls that recover from failures by themselves. */
export interface RecoveryOptions {
  /** Called with each failure, before the client tries again. Use it for your log. */
  readonly onError?: ((error: Error) => void) | undefined;
  /** Ends it for good. */
  readonly signal?: AbortSignal | undefined;
}

const MAX_DELAY_MS = 1_000;
const DELAYS: BackoffPolicy = { firstMs: 25, maxMs: MAX_DELAY_MS };

/** Runs `attempt` again after each failure, until it succeeds or the signal is aborted. Never rejects. */
export async function keepTrying(
  clock: Clock,
  { signal, onError }: RecoveryOptions,
  attempt: () => Promise<void>,
): Promise<void> {
  let failures = 0;
  while (!signal?.aborted) {
    const beganMs = clock.monotonicMs();
    try {
      return await attempt();
    } catch (error) {
      if (signal?.aborted) return;
      failures = clock.monotonicMs() - beganMs > MAX_DELAY_MS ? 1 : failures + 1;
      notify(onError, error instanceof Error ? error : new Error(String(error)));
      await sleep(clock, backoffMs(DELAYS, failures), signal);
    }
  }
}

/** Calls a program's listener. Its exception is uncaught, like that of an event listener. */
export function notify<Args extends unknown[]>(
  listener: ((...args: Args) => void) | undefined,
  ...args: Args
): void {
  try {
    listener?.(...args);
  } catch (error) {
    queueMicrotask(() => {
      throw error;
    });
  }
}

/** Aborted when one of the given signals is. */
export function anySignal(...signals: readonly (AbortSignal | undefined)[]): AbortSignal {
  return AbortSignal.any(signals.filter((signal) => signal !== undefined));
}
