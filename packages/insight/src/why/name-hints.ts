/** Suggests existing objects in place of a missing one. Pure. */
import type { ObjectKey, Resource } from "@sagong/api";
import { similarNames } from "@sagong/base";
import type { Facts } from "./facts.ts";

const MAX_HINTS = 2;
/** Minimum share of common letter pairs (Dice coefficient). */
const MIN_SIMILARITY = 0.6;

/** Finds typing errors, added or missing words, and names that are mostly equal. */
export function nameHints(
  facts: Facts,
  resource: Resource,
  { namespace, name }: ObjectKey,
): readonly string[] {
  const known = facts
    .listForHints(resource, namespace)
    .map(({ metadata }) => metadata.name)
    .filter((one) => one !== name && !one.startsWith("sh.helm.release."));
  const related = known
    .map((one) => ({ one, share: similarity(one, name) }))
    .filter(
      ({ one, share }) => share >= MIN_SIMILARITY || hasWordsOf(one, name) || hasWordsOf(name, one),
    )
    .toSorted((a, b) => b.share - a.share)
    .map(({ one }) => one);
  return [...new Set([...similarNames(name, known), ...related])]
    .slice(0, MAX_HINTS)
    .map((one) => `did you mean ${resource.kind.toLowerCase()}/${one}?`);
}

function hasWordsOf(longer: string, shorter: string): boolean {
  const words = longer.split("-");
  return shorter.split("-").every((word) => words.some((one) => one.startsWith(word)));
}

function similarity(a: string, b: string): number {
  const own = letterPairs(a);
  const other = letterPairs(b);
  return (2 * [...own].filter((pair) => other.has(pair)).length) / (own.size + other.size);
}

function letterPairs(name: string): ReadonlySet<string> {
  return new Set(Array.from({ length: name.length }, (_, i) => name.slice(i, i + 2)));
}
