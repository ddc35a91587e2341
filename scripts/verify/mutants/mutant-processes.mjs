// @ts-check
/** Runs the simulator in separate processes, so that each run has its own mutant. */
import { spawn } from "node:child_process";
import { createInterface } from "node:readline";
import { fileURLToPath } from "node:url";

/**
 * @typedef {import("../../../packages/robustness/src/mutants/test-mutant.ts").RunRequest} RunRequest
 * @typedef {import("../../../packages/robustness/src/mutants/test-mutant.ts").SeedRun} SeedRun
 */

/** Minimum timeout of a run, which normally takes seconds. A larger `--minutes` raises it. */
const RUN_TIMEOUT_MS = 120_000;
const CHILD = fileURLToPath(new URL("run-seeds.mjs", import.meta.url));
/** Number of characters that are kept of a process' stderr for its error message. */
const STDERR_MAX = 4_000;

/**
 * Runs requests. Each run without a mutant is made only once and reused, because many mutants have
 * the same options.
 *
 * @returns {(request: RunRequest) => Promise<SeedRun[]>}
 */
export function mutantProcesses() {
  /** @type {Map<string, Promise<SeedRun[]>>} */
  const controls = new Map();
  return async (request) => {
    if (request.mutant !== undefined) return await runInProcess(request);
    /** @type {SeedRun[]} */
    const runs = [];
    for (const seed of request.seeds) {
      const name = JSON.stringify([request.simulation, request.options, seed]);
      const known = controls.get(name) ?? runInProcess({ ...request, seeds: [seed] });
      controls.set(name, known);
      runs.push(...(await known));
    }
    return runs;
  };
}

/**
 * @param {RunRequest} request
 * @returns {Promise<SeedRun[]>}
 */
function runInProcess(request) {
  return new Promise((resolve, reject) => {
    const child = spawn(process.execPath, [CHILD, JSON.stringify(request)], {
      stdio: ["ignore", "pipe", "pipe"],
    });
    /** @type {SeedRun[]} */
    const runs = [];
    let stderr = "";
    let hangs = false;
    const timer = setTimeout(() => {
      hangs = true;
      child.kill("SIGKILL");
    }, timeoutMsOf(request));
    child.stderr.setEncoding("utf8").on("data", (chunk) => {
      stderr = (stderr + chunk).slice(-STDERR_MAX);
    });
    createInterface({ input: child.stdout }).on("line", (line) => {
      timer.refresh();
      runs.push(JSON.parse(line));
    });
    child.once("error", reject);
    child.once("close", (code) => {
      clearTimeout(timer);
      if (code === 2) return reject(new Error(stderr.trim()));
      if (code !== 0) runs.push(failedRunResult(request, runs, { hangs, stderr }));
      resolve(runs);
    });
  });
}

/**
 * Result for a process that crashed or hung.
 *
 * @param {RunRequest} request
 * @param {readonly SeedRun[]} runs
 * @param {{ hangs: boolean, stderr: string }} end
 * @returns {SeedRun}
 */
function failedRunResult(request, runs, { hangs, stderr }) {
  const seconds = timeoutMsOf(request) / 1000;
  const why = hangs ? `it did not end in ${seconds} s` : `it died: ${stderr.trim()}`;
  return {
    seed: request.seeds[runs.length] ?? 0,
    violations: [{ guarantee: "run-ends", text: `the run broke off: ${why}` }],
    digest: "",
  };
}

/** @param {RunRequest} request */
function timeoutMsOf({ budgetMs }) {
  return Math.max(RUN_TIMEOUT_MS, budgetMs);
}
