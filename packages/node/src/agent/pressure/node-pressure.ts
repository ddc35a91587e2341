/** Reads this machine's free resources. */
import { readFileSync, statfsSync } from "node:fs";
import type { Signals } from "../stats/signals.js";

/** Values of the Node's pressure conditions. */
export interface NodePressure {
  readonly memory: boolean;
  readonly disk: boolean;
  readonly pid: boolean;
}

export const NO_PRESSURE: NodePressure = { memory: false, disk: false, pid: false };

/** Reads all signals. `dataDir` selects the disk. Memory and process counts are only available on Linux. */
export function readSignals(dataDir: string): Signals {
  const disk = statfsSync(dataDir);
  const memory = readOptional("/proc/meminfo");
  const kibibytes = (name: string): number | undefined => {
    const found = new RegExp(`^${name}: +(\\d+) kB$`, "m").exec(memory)?.[1];
    return found === undefined ? undefined : Number(found);
  };
  const [available, total] = [kibibytes("MemAvailable"), kibibytes("MemTotal")];
  // The fourth field is "running/all" (proc(5)).
  const tasks = /^\S+ \S+ \S+ \d+\/(\d+)/.exec(readOptional("/proc/loadavg"))?.[1];
  const limit = Number.parseInt(readOptional("/proc/sys/kernel/pid_max"), 10);
  return {
    ...(available !== undefined && total !== undefined
      ? { "memory.available": { available: available * 1024, capacity: total * 1024 } }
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

function readOptional(path: string): string {
  try {
    return readFileSync(path, "utf8");
  } catch {
    return ""; // The system is not Linux, or this user may not read the file.
  }
}
