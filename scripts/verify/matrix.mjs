// @ts-check
/** `npm run verify -- matrix`: runs one scenario on many kinds of machines. See docs/reference/platforms.md. */
import { rmSync } from "node:fs";
import { readCommandLine, exitWithUsageError } from "../lib/command-line.mjs";
import { prepare } from "../lib/prepare.mjs";

const HELP = `npm run verify -- matrix [--all] [ROWS …]

  Starts a cluster, runs a pod from an image, reaches it by its service's name and by an ingress,
  stops the cluster, and checks that nothing is left. Each row is a new machine, made of namespaces.
  Needs Linux, root and \`npm run tools\`. Without arguments, it runs the rows of the journeys and three more.

  ROWS     all rows with these comma-separated values:
           20|24|26, debian|recent, root|ordinary, host|pods, open|drop, near|far
  --all    all rows

Examples:
  npm run verify -- matrix 24,recent,root,pods,drop,far
      one row
  npm run verify -- matrix ordinary,26
      an ordinary user with Node 26, on all machines`;

const { flags, words } = readCommandLine(
  HELP,
  { all: { type: "boolean" } },
  { mayHaveWords: true },
);
prepare();
// Imported after the build, which creates these modules.
const { allRows, MORE_ROWS, nameOf, ROWS, selectRows } =
  await import("../../test/dist/matrix/rows.js");
const { canRunMatrix, makeKit } = await import("../../test/dist/matrix/kit.js");
const { runRow } = await import("../../test/dist/matrix/run-row.js");

const rows = chooseRows();
if (!canRunMatrix()) process.exit(2);
const kit = await makeKit();
let isInterrupted = false;
// The running row still cleans up its machine.
process.once("SIGINT", () => (isInterrupted = true));
const counts = { passed: 0, failed: 0 };
for (const row of rows) {
  if (isInterrupted) break;
  const startedMs = performance.now();
  let step = "prepare";
  try {
    await runRow(kit, row, (next) => (step = next));
    const seconds = ((performance.now() - startedMs) / 1000).toFixed(0);
    console.log(`${nameOf(row)}: passed in ${seconds} s`);
    counts.passed++;
  } catch (error) {
    console.log(`${nameOf(row)}: failed at "${step}": ${String(error)}`);
    counts.failed++;
  }
}
rmSync(kit, { recursive: true });
console.log(`${counts.passed} passed, ${counts.failed} failed`);
process.exitCode = counts.passed === rows.length ? 0 : 1;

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
