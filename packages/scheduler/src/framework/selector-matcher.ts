import type { LabelSelector } from "@sagong/api/gen/meta-v1";
import { type LabelMatcher, type Labels, matchesLabels } from "@sagong/api/selectors";

/** Compiles a selector that is matched with many objects. An undefined selector matches nothing. */
export function selectorMatcher(selector: LabelSelector | undefined): LabelMatcher {
  if (!selector) return () => false;
  const equal = Object.entries(selector.matchLabels ?? {});
  const { matchExpressions = [] } = selector;
  return (labels: Labels) =>
    equal.every(([key, value]) => labels?.[key] === value) &&
    (matchExpressions.length === 0 || matchesLabels({ matchExpressions }, labels));
}
