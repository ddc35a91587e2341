// @ts-check
/** Runs the clone's bundled program for the suite. Uses nothing but Node. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { setTimeout as sleep } from "node:timers/promises";
import { fileURLToPath } from "node:url";

export const BUNDLE = new URL("../../../node_modules/.cache/sagong/", import.meta.url);
const PROGRAM = fileURLToPath(new URL("program.js", BUNDLE));
const WAIT_MS_MAX = 120_000;
const POLL_MS = 100;

/** @typedef {{ cwd?: string, env?: NodeJS.ProcessEnv }} Options */

/** Starts Node, and collects both outputs. @param {readonly string[]} args @param {Options} options */
export function startNode(args, { cwd, env } = {}) {
  const child = spawn(process.execPath, args, { cwd, env: { ...process.env, ...env } });
  let said = "";
  for (const stream of [child.stdout, child.stderr])
    stream.setEncoding("utf8").on("data", (text) => (said += text));
  const ended = once(child, "close").then(([code]) => code);
  const kill = async () => {
    child.kill("SIGKILL");
    await ended;
  };
  return { child, ended, kill, said: () => said };
}

/** @param {readonly string[]} args @param {Options} [options] */
export function startSagong(args, options) {
  return startNode([PROGRAM, ...args], options);
}

/** Resolves with a command's output. @param {readonly string[]} args @param {Options & { code?: number }} options */
export async function sagong(args, { code = 0, ...options } = {}) {
  const { ended, said } = startSagong(args, options);
  assert.equal(await ended, code, `sagong ${args.join(" ")}:\n${said()}`);
  return said();
}

/** Repeats `check` until it does not throw. @template T @param {() => T} check @returns {Promise<Awaited<T>>} */
export async function eventually(check) {
  const untilMs = performance.now() + WAIT_MS_MAX;
  for (;;) {
    try {
      return await check();
    } catch (error) {
      if (performance.now() > untilMs) throw error;
    }
    await sleep(POLL_MS);
  }
}
