/** The state of an object in one word. Pure, and small enough for a browser. */
export { isTransient, withAnswer } from "./answer-state.ts";
export { isUnhealthy, type ObjectState, stateOfRow, stateRank } from "./row-state.ts";
export { usageText } from "./usage-text.ts";
