// @ts-check
/** `npm run verify -- flakes`: repeats tests, and ranks their failures. */
import { Worker } from "node:worker_threads";
import { exitWithUsageError, readCommandLine } from "../lib/command-line.mjs";
import { prepare } from "../lib/prepare.mjs";
import { formatRanking } from "../test/format-report.mjs";
import { runTests, selectSuite } from "../test/run-tests.mjs";

const HELP = `npm run verify -- flakes [flags] [PATH …]

  Repeats the test files whose paths contain a PATH, and ranks the failures. Without a PATH, it
  repeats the tests of npm test. Each run has the next seed. A failed run keeps its logs.

  --runs N     number of runs (default: 10)
  --load N     number of busy loops beside the tests (default: 0)
  --shuffle    run the files in an order that depends on the seed
  --seed N     seed of the first run (default: 1)
  --name TEXT  run only the tests whose titles match this regular expression
  --long       repeat the long suites`;

const { flags, words } = readCommandLine(
  HELP,
  {
    runs: { type: "whole", default: 10 },
    load: { type: "whole", default: 0, min: 0 },
    shuffle: { type: "boolean" },
    seed: { type: "whole", default: 1, min: 0 },
    name: { type: "string" },
    long: { type: "boolean" },
  },
  { mayHaveWords: true },
);
prepare();
const suite = selectSuite(words, flags.long);
const filter = flags.name === undefined ? [] : [`--testNamePattern=${flags.name}`];
process.env["TEST_SHUFFLE"] = String(flags.shuffle);
// Threads cannot outlive this process, even if it is killed.
for (let i = 0; i < flags.load; i++) new Worker("for (;;);", { eval: true }).unref();
const runs = [];
for (let seed = flags.seed; runs.length < flags.runs; seed++) {
  const run = await runTests({
    ...suite,
    words: [...suite.words, ...filter],
    seed: String(seed),
    isQuiet: true,
    title: `── run ${runs.length + 1} of ${flags.runs}`,
    notRun: undefined,
  });
  if (run.files.every(({ passed, failures }) => passed + failures.length === 0))
    exitWithUsageError(
      "no test has run: expected a PATH and a --name (a regular expression) that match some test",
    );
  runs.push(run);
}
console.log(`\n${formatRanking(runs)}`);
process.exitCode = runs.every(({ hasPassed }) => hasPassed) ? 0 : 1;
