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
 * @property {number} skipped
 * @property {readonly Failure[]} failures Failed imports, hooks and tests, and unfinished tests.
 */
/** @typedef {{ readonly name: string, readonly message: string }} Failure */
/** @typedef {import("vitest/node").Reporter} Reporter */

/** @implements {Reporter} */
export default class ResultReporter {
  /**
   * @param {readonly import("vitest/node").TestModule[]} modules
   * @param {readonly { message: string }[]} unhandledErrors
   */
  onTestRunEnd(modules, unhandledErrors) {
    const results = [
      ...modules.map(resultOf),
      ...unhandledErrors.map(({ message }) => failedRun("unhandled error", message)),
    ];
    writeFileSync(process.env["TEST_RESULTS"] ?? "", JSON.stringify(results));
  }
}

/**
 * Returns the result of a failure that belongs to no test.
 * @param {string} name @param {string} message @returns {FileResult}
 */
export function failedRun(name, message) {
  return { path: name, seconds: 0, passed: 0, skipped: 0, failures: [toFailure(name, message)] };
}

/** @param {import("vitest/node").TestModule} module @returns {FileResult} */
function resultOf(module) {
  const path = module.relativeModuleId;
  const testsIn = (/** @type {import("vitest/node").TestState} */ state) => [
    ...module.children.allTests(state),
  ];
  const setupErrors = [module, ...module.children.allSuites()].flatMap((suite) => suite.errors());
  return {
    path,
    seconds: module.diagnostic().duration / 1000,
    passed: testsIn("passed").length,
    skipped: testsIn("skipped").length,
    failures: [
      ...setupErrors.map(({ message }) => toFailure(path, message)),
      ...[...testsIn("failed"), ...testsIn("pending")].map((test) =>
        toFailure(`${path} > ${test.fullName}`, test.result().errors?.[0]?.message),
      ),
    ],
  };
}

/** @param {string} name @param {string} message @returns {Failure} */
function toFailure(name, message = "did not finish") {
  return { name, message: message.slice(0, ERROR_LENGTH_MAX).replaceAll(/\s+/g, " ") };
}
