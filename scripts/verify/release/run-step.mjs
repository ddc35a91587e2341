// @ts-check
/** Runs one step of a release. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, existsSync, mkdirSync, openSync, readFileSync } from "node:fs";
import { delimiter, dirname, join } from "node:path";
import { setTimeout } from "node:timers/promises";

/**
 * @typedef {object} Result
 * @property {"passed" | "failed" | "interrupted" | "lacks a program"} status
 * @property {number} [seconds]
 * @property {string} [reason] for a status other than `passed`
 * @property {any} [figures] the command's JSON
 */
/** @typedef {import("./steps.mjs").Step} Step */
/** @typedef {{ variable: string, flag: string, path?: string }} Input */
/**
 * @typedef {object} Run
 * @property {string} clone
 * @property {string} logs gets a folder for each step
 * @property {readonly Input[]} inputs
 * @property {AbortSignal} signal
 */

const CLEAN_UP_MS = 120_000;
const POLL_MS = 100;

/** @param {Step} step @param {Run} run @returns {Promise<Result>} */
export async function runStep(step, run) {
  const inputs = run.inputs.filter(({ variable }) => step.command.includes(`$${variable}`));
  const missing = [
    ...inputs.filter(({ path }) => path === undefined).map(({ flag }) => `--${flag}`),
    ...(step.tools ?? [])
      .map((tool) => `.tools/${tool}`)
      .filter((path) => !existsSync(join(run.clone, path))),
  ];
  if (missing.length > 0)
    return { status: "lacks a program", reason: `needs ${missing.join(", ")}` };
  return await runCommand(step, { ...run, inputs });
}

/** @param {Step} step @param {Run} run @returns {Promise<Result>} */
async function runCommand({ name, command, minutes }, { clone, logs, inputs, signal }) {
  const folder = join(logs, name);
  mkdirSync(folder, { recursive: true });
  const variables = {
    JSON: join(folder, "figures.json"),
    LOGS: folder,
    ...Object.fromEntries(inputs.map(({ variable, path = "" }) => [variable, path])),
  };
  const log = join(folder, "output.log");
  const limitMinutes = 3 * minutes + 10;
  const timeout = AbortSignal.timeout(limitMinutes * 60_000);
  const startedMs = performance.now();
  // The commands must find this Node.
  const PATH = [dirname(process.execPath), process.env["PATH"]].join(delimiter);
  // Under CI=true, a test without its program fails instead of being skipped.
  const env = { ...process.env, ...variables, PATH, CI: "true" };
  const code = await runShell(command, {
    cwd: clone,
    env,
    log,
    signal: AbortSignal.any([signal, timeout]),
  });
  const seconds = Math.round((performance.now() - startedMs) / 1000);

  let reason = code === 0 ? undefined : `ended with ${code}`;
  let figures;
  try {
    if (command.includes("$JSON")) figures = JSON.parse(readFileSync(variables.JSON, "utf8"));
  } catch {
    reason ??= "wrote no valid JSON";
  }
  if (timeout.aborted) reason = `took more than ${limitMinutes} minutes`;
  if (signal.aborted) return { status: "interrupted", seconds };
  if (reason === undefined) return { status: "passed", seconds, figures };
  return { status: "failed", seconds, reason: `${reason}; see ${log}`, figures };
}

/**
 * Resolves with the exit code or signal. After an abort, the processes get time to clean up.
 * @param {string} command
 * @param {{ cwd: string, env: NodeJS.ProcessEnv, log: string, signal: AbortSignal }} options
 */
async function runShell(command, { cwd, env, log, signal }) {
  const output = openSync(log, "w");
  const child = spawn("sh", ["-c", command], {
    cwd,
    env,
    detached: true,
    stdio: ["ignore", output, output],
  });
  closeSync(output);
  try {
    await once(child, "exit", { signal });
  } catch (error) {
    if (!signal.aborted || child.pid === undefined) throw error;
    signalGroup(child.pid, "SIGINT");
    for (let ms = 0; ms < CLEAN_UP_MS && signalGroup(child.pid, 0); ms += POLL_MS)
      await setTimeout(POLL_MS);
    signalGroup(child.pid, "SIGKILL");
  }
  return child.exitCode ?? child.signalCode;
}

/** Returns whether the process group exists. @param {number} id @param {NodeJS.Signals | 0} signal */
function signalGroup(id, signal) {
  try {
    return process.kill(-id, signal);
  } catch (error) {
    const { code } = /** @type {NodeJS.ErrnoException} */ (error);
    // macOS answers EPERM for a group that has only zombies.
    if (code === "ESRCH" || (code === "EPERM" && process.platform === "darwin")) return false;
    throw error;
  }
}
