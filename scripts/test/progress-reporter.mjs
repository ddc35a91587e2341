// @ts-check
/** Prints the progress of a quiet run as plain lines, which suit a terminal and a log alike. */

const INTERVAL_MS = 10_000;

/** @typedef {import("vitest/node").Reporter} Reporter */

/** @implements {Reporter} */
export default class ProgressReporter {
  #files = 0;
  #passed = 0;
  #failed = 0;
  /** @type {NodeJS.Timeout | undefined} */
  #timer;

  /** @param {readonly unknown[]} files */
  onTestRunStart(files) {
    this.#timer = setInterval(() => {
      console.log(
        `  ${this.#files} of ${files.length} files: ${this.#passed} tests passed, ${this.#failed} failed`,
      );
    }, INTERVAL_MS).unref();
  }

  /** @param {import("vitest/node").TestModule} module */
  onTestModuleEnd({ children }) {
    this.#files++;
    this.#passed += [...children.allTests("passed")].length;
    this.#failed += [...children.allTests("failed")].length;
  }

  onTestRunEnd() {
    clearInterval(this.#timer);
  }
}
