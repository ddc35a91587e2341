// @ts-check
/**
 * Finds requests that two servers answer differently, and checks whether a later release of
 * Kubernetes explains the difference.
 */
import { textOf } from "./cases.mjs";
import { KNOWN_DIFFERENCES } from "./known-differences.mjs";

/**
 * Returns a line for each request with different answers.
 * @param {readonly import("./cases.mjs").Case[]} cases
 * @param {readonly string[]} right answers of the reference server
 * @param {readonly string[]} own
 */
export function differencesOf(cases, right, own) {
  return cases.flatMap((one, i) =>
    right[i] === own[i] ? [] : [`${textOf(one)}: ${right[i]}, ours ${own[i]}`],
  );
}

/** Whether one server accepts the request and the other refuses it. @param {string} difference */
export function isAcceptanceDifference(difference) {
  return /: ok, ours \d|, ours ok$/.test(difference);
}

/**
 * A server error from Sagong never counts as explained.
 * @param {string} difference
 */
export function isExplained(difference) {
  if (/, ours 5\d\d$/.test(difference)) return false;
  return KNOWN_DIFFERENCES.some(({ explains }) => explains.test(difference));
}
