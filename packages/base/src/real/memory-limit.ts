import { totalmem } from "node:os";

/** The memory of the machine, or the limit of this process's control group if that is less. */
export function memoryLimitBytes(): number {
  // Without a limit, Node returns 0, undefined or a huge number, depending on its version.
  return Math.min(totalmem(), process.constrainedMemory() || Infinity);
}
