// @ts-check
/** Runs and times one of the programs that users compare the products with. */
import { spawnSync } from "node:child_process";
import { closeSync, openSync, readFileSync } from "node:fs";

const LIMIT_MS = 120_000;

/**
 * The output goes to a file, so that no reader competes with the program. Throws if it fails.
 * @param {readonly string[]} command
 * @param {string} folder
 * @returns {{ ms: number, output: string }}
 */
export function runProgram([program = "", ...args], folder) {
  const path = `${folder}/output`;
  const file = openSync(path, "w");
  const startedMs = performance.now();
  const { status, error, stderr } = spawnSync(program, args, {
    stdio: ["ignore", file, "pipe"],
    // npm's variables would make `sagong` watch its parent, and those of etcdctl would change flags.
    env: { PATH: process.env["PATH"], HOME: folder },
    encoding: "utf8",
    timeout: LIMIT_MS,
  });
  const ms = performance.now() - startedMs;
  closeSync(file);
  if (status !== 0) throw new Error(`${program} failed: ${error?.message ?? stderr.slice(-500)}`);
  return { ms, output: readFileSync(path, "utf8") };
}
