// @ts-check
/** All loads in the order of the report. */
import { CALL_LOADS } from "./call-loads.mjs";
import { COMMAND_LOADS } from "./command-loads.mjs";
import { CONDITION_LOADS } from "./condition-loads.mjs";
import { GENERATOR_CHECKS } from "./generator-checks.mjs";
import { FAILOVER_LOADS } from "./failover-loads.mjs";
import { FILLED_LOADS } from "./filled-loads.mjs";
import { H2LOAD_LOADS } from "./h2load-loads.mjs";
import { LARGE_LOADS } from "./large-loads.mjs";
import { TOOL_LOADS } from "./tool-loads.mjs";
import { WATCH_LOADS } from "./watch-loads.mjs";

/** @typedef {import("./load.mjs").Load} Load */

/** @type {readonly Load[]} */
export const ALL_LOADS = [
  ...H2LOAD_LOADS,
  ...CALL_LOADS,
  ...WATCH_LOADS,
  ...FAILOVER_LOADS,
  ...LARGE_LOADS,
  ...CONDITION_LOADS,
  ...TOOL_LOADS,
  ...COMMAND_LOADS,
  ...FILLED_LOADS,
  ...GENERATOR_CHECKS,
];

/**
 * The loads that the flags select. Throws if a word matches no load.
 * @param {readonly Load[]} offered
 * @param {{ only: readonly string[], checkGenerator: boolean }} flags
 */
export function chooseLoads(offered, { only, checkGenerator }) {
  if (checkGenerator) return GENERATOR_CHECKS;
  // These loads need root or more programs, so a word such as "put" does not select them.
  const all = offered.filter(({ name }) =>
    ["conditions", "tools"].every(
      (group) => !name.startsWith(group) || only.some((word) => word.startsWith(group)),
    ),
  );
  if (only.length === 0) return all.filter(({ suite }) => suite !== "filled");
  const names = all.map(({ name }) => name);
  const isMeant = (/** @type {string} */ name, /** @type {string} */ word) =>
    name === word || (name.includes(word) && !names.includes(word));
  const wrong = only.find((word) => !names.some((name) => isMeant(name, word)));
  if (wrong !== undefined) {
    throw new Error(`--only ${wrong}: expected part of a load's name:\n  ${names.join("\n  ")}`);
  }
  return all.filter(({ name }) => only.some((word) => isMeant(name, word)));
}
