import { type Clock, sleep } from "@sagong/base";
import type { ContainerRuntime } from "../runtime/runtime.ts";

export interface ExitWait {
  readonly runtime: Pick<ContainerRuntime, "listContainers" | "onChange">;
  readonly clock: Clock;
  /** Monotonic time at which the wait ends even if containers still run. */
  readonly untilMs: number;
  readonly signal: AbortSignal;
}

/** Resolves when these containers have ended, the time is over, or the signal is aborted. */
export async function waitForExits(
  containerIds: readonly string[],
  { runtime, clock, untilMs, signal }: ExitWait,
): Promise<void> {
  if (containerIds.length === 0) return;
  while (!signal.aborted && clock.monotonicMs() < untilMs) {
    const changed = new AbortController();
    const unsubscribe = runtime.onChange(() => changed.abort());
    try {
      const all = await runtime.listContainers();
      if (!all.some(({ id, phase }) => containerIds.includes(id) && phase !== "exited")) return;
      const leftMs = Math.max(0, untilMs - clock.monotonicMs());
      await sleep(clock, leftMs, AbortSignal.any([signal, changed.signal]));
    } finally {
      unsubscribe();
    }
  }
}
