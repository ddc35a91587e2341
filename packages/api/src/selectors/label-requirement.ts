/** A single condition of a label selector. A selector matches if all its conditions do. */
import { isIn } from "../list-search.ts";
import { parseInt64 } from "../meta/int64.ts";

export type Labels = Readonly<Record<string, string>> | undefined;

export interface LabelRequirement {
  readonly key: string;
  readonly operator: "in" | "notin" | "exists" | "!" | "gt" | "lt";
  /** Empty for `exists` and `!`, a single integer for `gt` and `lt`. */
  readonly values: readonly string[];
}

export function meetsRequirement(
  labels: Labels,
  { key, operator, values }: LabelRequirement,
): boolean {
  // A label can have the name of an inherited property, for example `constructor`.
  const value = labels && Object.hasOwn(labels, key) ? labels[key] : undefined;
  switch (operator) {
    case "in":
      return value !== undefined && isIn(values, value);
    case "notin":
      return value === undefined || !isIn(values, value);
    case "exists":
      return value !== undefined;
    case "!":
      return value === undefined;
    case "gt":
    case "lt": {
      const [found, bound] = [parseInt64(value ?? ""), parseInt64(values[0] ?? "")];
      if (found === undefined || bound === undefined) return false;
      return operator === "gt" ? found > bound : found < bound;
    }
  }
}
