// @ts-check
/** Writes the results of a vitest run to the file `$TEST_RESULTS`, as a list of `FileResult`. */
import { writeFileSync } from "node:fs";

/** Number of characters of an error that are kept. */
const ERROR_LENGTH_MAX = 300;

/**
 * @typedef {object} FileResult
 * @property {string} path
 * @property {number} seconds
 * @property {number} passed
 * @property {number} failed Failed tests, imports and hooks.
 * @property {number} skipped
 * @property {readonly string[]} failures One line per failed test, import or hook.
 * @property {readonly string[]} retried One line per test that passed only at its second try.
 */

/** @typedef {import("vitest/node").Reporter} Reporter */

/** @implements {Reporter} */
export default class ResultReporter {
  /** @param {readonly import("vitest/node").TestModule[]} modules */
  onTestRunEnd(modules) {
    writeFileSync(process.env["TEST_RESULTS"] ?? "", JSON.stringify(modules.map(resultOf)));
  }
}

/** @param {import("vitest/node").TestModule} module @returns {FileResult} */
function resultOf(module) {
  const path = module.relativeModuleId;
  const tests = [...module.children.allTests()];
  const passed = tests.filter((test) => test.result().state === "passed");
  const failed = tests.filter((test) => test.result().state === "failed");
  /** @param {import("vitest/node").TestCase} test */
  const describe = (test) =>
    `${path} > ${test.fullName}: ${toOneLine(test.result().errors?.at(-1)?.message ?? "")}`;
  const setupErrors = [module, ...module.children.allSuites()].flatMap((suite) => suite.errors());
  return {
    path,
    seconds: module.diagnostic().duration / 1000,
    passed: passed.length,
    failed: failed.length + setupErrors.length,
    skipped: tests.length - passed.length - failed.length,
    failures: [
      ...failed.map(describe),
      ...setupErrors.map(({ message }) => `${path}: ${toOneLine(message)}`),
    ],
    retried: passed.filter((test) => test.diagnostic()?.flaky).map(describe),
  };
}

function toOneLine(/** @type {string} */ text) {
  return text.slice(0, ERROR_LENGTH_MAX).replaceAll(/\s+/g, " ");
}
