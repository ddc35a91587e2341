/** Waits for a condition, never for a fixed time. */

const POLL_MS = 50;

/** Retries until `attempt` no longer throws. Rejects with the last error and with `what`. */
export async function until<T>(
  what: string,
  limitMs: number,
  attempt: () => Promise<T>,
  pollMs: number = POLL_MS,
): Promise<T> {
  const endMs = performance.now() + limitMs;
  for (;;) {
    try {
      return await attempt();
    } catch (error) {
      if (performance.now() > endMs) {
        throw new Error(`${what}: not within ${limitMs} ms`, { cause: error });
      }
    }
    await new Promise((resolve) => setTimeout(resolve, pollMs));
  }
}
