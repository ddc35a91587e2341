// @ts-check
/** Runs the tests, and ends with `N passed, N failed, N skipped`. */
import { spawn } from "node:child_process";
import { closeSync, mkdtempSync, openSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { bundleProgram } from "../build/bundled-program.mjs";
import { root } from "./prepare.mjs";
import { systemLanes } from "./system-lanes.mjs";
import { readReport } from "./test-report.mjs";

/**
 * Maximum number of failed files that are retried. More failures are not explained by one slow
 * moment.
 */
const MOST_TRIED_AGAIN = 3;

/** @typedef {import("./test-report.mjs").TestReport} TestReport */

/**
 * Resolves with whether all tests have passed.
 * @param {readonly string[]} words vitest's arguments. Empty: all tests.
 * @param {{ readonly hasPackage?: boolean }} [options] `hasPackage`: whether all tests include the
 *   package's.
 */
export async function runTests(words, { hasPackage = false } = {}) {
  const folder = mkdtempSync(`${tmpdir()}/sagong-test-`);
  process.once("exit", () => rmSync(folder, { recursive: true, force: true }));
  const reports =
    words.length > 0 ? [await run(folder, { words })] : await runAll(folder, hasPackage);
  const files = reports.flatMap((report) => report.files);
  // Printed again at the end, so that a truncated log still contains the failures.
  for (const failure of files.flatMap(({ failures }) => failures)) console.log(`FAILED ${failure}`);
  const sum = (/** @type {"passed" | "failed" | "skipped"} */ what) =>
    files.reduce((total, file) => total + file[what], 0);
  console.log(`${sum("passed")} passed, ${sum("failed")} failed, ${sum("skipped")} skipped`);
  return reports.every(({ hasPassed }) => hasPassed);
}

/**
 * Runs all tests. The system tests run even if unit tests fail. They use the bundled program, as
 * users do. Its processes start in half the time.
 * @param {string} folder
 * @param {boolean} hasPackage
 */
async function runAll(folder, hasPackage) {
  await bundleProgram();
  const units = await runPatiently(folder, { words: ["--project=unit"] });
  const lanes = systemLanes({ hasPackage }).map((runs, lane) =>
    runInTurn(
      folder,
      runs.map((one) => ({ ...one, isQuiet: lane > 0 })),
    ),
  );
  return [units, ...(await Promise.all(lanes)).flat()];
}

/** @param {string} folder @param {readonly RunOptions[]} runs */
async function runInTurn(folder, runs) {
  const reports = [];
  for (const one of runs) reports.push(await runPatiently(folder, one));
  return reports;
}

/**
 * Runs tests and, in CI, retries failed files once. The setup of a file can fail because of a slow
 * moment as well as a test can.
 * @param {string} folder
 * @param {RunOptions} options
 */
async function runPatiently(folder, options) {
  const first = await run(folder, options);
  const failed = first.files.filter(({ failures }) => failures.length > 0).map(({ path }) => path);
  const isWorthIt = failed.length > 0 && failed.length <= MOST_TRIED_AGAIN;
  if (process.env["CI"] !== "true" || !isWorthIt) return first;
  console.log(`\nTried again, whole: ${failed.join(", ")}`);
  const project = options.words.filter((word) => word.startsWith("--project"));
  const second = await run(folder, { ...options, words: [...project, ...failed] });
  const others = first.files.filter(({ path }) => !failed.includes(path));
  return { hasPassed: second.hasPassed, files: [...others, ...second.files] };
}

/**
 * Runs vitest. The output of a quiet run is printed when it has ended, so that the outputs of
 * parallel runs are not mixed.
 * @typedef {{ readonly before?: readonly string[], readonly words: readonly string[], readonly isQuiet?: boolean }} RunOptions
 * @param {string} folder Folder for the report and the output.
 * @param {RunOptions} options
 * @returns {Promise<TestReport>}
 */
async function run(folder, { before = [], words: own, isQuiet = false }) {
  const place = mkdtempSync(`${folder}/run-`);
  const report = `${place}/report.json`;
  const output = isQuiet ? openSync(`${place}/output`, "w") : "inherit";
  const [program = "", ...args] = [
    ...before,
    process.execPath,
    `${root}node_modules/vitest/vitest.mjs`,
    "run",
    "--reporter=default",
    "--reporter=json",
    `--reporter=${root}scripts/lib/second-try-reporter.mjs`,
    `--outputFile.json=${report}`,
    ...own,
  ];
  const child = spawn(program, args, { cwd: root, stdio: ["inherit", output, output] });
  const code = await new Promise((resolve) => child.once("exit", resolve));
  if (typeof output === "number") {
    closeSync(output);
    process.stdout.write(readFileSync(`${place}/output`));
  }
  return readReport(report, code === 0);
}
