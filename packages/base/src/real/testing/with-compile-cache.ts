import { flushCompileCache, getCompileCacheDir } from "node:module";
import { dirname } from "node:path";

/** Returns variables for a child that runs the source. It then need not strip all types again. */
export function withCompileCache(env: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  flushCompileCache();
  const folder = getCompileCacheDir();
  // Node adds the last part of the path, which names its version.
  return folder === undefined ? env : { ...env, NODE_COMPILE_CACHE: dirname(folder) };
}
