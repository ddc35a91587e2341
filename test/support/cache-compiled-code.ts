import { flushCompileCache } from "node:module";
import { afterAll } from "vitest";
import { cacheCompiledCode } from "../../scripts/lib/prepare.mjs";

cacheCompiledCode();
// Node writes the cache when it exits, but vitest kills its workers.
afterAll(() => flushCompileCache());
