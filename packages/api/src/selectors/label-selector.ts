/** Label selectors as text (`a=b,c in (d,e),!f,g>1`) and as objects. */
import type { LabelSelector } from "../gen/meta-v1.ts";
import { type LabelRequirement, type Labels, meetsRequirement } from "./label-requirement.ts";
import { parseLabelRequirements } from "./parse-label-requirements.ts";

export type { Labels } from "./label-requirement.ts";
export type LabelMatcher = (labels: Labels) => boolean;

/** Parses a selector. An empty text matches everything. Throws `ApiError` BadRequest if the text is malformed. */
export function parseLabelSelector(text: string): LabelMatcher {
  const requirements = parseLabelRequirements(text);
  return (labels) => requirements.every((requirement) => meetsRequirement(labels, requirement));
}

/** Whether a selector object matches the labels. An undefined selector matches nothing, an empty one everything. */
export function matchesLabels(selector: LabelSelector | undefined, labels: Labels): boolean {
  return selector !== undefined && labelMatcher(selector)(labels);
}

/** A matcher for a selector object. Faster if many objects are compared with the same selector. */
export function labelMatcher({
  matchLabels = {},
  matchExpressions = [],
}: LabelSelector): LabelMatcher {
  const equal = Object.entries(matchLabels);
  const requirements = matchExpressions.map(({ key, operator, values = [] }) => {
    const known = OPERATORS[operator];
    return known && { key, operator: known, values };
  });
  return (labels) =>
    equal.every(([key, value]) => labels?.[key] === value) &&
    requirements.every(
      (requirement) => requirement !== undefined && meetsRequirement(labels, requirement),
    );
}

/** A selector object as text, for queries and for output. Keys and values are sorted. */
export function selectorText(selector: LabelSelector): string {
  const parts = Object.entries(selector.matchLabels ?? {}).map(([key, value]) => ({
    key,
    text: `${key}=${value}`,
  }));
  for (const { key, operator, values = [] } of selector.matchExpressions ?? []) {
    parts.push({ key, text: expressionText(key, OPERATORS[operator], values) });
  }
  return parts
    .toSorted((a, b) => (a.key < b.key ? -1 : a.key > b.key ? 1 : 0))
    .map(({ text }) => text)
    .join(",");
}

function expressionText(
  key: string,
  operator: LabelRequirement["operator"] | undefined,
  values: readonly string[],
): string {
  if (operator === "exists") return key;
  if (operator === "!") return `!${key}`;
  return `${key} ${operator} (${values.toSorted().join(",")})`;
}

const OPERATORS: Readonly<Record<string, LabelRequirement["operator"]>> = {
  In: "in",
  NotIn: "notin",
  Exists: "exists",
  DoesNotExist: "!",
};
