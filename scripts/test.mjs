// @ts-check
/**
 * `npm test`: installs, and runs the tests that need neither root nor other programs.
 * `npm test -- --long` runs the long suites. Other arguments are passed to vitest, for example
 * `npm test -- packages/raft`.
 */
import { install } from "./lib/prepare.mjs";
import { runTests, selectSuite } from "./test/run-tests.mjs";

const given = process.argv.slice(2);
const words = given.filter((word) => word !== "--long");
install();
const { hasPassed } = await runTests(selectSuite(words, given.includes("--long")));
process.exitCode = hasPassed ? 0 : 1;
