// @ts-check
/**
 * `npm run verify -- model`: checks the model of Raft in packages/raft/model with Spin. Exit code 1
 * if a property fails with all guards, holds without one, or a goal is not reached.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { exitWithUsageError, readCommandLine } from "../lib/command-line.mjs";
import { buildChecker, hasSpin, runChecker } from "./model/checker.mjs";
import { FULL_CHECKS, SMALL_CHECKS } from "./model/checks.mjs";

/** @type {readonly import("./model/checks.mjs").Check[]} */
const CHECKS = [...SMALL_CHECKS, ...FULL_CHECKS];
const HELP = `npm run verify -- model [NAME…]

Runs all checks of the model. With names, runs only these, and prints the steps that they find:

${CHECKS.map(({ name }) => `  ${name}`).join("\n")}`;

const { words: names } = readCommandLine(HELP, {}, { mayHaveWords: true });

process.exitCode = await main();

async function main() {
  const unknown = names.find((name) => !CHECKS.some((check) => check.name === name));
  if (unknown !== undefined) exitWithUsageError(`"${unknown}": expected the name of a check`);
  if (!hasSpin()) {
    console.error("model: needs spin, which `npm run tools` installs");
    return 1;
  }
  const checks = CHECKS.filter(({ name }) => names.length === 0 || names.includes(name));
  const folder = mkdtempSync(join(tmpdir(), "sagong-model-"));
  let failed = 0;
  try {
    await buildChecker(folder, { isOptimized: checks.some(({ isLarge }) => isLarge) });
    for (const check of checks) if (!(await runAndPrint(folder, check))) failed++;
  } finally {
    rmSync(folder, { recursive: true });
  }
  console.log(`${checks.length} checks, ${failed} with an unexpected result`);
  return failed === 0 ? 0 : 1;
}

/**
 * Returns whether the result is the expected one.
 * @param {string} folder @param {import("./model/checks.mjs").Check} check
 */
async function runAndPrint(folder, check) {
  const { outcome, states, violated = "", steps } = await runChecker(folder, check);
  const isExpected = outcome === check.expected;
  const columns = [
    isExpected ? "ok   " : "WRONG",
    `${check.without ? "without " : ""}${check.name}`.padEnd(28),
    ...Object.entries(check.bounds).map(([name, value]) => `${name}=${value}`),
    `${states.toLocaleString("en-US").padStart(10)} states `,
    `${violated} ${outcome}`.trim(),
  ];
  console.log(columns.join(" "));
  if (!isExpected || names.length > 0) for (const step of steps) console.log(`      ${step}`);
  return isExpected;
}
