/** Resource usage of the whole machine. Nodes that share a machine report the same values. */
import { cpus, freemem, totalmem, uptime } from "node:os";
import { readProcBytes } from "../runtime/proc-files.js";
import type { ContainerUsage } from "../runtime/runtime.js";

/** Id of the machine among the ids of containers. */
export const MACHINE = "machine";

export function machineCapacity(): { readonly cores: number; readonly memoryBytes: number } {
  return { cores: cpus().length, memoryBytes: totalmem() };
}

export function machineUsage(nowMs: number): ContainerUsage {
  const workedMs = cpus().reduce(
    (sum, { times }) => sum + times.user + times.nice + times.sys + times.irq,
    0,
  );
  return {
    id: MACHINE,
    startedAtMs: nowMs - uptime() * 1_000,
    cpuSeconds: workedMs / 1_000,
    // Unlike os.freemem(), MemAvailable includes caches that the kernel can free.
    memoryBytes: totalmem() - (readProcBytes("meminfo", "MemAvailable") ?? freemem()),
  };
}
