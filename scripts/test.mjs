// @ts-check
/**
 * `npm test`: installs, builds, and runs the tests that need neither root nor other programs.
 * `npm test -- --long` runs all other tests. Other arguments are passed to vitest, for example
 * `npm test -- packages/raft`.
 */
import { prepare } from "./lib/prepare.mjs";
import { LONG_TESTS, QUICK_TESTS, runTests } from "./test/run-tests.mjs";

const given = process.argv.slice(2);
const words = given.filter((word) => word !== "--long");
const selected = { words: given.includes("--long") ? [...LONG_TESTS.words, ...words] : words };
prepare();
process.exitCode = (await runTests(given.length === 0 ? QUICK_TESTS : selected)) ? 0 : 1;
