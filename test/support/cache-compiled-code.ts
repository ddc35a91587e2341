/** Node needs seconds to strip the product's types, so the workers share its results on disk. */
import { enableCompileCache, flushCompileCache } from "node:module";
import { join } from "node:path";
import { afterAll } from "vitest";

enableCompileCache(join(import.meta.dirname, "../../node_modules/.cache/sagong-compiled"));
// Node writes the cache when it exits, but vitest kills its workers.
afterAll(() => flushCompileCache());
