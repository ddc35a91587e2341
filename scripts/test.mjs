// @ts-check
/**
 * `npm test`: installs, builds, runs every test except the package's, and ends with
 * `N passed, N failed, N skipped`. Arguments after `--` are passed to vitest, for example
 * `npm test -- --project unit raft`. `--with-package` adds the package's test.
 */
import { prepare } from "./lib/prepare.mjs";
import { runTests } from "./lib/run-tests.mjs";

prepare();
const given = process.argv.slice(2);
const words = given.filter((word) => word !== "--with-package");
process.exitCode = (await runTests(words, { hasPackage: words.length < given.length })) ? 0 : 1;
