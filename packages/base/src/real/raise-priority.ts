/** Raises the scheduling priority of a process. */
import { writeFileSync } from "node:fs";
import { constants, setPriority } from "node:os";

/**
 * Gives the highest priority to a process that needs little CPU time, but must not wait for it.
 * Returns false without the right to do so (Linux: CAP_SYS_NICE), or if the process has ended.
 *
 * On Linux the priority only counts among the processes of a session if the kernel groups them
 * (sched(7), "The autogroup feature"). The session of the process then needs the priority, too, so
 * the process should have one of its own (`detached`).
 */
export function raisePriority(pid: number): boolean {
  const priority = constants.priority.PRIORITY_HIGHEST;
  try {
    setPriority(pid, priority);
  } catch {
    return false;
  }
  try {
    writeFileSync(`/proc/${pid}/autogroup`, String(priority));
  } catch {
    // The kernel does not group processes by session, so the first priority is enough.
  }
  return true;
}
