import type { Clock } from "@sagong/base";

const INTERVAL_MS = 5_000;
/** A process is quiet if it uses less CPU time in one interval. */
const QUIET_CPU_MS = 150;

/** Calls `action` once, after the first interval in which the process did little work. */
export function onceQuiet(
  action: () => void,
  { clock, readCpuMs }: { readonly clock: Clock; readonly readCpuMs: () => number },
): void {
  const beforeMs = readCpuMs();
  clock.schedule(INTERVAL_MS, () => {
    if (readCpuMs() - beforeMs < QUIET_CPU_MS) action();
    else onceQuiet(action, { clock, readCpuMs });
  });
}
