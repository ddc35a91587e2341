import { differingParts, valueText } from "./step.ts";

/** Maximum number of reported differences in one answer, and the length of each value. */
const DIFFERENCES_MAX = 10;
const VALUE_CHARACTERS_MAX = 500;

/** Two answers or states differ. Such a program is shortened. All other errors end the run. */
export class Difference extends Error {}

/** Throws `Difference`. `sides` name the two values in its message. */
export function expectEqual(
  found: unknown,
  wanted: unknown,
  sides: readonly [string, string],
): void {
  const parts = differingParts(found, wanted).slice(0, DIFFERENCES_MAX);
  if (parts.length === 0) return;
  const text = (value: unknown): string => valueText(value).slice(0, VALUE_CHARACTERS_MAX);
  const lines = parts.map(
    ({ path, ours, theirs }) => `${path}: ${sides[0]} ${text(ours)}, ${sides[1]} ${text(theirs)}`,
  );
  throw new Difference(lines.join("\n"));
}
