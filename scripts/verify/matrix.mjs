// @ts-check
/** `npm run verify -- matrix`: runs one scenario on many kinds of machines. See docs/reference/platforms.md. */
import { rmSync } from "node:fs";
import { readCommandLine, exitWithUsageError } from "../lib/command-line.mjs";
import { prepare } from "../lib/prepare.mjs";

const HELP = `npm run verify -- matrix [--all] [--seeds N[-M]] [ROWS …]

  Starts a cluster, runs a pod from an image, reaches it by its service's name and by an ingress,
  stops the cluster, and checks that nothing is left. Each row is a new machine, made of namespaces.
  Needs Linux, root and \`npm run tools\`. Without arguments, it runs the rows of CI and three more.

  ROWS     all rows with these comma-separated values:
           26, debian|recent, root|ordinary, host|pods, open|drop, near|far
  --all    all rows
  --seeds  draw a machine from each seed: a row, a shell, odd paths, a home, IPv6, an MTU, limits and
           a missing program. The main job must run there, or the start must name the cause and the
           cure within 10 s

Examples:
  npm run verify -- matrix 26,recent,root,pods,drop,far
      one row
  npm run verify -- matrix ordinary,far
      an ordinary user with a distant registry, on all machines
  npm run verify -- matrix --seeds 1-40
      40 drawn machines`;

const { flags, words } = readCommandLine(
  HELP,
  { all: { type: "boolean" }, seeds: { type: "string" } },
  { mayHaveWords: true },
);
prepare();
// Imported after the installation, which links the packages.
const { allRows, MORE_ROWS, nameOf, ROWS, selectRows } = await import("../../test/matrix/rows.ts");
const { canRunMatrix, makeKit } = await import("../../test/matrix/kit.ts");
const { runRow } = await import("../../test/matrix/run-row.ts");
const { describeMachine, drawMachine } = await import("../../test/matrix/draw-machine.ts");
const { checkPromise } = await import("../../test/matrix/check-promise.ts");

/**
 * @typedef {object} Run
 * @property {string} name
 * @property {(kit: string, report: (step: string) => void) => Promise<string | void>} run
 */

const runs =
  flags.seeds === undefined ? chooseRows().map(runOfRow) : chooseSeeds(flags.seeds).map(runOfSeed);
if (!canRunMatrix()) process.exit(2);
const kit = await makeKit();
let isInterrupted = false;
// The running row still cleans up its machine.
process.once("SIGINT", () => (isInterrupted = true));
const counts = { passed: 0, failed: 0 };
for (const { name, run } of runs) {
  if (isInterrupted) break;
  const startedMs = performance.now();
  let step = "prepare";
  try {
    const outcome = await run(kit, (next) => (step = next));
    const seconds = ((performance.now() - startedMs) / 1000).toFixed(0);
    console.log(`${name}: passed in ${seconds} s${outcome ? `: ${outcome}` : ""}`);
    counts.passed++;
  } catch (error) {
    console.log(`${name}: failed at "${step}": ${String(error)}`);
    counts.failed++;
  }
}
rmSync(kit, { recursive: true });
console.log(`${counts.passed} passed, ${counts.failed} failed`);
process.exitCode = counts.passed === runs.length ? 0 : 1;

/** @param {(typeof ROWS)[number]} row @returns {Run} */
function runOfRow(row) {
  return { name: nameOf(row), run: (folder, report) => runRow(folder, row, report) };
}

/** @param {number} seed @returns {Run} */
function runOfSeed(seed) {
  const machine = drawMachine(seed);
  const name = `seed ${seed} (${describeMachine(machine)})`;
  return { name, run: (folder, report) => checkPromise(folder, machine, report) };
}

/** @param {string} text */
function chooseSeeds(text) {
  const [, first, last = first] = /^(\d{1,6})(?:-(\d{1,6}))?$/.exec(text) ?? [];
  const length = Number(last) - Number(first) + 1;
  if (!(length > 0))
    exitWithUsageError(`--seeds ${text}: expected a seed or a range, such as 1-40`);
  if (flags.all || words.length > 0) exitWithUsageError("--seeds: expected no rows beside it");
  return Array.from({ length }, (_, index) => Number(first) + index);
}

function chooseRows() {
  if (flags.all) return allRows();
  try {
    return words.length === 0
      ? [...ROWS, ...MORE_ROWS]
      : words.flatMap((values) => selectRows(values));
  } catch (error) {
    return exitWithUsageError(error instanceof Error ? error.message : String(error));
  }
}
