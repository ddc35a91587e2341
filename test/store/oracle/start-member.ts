/**
 * The program that our members run in a comparison: `sagong`, with the mutant named by
 * SAGONG_MUTANT. Its index has tiny pages. Otherwise the few keys of a test program would stay
 * in memory.
 */
import { cacheCompiledCode } from "../../../scripts/lib/prepare.mjs";

cacheCompiledCode();
const mutant = process.env["SAGONG_MUTANT"];
if (mutant !== undefined) {
  const { useMutant } = await import("../../../packages/robustness/src/mutants/mutant-loader.ts");
  useMutant(mutant);
}
// Imported late, because the loader changes only modules that are imported after this point.
const { STORE_LIMITS, TINY_LIMITS } = await import("@sagong/kv/testing");
Object.assign(STORE_LIMITS, TINY_LIMITS);
await import("../../../packages/cli/src/main.ts");
