/** Reads this machine's free resources. */
import { statfsSync } from "node:fs";
import { readProc, readProcBytes } from "../runtime/proc-files.ts";
import type { Signals } from "../stats/signals.ts";

/** Values of the Node's pressure conditions. */
export interface NodePressure {
  readonly memory: boolean;
  readonly disk: boolean;
  readonly pid: boolean;
}

export const PRESSURE_CONDITIONS: readonly (readonly [keyof NodePressure, type: string])[] = [
  ["memory", "MemoryPressure"],
  ["disk", "DiskPressure"],
  ["pid", "PIDPressure"],
];

export const NO_PRESSURE: NodePressure = { memory: false, disk: false, pid: false };

/** Reads all signals. `dataDir` selects the disk. Memory and process counts are only available on Linux. */
export function readSignals(dataDir: string): Signals {
  const disk = statfsSync(dataDir);
  const available = readProcBytes("meminfo", "MemAvailable");
  const capacity = readProcBytes("meminfo", "MemTotal");
  // The fourth field is "running/all" (proc(5)).
  const tasks = /^\S+ \S+ \S+ \d+\/(\d+)/.exec(readProc("loadavg"))?.[1];
  const limit = Number.parseInt(readProc("sys/kernel/pid_max"), 10);
  return {
    ...(available !== undefined && capacity !== undefined
      ? { "memory.available": { available, capacity } }
      : {}),
    "nodefs.available": { available: disk.bavail * disk.bsize, capacity: disk.blocks * disk.bsize },
    // Some file systems do not count inodes and report 0 of 0.
    ...(disk.files > 0
      ? { "nodefs.inodesFree": { available: disk.ffree, capacity: disk.files } }
      : {}),
    ...(tasks === undefined || Number.isNaN(limit)
      ? {}
      : { "pid.available": { available: limit - Number(tasks), capacity: limit } }),
  };
}
