/**
 * Resource usage of containers' processes, read from Linux' /proc (proc(5)). Not available on other
 * systems.
 */
import { existsSync } from "node:fs";
import { findDescendants, readProc, readProcBytes } from "../proc-files.ts";

export interface ProcessUsage {
  /**
   * Total CPU time since the first process started. An exited process is counted once its parent
   * has reaped it.
   */
  readonly cpuSeconds: number;
  readonly memoryBytes: number;
}

/** USER_HZ, the time unit in /proc. Equal on all machines. */
const TICKS_PER_SECOND = 100;

export function hasProcessUsage(): boolean {
  return existsSync("/proc/self/stat");
}

/** Returns the usage of a process and all its descendants. */
export function usageOf(pid: number): ProcessUsage {
  let [ticks, memoryBytes] = [0, 0];
  for (const one of findDescendants(pid)) {
    ticks += cpuTicks(one);
    memoryBytes += memoryOf(one);
  }
  return { cpuSeconds: ticks / TICKS_PER_SECOND, memoryBytes };
}

/** Returns the processor time of a process and its ended children. */
function cpuTicks(pid: number): number {
  const stat = readProc(`${pid}/stat`);
  const fields = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return fields.slice(11, 15).reduce((sum, text) => sum + Number(text), 0);
}

/**
 * Returns the memory of a process. Shared memory is divided among the processes that use it, if
 * this user may read the details.
 */
function memoryOf(pid: number): number {
  return (
    readProcBytes(`${pid}/smaps_rollup`, "Pss") ?? readProcBytes(`${pid}/status`, "VmRSS") ?? 0
  );
}
