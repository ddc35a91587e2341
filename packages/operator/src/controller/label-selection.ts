/** Checks the label selectors that an operator's author passes. Pure. */
import type { LabelSelector } from "@sagong/api/gen/meta-v1";
import { type LabelMatcher, parseLabelSelector, selectorText } from "@sagong/api/selectors";
import { errorText } from "@sagong/base";

export interface LabelSelection {
  readonly text: string;
  readonly matches: LabelMatcher;
}

/** Throws a `TypeError` if the option is there without a value, as with a missing field of a spec. */
export function checkSelectorOption(caller: string, options: object): void {
  if (!("labelSelector" in options) || options.labelSelector !== undefined) return;
  throw new TypeError(
    `${caller}: labelSelector is undefined, expected a value. To select everything, omit the option`,
  );
}

/** No selector selects everything. Throws a `TypeError` that begins with `caller`. */
export function labelSelection(
  caller: string,
  selector: string | LabelSelector = "",
): LabelSelection {
  const refuse = (why: string): TypeError =>
    new TypeError(`${caller}: labelSelector: ${JSON.stringify(selector)}: ${why}`);
  const isKnown = (key: string): boolean => key === "matchLabels" || key === "matchExpressions";
  // A plain map of labels would otherwise select every object.
  if (typeof selector !== "string" && !Object.keys(selector).every(isKnown)) {
    throw refuse('expected a text such as "app=web", or { matchLabels, matchExpressions }');
  }
  try {
    const text = typeof selector === "string" ? selector : selectorText(selector);
    return { text, matches: parseLabelSelector(text) };
  } catch (error) {
    throw refuse(errorText(error));
  }
}
