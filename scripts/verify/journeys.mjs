// @ts-check
/** `npm run verify -- journeys`: runs the system tests that are too slow for CI. */
import { readCommandLine } from "../lib/command-line.mjs";
import { prepare } from "../lib/prepare.mjs";
import { JOURNEYS } from "../test/journeys.mjs";
import { runTests } from "../test/run-tests.mjs";

const HELP = `npm run verify -- journeys [PATH …]

  Runs the system tests that are too slow for CI, or those of them whose paths contain a PATH.
  Needs \`npm run tools\`.

  ${JOURNEYS.toSorted().join("\n  ")}`;

const { words } = readCommandLine(HELP, {}, { mayHaveWords: true });
prepare();
const { hasPassed } = await runTests({ words: ["--project=*journeys", ...words] });
process.exitCode = hasPassed ? 0 : 1;
