// @ts-check
/**
 * `npm run all`: every check in one command: types, lint, format, generated code, then the
 * tests of `npm test` and the long suites.
 */
import { spawnSync } from "node:child_process";
import { readCommandLine } from "./lib/command-line.mjs";
import { install, root } from "./lib/prepare.mjs";
import { LONG_TESTS, QUICK_TESTS, runTests } from "./test/run-tests.mjs";

const HELP = `npm run all -- [flags]

  Runs the checks of CI: types, lint, format, generated code, npm test and the long suites.

  --no-tests  end before the tests`;

const { flags } = readCommandLine(HELP, { "no-tests": { type: "boolean" } });
install();
const steps = [
  ["types", `${root}scripts/build/check-types.mjs`, "--scripts"],
  ["lint", `${root}node_modules/oxlint/bin/oxlint`, "--type-aware", "--deny-warnings"],
  ["format", `${root}node_modules/oxfmt/bin/oxfmt`, "--check", "."],
  ["generated code", `${root}scripts/generate.mjs`, "--check"],
];
for (const [name, ...args] of steps) {
  console.log(`── ${name}`);
  const { status } = spawnSync(process.execPath, args, { cwd: root, stdio: "inherit" });
  if (status !== 0) {
    console.error(`${name}: failed`);
    process.exit(1);
  }
}
if (flags["no-tests"]) process.exit(0);
console.log("── tests");
const outcomes = [await runTests(QUICK_TESTS), await runTests(LONG_TESTS)];
process.exitCode = outcomes.every(({ hasPassed }) => hasPassed) ? 0 : 1;
