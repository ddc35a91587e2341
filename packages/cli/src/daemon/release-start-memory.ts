import { getHeapStatistics } from "node:v8";
import { runInNewContext } from "node:vm";
import { flushCompileCache } from "node:module";

/** The collection of a larger heap would pause the process for more than about 0.2 s. */
const HEAP_BYTES_MAX = 64 * 1024 * 1024;

/**
 * Returns the garbage of the start and the grown young generation to the system. V8 does this by
 * itself only after minutes, or never if a process allocates little.
 */
export function releaseStartMemory(): void {
  // Node.js itself writes the cache and frees its copy only at the exit, which a killed process never reaches.
  flushCompileCache();
  if (getHeapStatistics().used_heap_size > HEAP_BYTES_MAX) return;
  // Only contexts that are newer than `--expose-gc` have the function. Not every heap policy sets it.
  const collect: ((options: object) => void) | undefined = runInNewContext("globalThis.gc");
  collect?.({ type: "major", execution: "sync", flavor: "last-resort" });
}
