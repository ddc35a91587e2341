// @ts-check
/**
 * `npm test`: installs, builds, and runs the tests that need neither root nor other programs.
 * `npm test -- --long` runs the long suites. Other arguments are passed to vitest, for example
 * `npm test -- packages/raft`.
 */
import { readFileSync } from "node:fs";
import { build, install, root } from "./lib/prepare.mjs";
import { runTests, selectSuite } from "./test/run-tests.mjs";

const given = process.argv.slice(2);
const words = given.filter((word) => word !== "--long");
const { workspaces } = JSON.parse(readFileSync(`${root}package.json`, "utf8"));
install();
// The quick tests need only the packages' code. `npm run build` and CI check the types.
if (given.length === 0) build(workspaces, { checksTypes: false });
else build();
const { hasPassed } = await runTests(selectSuite(words, given.includes("--long")));
process.exitCode = hasPassed ? 0 : 1;
