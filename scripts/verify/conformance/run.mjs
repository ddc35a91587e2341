// @ts-check
/** Gets the tests and images from Kubernetes' test program, and runs it with Ginkgo. */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { closeSync, openSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { readJUnit } from "./junit.mjs";
import { focusExpression } from "./tests.mjs";

const LOG = "log";

/** @typedef {import("./cluster.mjs").ConformanceCluster} ConformanceCluster */
/** @typedef {import("./junit.mjs").TestResult} TestResult */

/** Ginkgo's own limit of an hour is too short for all tests on a small machine. */
const TIMEOUT = "12h";
const OUTPUT_BYTES_MAX = 64 * 1024 * 1024;

/**
 * Returns the output of the test program for a flag that only prints information.
 * @param {string} binary @param {string} flag
 */
export function queryTestProgram(binary, flag) {
  const { status, stdout, stderr, error } = spawnSync(binary, [flag], {
    encoding: "utf8",
    maxBuffer: OUTPUT_BYTES_MAX,
  });
  if (status === 0) return stdout;
  throw new Error(`${binary} ${flag}: ${error?.message ?? stderr.slice(-2_000)}`);
}

/**
 * @typedef {object} Run
 * @property {{ readonly binary: string, readonly ginkgo: string, readonly kubectl: string }} programs
 * @property {string} folder folder for the log and the reports; files of an earlier run are deleted
 * @property {number} workers
 * @property {readonly string[]} tests
 * @property {string} repoList file that names the registry of the test images
 * @property {AbortSignal} signal
 */

/**
 * Runs all tests, regardless of their results.
 * @param {ConformanceCluster} cluster @param {Run} run
 * @returns {Promise<ReadonlyMap<string, TestResult>>}
 */
export async function runTests({ prefix, kubeconfig }, run) {
  const { programs, folder, workers, tests, repoList, signal } = run;
  for (const file of resultFiles(folder)) rmSync(join(folder, file));
  /** @type {readonly string[]} */
  const command = [
    ...prefix,
    programs.ginkgo,
    // Ginkgo 1 and 2 both accept these flag names.
    `-nodes=${workers}`,
    "-noColor",
    `-timeout=${TIMEOUT}`,
    `-focus=${focusExpression(tests)}`,
    programs.binary,
    "--",
    `--kubeconfig=${kubeconfig}`,
    `--kubectl-path=${programs.kubectl}`,
    `--report-dir=${folder}`,
    "--provider=skeleton",
    "--disable-log-dump",
    "--dump-logs-on-failure=false",
  ];
  const [program = "", ...words] = command;
  const log = openSync(join(folder, LOG), "a");
  try {
    const child = spawn(program, words, {
      stdio: ["ignore", log, log],
      cwd: folder,
      env: { ...process.env, KUBE_TEST_REPO_LIST: repoList },
      detached: true,
    });
    await once(child, "spawn");
    const exited = once(child, "exit");
    // Ginkgo does not forward the signal to its workers, so the whole process group gets it.
    const interrupt = () => process.kill(-Number(child.pid), "SIGINT");
    signal.addEventListener("abort", interrupt);
    await exited;
    signal.removeEventListener("abort", interrupt);
  } finally {
    closeSync(log);
  }
  return readReports(folder);
}

/**
 * Reads the reports of all workers. In each report, the other workers' tests are marked as skipped.
 * @param {string} folder
 */
function readReports(folder) {
  /** @type {Map<string, TestResult>} */
  const results = new Map();
  for (const file of resultFiles(folder)) {
    if (file === LOG) continue;
    for (const [name, result] of readJUnit(readFileSync(join(folder, file), "utf8"))) {
      if (result.state !== "skipped" || !results.has(name)) results.set(name, result);
    }
  }
  return results;
}

/** @param {string} folder */
function resultFiles(folder) {
  return readdirSync(folder).filter((name) => name === LOG || /^junit.*\.xml$/.test(name));
}
