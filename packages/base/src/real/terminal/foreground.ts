import { existsSync, readFileSync } from "node:fs";

const STAT = "/proc/self/stat";

/** Whether a shell runs this process as a background job. Only Linux tells; elsewhere it is false. */
export function isBackgroundJob(): boolean {
  if (!existsSync(STAT)) return false;
  const stat = readFileSync(STAT, "latin1");
  // The fields after the program's name; see proc_pid_stat(5).
  const [, , group, , , foregroundGroup] = stat.slice(stat.lastIndexOf(")") + 2).split(" ");
  return foregroundGroup !== "-1" && foregroundGroup !== group;
}
