/**
 * Advances a VirtualClock and lets promises settle in between. For components that wait for both.
 */
import type { VirtualClock } from "@sagong/base";

/** Number of event loop turns needed for all pending in-memory work to finish. */
const TURNS = 4;

/** Waits for all work that can finish without advancing the clock. */
export async function settle(): Promise<void> {
  for (let turn = 0; turn < TURNS; turn++) {
    await new Promise((resolve) => setImmediate(resolve));
  }
}

/**
 * Advances the clock by `durationMs`, timer by timer. After each timer all resulting work is done.
 */
export async function advanceClock(clock: VirtualClock, durationMs: number): Promise<void> {
  const untilMs = clock.monotonicMs() + durationMs;
  await settle();
  for (;;) {
    const nextMs = clock.nextAtMs();
    if (nextMs === undefined || nextMs > untilMs) break;
    clock.advance(Math.max(0, nextMs - clock.monotonicMs()));
    await settle();
  }
  clock.advance(untilMs - clock.monotonicMs());
  await settle();
}

/**
 * Advances the clock until `condition` is true. Rejects if that takes longer than `limitMs` of
 * virtual time.
 */
export async function advanceClockUntil(
  clock: VirtualClock,
  condition: () => boolean | Promise<boolean>,
  limitMs = 60_000,
): Promise<void> {
  const untilMs = clock.monotonicMs() + limitMs;
  await settle();
  while (!(await condition())) {
    const nextMs = clock.nextAtMs();
    if (nextMs === undefined || nextMs > untilMs) {
      throw new Error(
        `The condition did not come about within ${limitMs} ms: ${String(condition)}`,
      );
    }
    clock.advance(Math.max(0, nextMs - clock.monotonicMs()));
    await settle();
  }
}

/** Advances the clock until `promise` settles, and returns its result. */
export async function advanceUntilSettled<T>(clock: VirtualClock, promise: Promise<T>): Promise<T> {
  let done = false;
  const settled = promise.finally(() => {
    done = true;
  });
  settled.catch(() => {}); // The caller receives the error below.
  await advanceClockUntil(clock, () => done);
  return settled;
}
