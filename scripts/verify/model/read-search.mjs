// @ts-check
/** Reads the output of the checker that Spin has written. Pure. */

/**
 * @typedef {object} Search
 * @property {import("./checks.mjs").Outcome} outcome
 * @property {number} states
 * @property {string} [violated] the property that fails
 */

/**
 * Throws unless the search found a violation or a goal, or visited every state. The checker's exit
 * code is 0 even when it runs out of memory or depth.
 * @param {string} output
 * @returns {Search}
 */
export function readSearch(output) {
  const states = Number(/^ *(\S+) states, stored/m.exec(output)?.[1]);
  const violated = /^pan:\d+: assertion violated (\w+) \(at depth/m.exec(output)?.[1];
  if (violated === "goalIsNotReached") return { outcome: "reached", states };
  if (violated !== undefined) return { outcome: "fails", states, violated };
  const isComplete =
    /^Full statespace search/m.test(output) &&
    /, errors: 0$/m.test(output) &&
    !/Search not completed|max search depth too small/.test(output);
  if (!isComplete) throw new Error(`Spin did not visit every state. Its output was:\n${output}`);
  return { outcome: "holds", states };
}
