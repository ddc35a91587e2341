// @ts-check
/** Runs tests with vitest, and prints a short report. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { bundleProgram } from "../build/bundled-program.mjs";
import { root } from "../lib/prepare.mjs";
import { writeJson } from "../lib/write-json.mjs";
import { formatReport } from "./format-report.mjs";
import { recordLoad } from "./record-load.mjs";
import { failedRun } from "./result-reporter.mjs";
import { shareCpuEqually } from "./share-cpu.mjs";
import { linkStandardPrograms } from "./standard-programs.mjs";

/**
 * @typedef {object} Suite
 * @property {readonly string[]} words vitest's arguments
 * @property {boolean} [isQuiet] whether vitest prints only progress and failures
 * @property {boolean} [hasOnlyStandardPrograms]
 * @property {string} [title] printed before the run
 * @property {string | undefined} [notRun] printed in the report
 * @property {string} [seed] Default: `$TEST_SEED`, or 1.
 */
/**
 * @typedef {object} Run
 * @property {boolean} hasPassed
 * @property {readonly import("./result-reporter.mjs").FileResult[]} files
 * @property {string} seed
 * @property {string | undefined} logs the folder that a failed run keeps
 */

/** @type {Suite} */
export const QUICK_TESTS = {
  words: ["--project=main-job", "--project=mocking", "--project=unit"],
  isQuiet: true,
  hasOnlyStandardPrograms: true,
  title: "Running the unit tests and the main job. This takes about four minutes on two cores.",
  notRun: `the long suites: *.long.test.* and the folders of test/. They are slow, or need root or other
programs. To run them: npm run tools (once; Debian, root), then npm test -- --long
journeys, simulations, chaos and comparisons: npm run verify lists them`,
};

/** @type {Suite} */
export const LONG_TESTS = {
  words: ["--project=package", "--project=system", "--project=long", "--project=alone"],
  notRun: "the slowest system tests: npm run verify -- journeys",
};

/** @param {readonly string[]} words vitest's arguments @param {boolean} isLong @returns {Suite} */
export function selectSuite(words, isLong) {
  if (isLong) return { ...LONG_TESTS, words: [...LONG_TESTS.words, ...words] };
  return words.length === 0 ? QUICK_TESTS : { words };
}

/** Runs each test once. @param {Suite} suite @returns {Promise<Run>} */
export async function runTests(suite) {
  // Tests start the bundled program, as users do. The source starts slower.
  await bundleProgram({ isQuick: suite === QUICK_TESTS });
  shareCpuEqually();
  if (suite.title !== undefined) console.log(suite.title);
  const { seed = process.env["TEST_SEED"] ?? "1", notRun } = suite;
  const folder = mkdtempSync(`${tmpdir()}/sagong-test-`);
  chmodSync(folder, 0o755); // Pods of root run as another user, who must find the programs.
  mkdirSync(`${folder}/logs`, 0o700);
  const startedMs = performance.now();
  const stopRecording = recordLoad(`${folder}/logs/load.log`);
  const { code, files } = await runVitest({ ...suite, seed }, folder).finally(stopRecording);
  const seconds = (performance.now() - startedMs) / 1000;
  const hasPassed = code === 0 && files.every(({ failures }) => failures.length === 0);
  const logs = hasPassed ? undefined : `${folder}/logs`;
  const report = formatReport(files, { seconds, notRun, seed, logs });
  console.log(report);
  addToTotals(process.env["TEST_TOTALS"], files);
  const { removeTreeSync } = await import("@sagong/base/real"); // Exists only after the installation.
  if (hasPassed) removeTreeSync(folder);
  else writeFileSync(`${logs}/report.txt`, `${report}\n`);
  return { hasPassed, files, seed, logs };
}

/** Adds a run to the JSON file of a release's step. @param {string | undefined} path @param {Run["files"]} files */
function addToTotals(path, files) {
  if (path === undefined) return;
  const totals = existsSync(path)
    ? JSON.parse(readFileSync(path, "utf8"))
    : { passed: 0, skipped: 0, failures: [] };
  for (const { passed, skipped, failures } of files) {
    totals.passed += passed;
    totals.skipped += skipped;
    totals.failures.push(...failures);
  }
  writeJson(path, totals);
}

/**
 * @param {Suite} suite
 * @param {string} folder
 * @returns {Promise<{ code: number | null, files: Run["files"] }>}
 */
async function runVitest({ words, seed, isQuiet, hasOnlyStandardPrograms }, folder) {
  const results = `${folder}/results.json`;
  const env = {
    ...process.env,
    TEST_LOGS: `${folder}/logs`,
    TEST_RESULTS: results,
    TEST_SEED: seed,
    TEST_TOTALS: undefined, // Some tests run tests themselves.
    ...(hasOnlyStandardPrograms ? { PATH: linkStandardPrograms(`${folder}/bin`) } : {}),
  };
  const args = [
    `${root}node_modules/vitest/vitest.mjs`,
    "run",
    ...(isQuiet
      ? [
          "--reporter=minimal",
          "--silent=passed-only",
          `--reporter=${root}scripts/test/progress-reporter.mjs`,
        ]
      : ["--reporter=default"]),
    `--reporter=${root}scripts/test/result-reporter.mjs`,
    ...(process.stdout.isTTY ? [] : ["--no-color"]),
    ...words,
  ];
  const child = spawn(process.execPath, args, { cwd: root, env, stdio: "inherit" });
  const [code, signal] = await once(child, "exit");
  if (existsSync(results)) return { code, files: JSON.parse(readFileSync(results, "utf8")) };
  return { code, files: [failedRun("vitest", `ended with ${signal ?? code} and left no results`)] };
}
