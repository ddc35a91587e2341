/** Waits for a condition, never for a fixed time. */

const POLL_MS = 50;
const PAUSE_MS_MAX = 2_000;
/** During a long wait, each pause is this many times as long as the last attempt. */
const PAUSE_FACTOR = 3;

/**
 * Retries until `attempt` no longer throws. Rejects with the last error and with `what`.
 *
 * Many attempts start a program such as kubectl. Without longer pauses after such attempts, a
 * waiting test would take a whole core away from the cluster under test.
 */
export async function retryUntil<T>(
  what: string,
  limitMs: number,
  attempt: () => Promise<T>,
  pollMs: number = POLL_MS,
): Promise<T> {
  const startedMs = performance.now();
  for (;;) {
    const attemptedMs = performance.now();
    try {
      return await attempt();
    } catch (error) {
      if (performance.now() - startedMs > limitMs) {
        throw new Error(`${what}: not within ${limitMs} ms`, { cause: error });
      }
    }
    const nowMs = performance.now();
    const restMs = Math.min(
      (nowMs - attemptedMs) * PAUSE_FACTOR,
      (nowMs - startedMs) / 2,
      PAUSE_MS_MAX,
    );
    await new Promise((resolve) => setTimeout(resolve, Math.max(pollMs, restMs)));
  }
}
