import { statSync } from "node:fs";
import { join } from "node:path";

/**
 * Turns on Node's cache of compiled code. The cache is beside the
 * code, because other users can write to Node's default place in the temporary folder.
 *
 * Only the owner of the code gets a cache. A folder that root had created there would keep the
 * owner from removing the package.
 */
export function useCompileCache(
  codeDir: string,
  uid: number | undefined = process.geteuid?.(),
  enable: (folder: string) => unknown = process.getBuiltinModule("node:module").enableCompileCache,
): void {
  if (uid === undefined || statSync(codeDir).uid === uid) enable(join(codeDir, "compile-cache"));
}
