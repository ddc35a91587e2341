// @ts-check
/** The program that launch.mjs starts. It runs one check, and reports the result. */
import { writeFileSync } from "node:fs";
import { errorText } from "@sagong/base";
import { runLongLife } from "./run-long-life.mjs";
import { runSoak } from "./run-soak.mjs";

const [name, site = "", flagsText = ""] = process.argv.slice(2);
const flags = JSON.parse(flagsText);
// Programs that this process starts get the fast clock only by its prefix.
delete process.env["LD_PRELOAD"];

/**
 * @typedef {object} Report
 * @property {(problem: string) => void} fail
 * @property {(figures: object) => void} save keeps the figures so far, in case the run ends early
 */

const PROBLEMS_MAX = 100;
const result = { passed: false, problems: /** @type {string[]} */ ([]) };
/** @type {Report} */
const report = {
  fail(problem) {
    if (result.problems.length >= PROBLEMS_MAX) return;
    result.problems.push(problem);
    console.error(`FAILED: ${problem}`);
  },
  save(figures) {
    Object.assign(result, figures);
    if (flags.json) writeFileSync(flags.json, `${JSON.stringify(result)}\n`);
  },
};

report.save({});
try {
  await (name === "soak" ? runSoak : runLongLife)(site, flags, report);
} catch (error) {
  const cause = error instanceof Error && error.cause ? `: ${errorText(error.cause)}` : "";
  report.fail(`${errorText(error)}${cause}`);
}
report.save({ passed: result.problems.length === 0 });
console.log(result.passed ? "Passed" : `Failed:\n  ${result.problems.join("\n  ")}`);
process.exit(result.passed ? 0 : 1);
