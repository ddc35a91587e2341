// @ts-check
/**
 * Runs Kubernetes' tests. Each process of the test program gets a batch of tests, because its start
 * takes seconds. Ginkgo has no time limit for one test, so this file watches the output.
 */
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { createWriteStream, mkdirSync, readdirSync, readFileSync, rmSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { readJUnit } from "./junit.mjs";
import { batchSize, focusExpression, WIDE_LABELS } from "./tests.mjs";

/** @typedef {import("./cluster.mjs").ConformanceCluster} ConformanceCluster */
/** @typedef {import("./junit.mjs").TestResult} TestResult */

const OUTPUT_BYTES_MAX = 64 * 1024 * 1024;
/** Ginkgo prints this line between two tests. */
const BETWEEN_TESTS = /^-{30}$/;
/** The first interrupt lets a test clean up, and the second only writes the report. */
const STOP_SIGNALS = /** @type {const} */ (["SIGINT", "SIGINT", "SIGKILL"]);
const BETWEEN_SIGNALS_MS = 45_000;
/** @type {TestResult} */
const CRASHED = { state: "failed", seconds: 0, reason: "The test program ended without a report." };

/**
 * Returns the output of the test program for flags that only print information.
 * @param {string} binary @param {readonly string[]} flags
 */
export function queryTestProgram(binary, ...flags) {
  const { status, stdout, stderr, error } = spawnSync(binary, flags, {
    encoding: "utf8",
    maxBuffer: OUTPUT_BYTES_MAX,
  });
  if (status === 0) return stdout;
  throw new Error(`${binary} ${flags.join(" ")}: ${error?.message ?? stderr.slice(-2_000)}`);
}

/**
 * Returns the names of the wide suite's tests.
 * @param {string} binary @param {string} folder temporary folder for the report
 */
export function listWideTests(binary, folder) {
  const filter = `--ginkgo.label-filter=${WIDE_LABELS}`;
  queryTestProgram(binary, "--ginkgo.dry-run", filter, `--report-dir=${folder}`);
  const names = [...takeReport(folder).keys()].filter((name) => name.startsWith("[sig-"));
  rmSync(folder, { recursive: true });
  return names;
}

/**
 * @typedef {object} Run
 * @property {{ readonly binary: string, readonly kubectl: string }} programs
 * @property {string} folder folder for the logs; files of an earlier run are deleted
 * @property {number} workers
 * @property {readonly string[]} tests
 * @property {number} limitSeconds time limit of each test
 * @property {string} repoList file that names the registry of the test images
 * @property {AbortSignal} signal
 * @property {(name: string, result: TestResult, log: string) => void} onResult
 */

/**
 * Runs all tests, regardless of their results. A test runs twice only if the test program has
 * crashed and lost its result. It then runs alone, which shows the test that causes the crash.
 * @param {ConformanceCluster} cluster @param {Run} run
 */
export async function runTests(cluster, run) {
  rmSync(run.folder, { recursive: true, force: true });
  const waiting = [...run.tests];
  /** @type {string[]} */
  const alone = [];
  let batches = 0;
  const work = async () => {
    while (waiting.length + alone.length > 0 && !run.signal.aborted) {
      const tests =
        alone.length > 0
          ? alone.splice(0, 1)
          : waiting.splice(0, batchSize(waiting.length, run.workers));
      batches += 1;
      const folder = join(run.folder, String(batches));
      mkdirSync(folder, { recursive: true });
      const isOverLimit = await runBatch(cluster, { ...run, tests, folder });
      const results = takeReport(folder);
      const hasCrashed = results.size === 0 && !run.signal.aborted;
      if (hasCrashed && tests.length > 1) {
        alone.push(...tests);
        continue;
      }
      for (const name of tests) {
        const result = hasCrashed ? CRASHED : results.get(name);
        if (result?.state === "hung" && !isOverLimit) continue; // The user has stopped the run.
        if (result) run.onResult(name, result, join(folder, "log"));
      }
      if (isOverLimit && tests.some((name) => results.has(name))) {
        waiting.unshift(...tests.filter((name) => !results.has(name)));
      }
    }
  };
  await Promise.all(Array.from({ length: run.workers }, work));
}

/**
 * Resolves with true if a test exceeded its time limit. The tests after it have not run then.
 * @param {ConformanceCluster} cluster @param {Run} run
 */
async function runBatch({ prefix, kubeconfig }, run) {
  const [program, ...words] = [
    ...prefix,
    // Many tests at once must not take the processors away from the cluster.
    "nice",
    run.programs.binary,
    // Ginkgo 1 and 2 both accept these flag names.
    "-ginkgo.v",
    "-ginkgo.noColor",
    `-ginkgo.focus=${focusExpression(run.tests)}`,
    `--kubeconfig=${kubeconfig}`,
    `--kubectl-path=${run.programs.kubectl}`,
    `--report-dir=${run.folder}`,
    "--provider=skeleton",
    "--disable-log-dump",
    // A failed test logs its events and pods, but nothing about the nodes.
    "--max-nodes-to-gather-from=0",
  ];
  const child = spawn(program, words, {
    stdio: ["ignore", "pipe", "pipe"],
    cwd: run.folder,
    env: { ...process.env, KUBE_TEST_REPO_LIST: run.repoList },
    detached: true,
  });
  const log = createWriteStream(join(run.folder, "log"));
  for (const stream of [child.stdout, child.stderr]) stream.pipe(log, { end: false });
  let signalsSent = 0;
  const stop = () => {
    clearTimeout(timer);
    child.kill(STOP_SIGNALS[signalsSent]);
    signalsSent += 1;
    if (signalsSent < STOP_SIGNALS.length) timer = setTimeout(stop, BETWEEN_SIGNALS_MS);
  };
  let timer = setTimeout(stop, run.limitSeconds * 1000);
  createInterface(child.stdout).on("line", (line) => {
    if (signalsSent === 0 && BETWEEN_TESTS.test(line)) timer.refresh();
  });
  run.signal.addEventListener("abort", stop);
  await once(child, "close");
  run.signal.removeEventListener("abort", stop);
  clearTimeout(timer);
  log.end();
  return signalsSent > 0 && !run.signal.aborted;
}

/**
 * Reads the report in a folder and deletes it, because it lists all of Kubernetes' tests.
 * @param {string} folder
 * @returns {ReadonlyMap<string, TestResult>}
 */
function takeReport(folder) {
  const file = readdirSync(folder).find((name) => /^junit.*\.xml$/.test(name));
  if (file === undefined) return new Map();
  const results = readJUnit(readFileSync(join(folder, file), "utf8"));
  rmSync(join(folder, file));
  return results;
}
