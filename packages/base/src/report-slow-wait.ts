import type { Clock } from "./clock.ts";

const INTERVAL_MS = 5_000;

/** Waits for `work`. Calls `report` every five seconds in the meantime, so that a hang has a name. */
export async function reportSlowWait<T>(
  work: Promise<T> | T,
  clock: Clock,
  report: (waitedMs: number) => void,
): Promise<T> {
  const startMs = clock.monotonicMs();
  const onInterval = (): void => {
    report(Math.round(clock.monotonicMs() - startMs));
    timer = clock.schedule(INTERVAL_MS, onInterval);
  };
  let timer = clock.schedule(INTERVAL_MS, onInterval);
  try {
    return await work;
  } finally {
    timer.cancel();
  }
}
