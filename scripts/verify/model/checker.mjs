// @ts-check
/** Builds and runs the checker of Raft's model. Spin writes it as a C program, which visits every state. */
import { execFile, spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { writeFile } from "node:fs/promises";
import { join } from "node:path";
import { promisify } from "node:util";
import { readSearch } from "./read-search.mjs";

export const MODEL = readFileSync(
  new URL("../../../packages/raft/model/raft.pml", import.meta.url),
  "utf8",
);
/** The model's guards and goals, in their order. The first is `none`. @type {readonly string[]} */
export const NAMES = /^mtype = \{$[^}]*/m.exec(MODEL)?.[0].match(/(?<=^ {2})\w+/gm) ?? [];

const MEMORY_MAX_MIB = 4_096;
const DEPTH_MAX = 10_000;
const TIMEOUT_MS = 900_000;

export function hasSpin() {
  return spawnSync("spin", ["-V"]).status === 0;
}

/**
 * Builds the checker in `folder`. An optimized one takes longer to build, and searches faster.
 * @param {string} folder @param {{ isOptimized: boolean }} options
 */
export async function buildChecker(folder, { isOptimized }) {
  await writeFile(join(folder, "raft.pml"), MODEL);
  await run(folder, ["spin", "-a", "raft.pml"]);
  // The search stores whole states. Partial order reduction gains nothing, because all steps share data.
  const search = ["-DSAFETY", "-DNOREDUCE", "-DNOFAIR", "-DNOCOMP", `-DMEMLIM=${MEMORY_MAX_MIB}`];
  await run(folder, ["cc", isOptimized ? "-O1" : "-O0", "-w", ...search, "-o", "pan", "pan.c"]);
}

/**
 * Returns the outcome, and the steps that lead to a violation or to the goal.
 * Rejects if the search ends early for any other reason. Only one check may run in a folder at a time.
 * @param {string} folder @param {import("./checks.mjs").Check} check
 * @returns {Promise<import("./read-search.mjs").Search & { steps: string[] }>}
 */
export async function runChecker(folder, { bounds, without = "none", goal = "none", isLarge }) {
  const parameters = { reads: 0, ...bounds, without: positionOf(without), goal: positionOf(goal) };
  const env = Object.fromEntries(
    Object.entries(parameters).map(([name, value]) => [name.toUpperCase(), String(value)]),
  );
  // Clearing a large hash table takes longer than a small search.
  const pan = /** @type {const} */ (["./pan", `-m${DEPTH_MAX}`, isLarge ? "-w22" : "-w17"]);
  const search = readSearch(await run(folder, [...pan, "-n"], env));
  if (search.outcome === "holds") return { ...search, steps: [] };
  const replay = await run(folder, [...pan, "-r", "-S"], env);
  return { ...search, steps: replay.match(/^(?:\d [a-z]| {2}entry ).*/gm) ?? [] };
}

/** @param {string} name */
function positionOf(name) {
  if (!NAMES.includes(name)) throw new Error(`"${name}": expected a guard or goal of the model`);
  return NAMES.indexOf(name);
}

/** @param {string} cwd @param {[string, ...string[]]} command @param {Record<string, string>} [env] */
async function run(cwd, [program, ...args], env = {}) {
  const options = { cwd, env: { ...process.env, ...env }, timeout: TIMEOUT_MS };
  return (await promisify(execFile)(program, args, options)).stdout;
}
