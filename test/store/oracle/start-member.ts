/**
 * The program that our members run in a comparison: `sagong`, with the mutant named by
 * SAGONG_MUTANT. Its index has tiny pages. Otherwise the few keys of a test program would stay
 * in memory.
 */
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { repositoryRoot } from "../../support/repository-root.ts";

const urlOf = (path: string): string => pathToFileURL(join(repositoryRoot(), path)).href;

const mutant = process.env["SAGONG_MUTANT"];
if (mutant !== undefined) {
  const { useMutant } = await import(urlOf("packages/robustness/src/mutants/mutant-loader.ts"));
  useMutant(mutant);
}
// Imported late, because the loader changes only modules that are imported after this point.
const { STORE_LIMITS, TINY_LIMITS } = await import("@sagong/kv/testing");
Object.assign(STORE_LIMITS, TINY_LIMITS);
await import(urlOf("packages/cli/src/main.ts"));
