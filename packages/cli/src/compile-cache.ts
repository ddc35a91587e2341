import { statSync } from "node:fs";
import nodeModule from "node:module";
import { join } from "node:path";

/**
 * Turns on Node's cache of compiled code, which exists since Node 22.8. The cache is beside the
 * code, because other users can write to Node's default place in the temporary folder.
 *
 * Only the owner of the code gets a cache. A folder that root had created there would keep the
 * owner from removing the package.
 */
export function useCompileCache(
  codeDir: string,
  uid: number | undefined = process.geteuid?.(),
  enable: ((folder: string) => void) | undefined = Reflect.get(nodeModule, "enableCompileCache"),
): void {
  if (uid === undefined || statSync(codeDir).uid === uid) enable?.(join(codeDir, "compile-cache"));
}

/**
 * Writes the new entries of the cache, and frees Node's copy of all entries. Node.js itself does this
 * only at the exit, which a killed process never reaches.
 */
export function flushCompileCache(): void {
  const flush: (() => void) | undefined = Reflect.get(nodeModule, "flushCompileCache");
  flush?.();
}
