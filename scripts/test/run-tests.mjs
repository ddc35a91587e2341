// @ts-check
/** Runs tests on the built code with vitest, and prints a short report. The caller builds first. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { bundleProgram } from "../build/bundled-program.mjs";
import { root } from "../lib/prepare.mjs";
import { formatReport } from "./format-report.mjs";
import { linkStandardPrograms } from "./standard-programs.mjs";

/**
 * Maximum number of failed files that CI retries. A brief slowdown cannot explain more failures
 * than this.
 */
const RETRIED_FILES_MAX = 6;

/**
 * @typedef {object} Suite
 * @property {readonly string[]} words vitest's arguments
 * @property {boolean} [isQuiet] whether vitest prints only failures
 * @property {boolean} [hasOnlyStandardPrograms]
 * @property {string} [title] printed before the run
 * @property {string} [notRun] printed in the report
 */
/** @typedef {{ hasPassed: boolean, files: readonly import("./result-reporter.mjs").FileResult[] }} Run */

/** @type {Suite} */
export const QUICK_TESTS = {
  words: ["--project=unit"],
  isQuiet: true,
  hasOnlyStandardPrograms: true,
  title: "Running the unit tests and the main job. This takes about four minutes on two cores.",
  notRun: `the long suites: *.long.test.* and the folders of test/. They are slow, or need root or other
programs. To run them: npm run tools (once; Debian, root), then npm test -- --long
simulations, chaos and comparisons: npm run verify lists them`,
};

/** @type {Suite} */
export const LONG_TESTS = { words: ["--project=package", "--project=system", "--project=long"] };

/** Resolves with whether all tests have passed. @param {Suite} suite */
export async function runTests(suite) {
  // Tests start the bundled program, as users do. Its processes start in half the time.
  await bundleProgram();
  const startedMs = performance.now();
  if (suite.title !== undefined) console.log(suite.title);
  const first = await runVitest(suite);
  const { hasPassed, files } = process.env["CI"] === "true" ? await retry(suite, first) : first;
  const seconds = (performance.now() - startedMs) / 1000;
  console.log(formatReport(files, { seconds, notRun: suite.notRun }));
  return hasPassed;
}

/**
 * Runs the failed files once more. A brief slowdown can fail a file's setup, not only a single
 * test.
 * @param {Suite} suite
 * @param {Run} first
 * @returns {Promise<Run>}
 */
async function retry(suite, first) {
  const failed = first.files.filter(({ failures }) => failures.length > 0);
  if (failed.length === 0 || failed.length > RETRIED_FILES_MAX) return first;
  const paths = failed.map(({ path }) => path);
  console.log(`\nTried again, whole: ${paths.join(", ")}`);
  const projects = suite.words.filter((word) => word.startsWith("--project="));
  const second = await runVitest({ ...suite, words: [...projects, ...paths] });
  const again = second.files.map((file) => {
    const before = failed.find(({ path }) => path === file.path)?.failures ?? [];
    return file.failures.length > 0 ? file : { ...file, retried: before };
  });
  const others = first.files.filter((file) => !failed.includes(file));
  return { hasPassed: second.hasPassed, files: [...others, ...again] };
}

/** @param {Suite} suite @returns {Promise<Run>} */
async function runVitest({ words, isQuiet = false, hasOnlyStandardPrograms = false }) {
  const folder = mkdtempSync(`${tmpdir()}/sagong-test-`);
  chmodSync(folder, 0o755); // Pods of root run as another user, who must find the programs.
  const results = `${folder}/results.json`;
  const env = {
    ...process.env,
    TEST_BUILT_CODE: "true",
    TEST_RESULTS: results,
    ...(hasOnlyStandardPrograms ? { PATH: linkStandardPrograms(`${folder}/bin`) } : {}),
  };
  const args = [
    `${root}node_modules/vitest/vitest.mjs`,
    "run",
    ...(isQuiet ? ["--reporter=minimal", "--silent=passed-only"] : ["--reporter=default"]),
    `--reporter=${root}scripts/test/result-reporter.mjs`,
    ...words,
  ];
  try {
    const child = spawn(process.execPath, args, { cwd: root, env, stdio: "inherit" });
    const [code] = await once(child, "exit");
    if (existsSync(results))
      return { hasPassed: code === 0, files: JSON.parse(readFileSync(results, "utf8")) };
    console.error("The test runner left no results");
    return { hasPassed: false, files: [] };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
