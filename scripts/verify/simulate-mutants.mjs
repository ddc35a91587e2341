// @ts-check
/**
 * `npm run verify -- simulate-mutants`: tests the simulator itself. Each mutant is a known mistake that is
 * added to the real code when a process loads it. It runs in the simulator until a guarantee
 * catches it. Exit code 1 if a mutant survives. `--help` shows the flags.
 */
import { availableParallelism } from "node:os";
import { readCommandLine } from "../lib/command-line.mjs";
import { install } from "../lib/prepare.mjs";
import { writeJson } from "../lib/write-json.mjs";

const HELP = `npm run verify -- simulate-mutants [flags]

  --only NAME,…   run only these mutants (default: all)
  --list          list the mutants with their classes and mistakes
  --seeds K       maximum number of runs per mutant (default 60)
  --minutes M     maximum real time per mutant (default 1)
  --jobs N        number of parallel mutants (default: number of processors)
  --json FILE     write the verdict of each mutant to FILE
`;

const { flags } = readCommandLine(HELP, {
  only: { type: "string" },
  list: { type: "boolean" },
  seeds: { type: "whole", default: 60 },
  minutes: { type: "number", default: 1 },
  jobs: { type: "whole", default: availableParallelism() },
  json: { type: "string" },
});
install();
// Imported after the installation, which links the packages.
const { MUTANTS, mutantNamed } =
  await import("../../packages/robustness/src/mutants/all-mutants.ts");
const { ETCD_NOT_COVERED } = await import("../../packages/robustness/src/mutants/etcd-mutants.ts");
const { testMutant } = await import("../../packages/robustness/src/mutants/test-mutant.ts");
const { renderMutantTable } = await import("../../packages/robustness/src/mutants/mutant-table.ts");
const { mutantProcesses } = await import("./mutants/mutant-processes.mjs");

const mutants = chosenMutants();
if (flags.list) {
  for (const mutant of mutants) {
    console.log(`${mutant.name.padEnd(42)}${mutant.class.padEnd(22)}${mutant.mistake}`);
  }
  for (const one of ETCD_NOT_COVERED) {
    console.log(`${"(not covered)".padEnd(42)}${one.class.padEnd(22)}${one.reason}`);
  }
  process.exit(0);
}
const limits = { seeds: flags.seeds, budgetMs: flags.minutes * 60_000 };
const hunted = await testAllMutants(flags.jobs);
console.log(renderMutantTable(hunted));
for (const { class: name, reason } of ETCD_NOT_COVERED)
  console.log(`not covered: ${name}: ${reason}`);
writeJson(flags.json, Object.fromEntries(hunted.map((one) => [one.mutant.name, one.verdict.kind])));
process.exit(hunted.every(({ verdict }) => verdict.kind === "caught") ? 0 : 1);

function chosenMutants() {
  if (flags.only === undefined) return MUTANTS;
  try {
    return flags.only.split(",").map(mutantNamed);
  } catch (error) {
    console.error(error instanceof Error ? error.message : String(error));
    process.exit(2);
  }
}

/**
 * Runs all mutants. The results have the order of the list.
 *
 * @param {number} jobs
 */
async function testAllMutants(jobs) {
  /** @type {import("../../packages/robustness/src/mutants/mutant-table.ts").Hunted[]} */
  const done = [];
  const run = mutantProcesses();
  let next = 0;
  const work = async () => {
    for (let at = next++; at < mutants.length; at = next++) {
      const mutant = /** @type {(typeof mutants)[number]} */ (mutants[at]);
      const startMs = performance.now();
      const verdict = await testMutant(mutant, run, limits);
      const tookMs = performance.now() - startMs;
      done[at] = { mutant, verdict, tookMs };
      const how =
        verdict.kind === "caught"
          ? `caught by ${verdict.guarantee} in seed ${verdict.seed}`
          : verdict.kind;
      console.error(
        `${at + 1}/${mutants.length} ${mutant.name}: ${how}, ${(tookMs / 1000).toFixed(1)} s`,
      );
      if (verdict.kind === "caught") console.error(`    ${verdict.text.split("\n")[0]}`);
      if (verdict.kind === "failed") console.error(`    ${verdict.error}`);
    }
  };
  await Promise.all(Array.from({ length: jobs }, work));
  return done;
}
