// @ts-check
/**
 * Runs the simulator with or without a mutant. The only argument is a request as JSON (`RunRequest`
 * in packages/robustness/src/mutants/test-mutant.ts). Each run prints a line of JSON to stdout. The
 * process ends after the first run with a violation. Exit code 2: the mutant could not be applied.
 */
import { cacheCompiledCode } from "../../lib/prepare.mjs";

/** @typedef {import("../../../packages/robustness/src/mutants/test-mutant.ts").RunRequest} RunRequest */

cacheCompiledCode();
/** @type {RunRequest} */
const { mutant, simulation, seeds, options, budgetMs } = JSON.parse(process.argv[2] ?? "");
const { MUTANT_MARK, useMutant } =
  await import("../../../packages/robustness/src/mutants/mutant-loader.ts");
try {
  if (mutant !== undefined) useMutant(mutant);
} catch (error) {
  exitWithError(error);
}
// Imported last, because the loader changes only modules that are imported after this point.
const simulate = await simulationOf().catch(exitWithError);
const { filterConclusive } =
  await import("../../../packages/robustness/src/mutants/test-mutant.ts");
const found = Reflect.get(globalThis, Symbol.for(MUTANT_MARK));
if (found !== mutant) {
  exitWithError(
    new Error(`Cannot run the mutant ${mutant}: no file of the simulation was changed by it`),
  );
}
const startMs = performance.now();
for (const seed of seeds) {
  if (performance.now() - startMs > budgetMs) break;
  const result = await simulate({ ...options, seed }).catch(abortedRunResult);
  const violations = filterConclusive(result.violations);
  const { digest } = result;
  const members = "members" in result ? result.members.length : undefined;
  console.log(JSON.stringify({ seed, violations: violations.slice(0, 1), digest, members }));
  if (violations.length > 0) break;
}
process.exit(0);

async function simulationOf() {
  if (simulation === "rollout") {
    return (await import("../../../packages/robustness/src/rollout/simulate-rollout.ts"))
      .simulateRollout;
  }
  if (simulation === "raft") {
    return (await import("../../../packages/robustness/src/mutants/simulate-group.ts"))
      .simulateGroup;
  }
  if (simulation === "space") {
    return (await import("../../../packages/robustness/src/simulation/simulate-space.ts"))
      .simulateSpace;
  }
  if (simulation === "state") {
    return (await import("../../../packages/robustness/src/mutants/simulate-state.ts"))
      .simulateState;
  }
  if (simulation === "year") {
    return (await import("../../../test/deploy/year/simulate-year.ts")).simulateYear;
  }
  if (simulation === "link") {
    const { simulateLink } = await import("@sagong/rpc/simulation");
    return async (/** @type {{ seed: number }} */ { seed }) => {
      const text = simulateLink(seed);
      const violations = text === undefined ? [] : [{ guarantee: "link-used-well", text }];
      return { violations, digest: text ?? "" };
    };
  }
  return (await import("../../../packages/robustness/src/simulation/simulate.ts")).simulate;
}

/** @param {unknown} error */
function abortedRunResult(error) {
  const text = error instanceof Error ? (error.stack ?? error.message) : String(error);
  return {
    violations: [{ guarantee: "run-ends", text: `the run broke off: ${text}` }],
    digest: "",
  };
}

/**
 * @param {unknown} error
 * @returns {never}
 */
function exitWithError(error) {
  console.error(error instanceof Error ? error.message : String(error));
  process.exit(2);
}
