/** Checks whether a NodeSelectorTerm matches a node (core/v1). Pure. */
import type { Node, NodeSelectorRequirement, NodeSelectorTerm } from "../gen/core-v1.ts";
import { parseInt64 } from "../meta/int64.ts";

/** Whether all expressions of the term match. An empty term matches nothing. */
export function matchesTerm(
  { matchExpressions = [], matchFields = [] }: NodeSelectorTerm,
  { metadata }: Node,
): boolean {
  if (matchExpressions.length + matchFields.length === 0) return false;
  return (
    matchExpressions.every((one) => matchesRequirement(one, metadata.labels?.[one.key])) &&
    // The API accepts only the field metadata.name here.
    matchFields.every(
      (one) => one.key === "metadata.name" && matchesRequirement(one, metadata.name),
    )
  );
}

function matchesRequirement(
  { operator, values = [] }: NodeSelectorRequirement,
  value?: string,
): boolean {
  switch (operator) {
    case "In":
      return value !== undefined && values.includes(value);
    case "NotIn":
      return value === undefined || !values.includes(value);
    case "Exists":
      return value !== undefined;
    case "DoesNotExist":
      return value === undefined;
    case "Gt":
      return compareAsIntegers(value, values[0], (a, b) => a > b);
    case "Lt":
      return compareAsIntegers(value, values[0], (a, b) => a < b);
    default:
      return false; // Validation refuses other operators.
  }
}

/** Compares integers. Any other value does not match. */
function compareAsIntegers(
  value: string | undefined,
  bound: string | undefined,
  test: (a: bigint, b: bigint) => boolean,
): boolean {
  const [a, b] = [parseInt64(value ?? ""), parseInt64(bound ?? "")];
  return a !== undefined && b !== undefined && test(a, b);
}
