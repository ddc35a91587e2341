// @ts-check
/** `npm run verify -- repetitions`: runs tests of the long suites with more versions, rounds and seeds. */
import { readCommandLine } from "../lib/command-line.mjs";
import { prepare } from "../lib/prepare.mjs";
import { runTests } from "../test/run-tests.mjs";

const HELP = `npm run verify -- repetitions

  Runs what the long suites leave out, because it repeats their checks: the scenarios with each
  version of kubectl, ten kills of a leader, three members that follow an etcd, more seeds of the
  API server's rebuilds, each Compose project both with and without root, rolling upgrades from
  each release, the README in bash, and the package under each test runner. Needs \`npm run tools\`.`;

const FILES = [
  "test/package/package.test.ts",
  "test/package/readme.test.ts",
  "test/kubernetes/scenarios.test.ts",
  "test/kubernetes/mcp.test.ts",
  "test/compose/compose.test.ts",
  "test/store/chaos.test.ts",
  "test/store/follow.test.ts",
  "test/store/mixed-versions.test.ts",
  "test/machines/mixed-planes.test.ts",
  "packages/apiserver/test/rebuild/rebuild.long.test.ts",
];

readCommandLine(HELP, {});
prepare();
process.env["TEST_REPEATS_ALL"] = "true";
process.env["REBUILD_SEEDS"] ??= "1-8";
process.exitCode = (await runTests({ words: FILES })).hasPassed ? 0 : 1;
