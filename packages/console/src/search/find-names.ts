/** Finds the objects whose names match a search best. Pure. */
import type { FoundObject } from "../protocol/search.ts";

export interface ObjectName {
  readonly namespace?: string | undefined;
  readonly name: string;
}

export interface TypeNames {
  readonly type: string;
  readonly kind: string;
  /** Lowercase words for the type: `deployment`, `deployments`, `deploy`. */
  readonly aliases: readonly string[];
  readonly names: readonly ObjectName[];
}

interface Match {
  readonly object: FoundObject;
  /** Lower is better. */
  readonly score: number;
}

export const MAX_FOUND = 20;
/** Further matches of a type come after all others, so that many pods do not hide one service. */
const FIRST_OF_TYPE = 4;
const SCORES = { whole: 0, start: 1, part: 2, elsewhere: 3, later: 100 };

/**
 * Each word must be in the name or the namespace, or be a word for the type. Of equal matches, the
 * one whose type comes first in `types` wins.
 */
export function findNames(types: readonly TypeNames[], text: string): readonly FoundObject[] {
  const words = text
    .toLowerCase()
    .split(/[\s/]+/)
    .filter((word) => word !== "");
  if (words.length === 0) return [];
  return types
    .flatMap((type) => findInType(type, words))
    .toSorted((a, b) => a.score - b.score)
    .slice(0, MAX_FOUND)
    .map(({ object }) => object);
}

function findInType({ type, kind, aliases, names }: TypeNames, words: readonly string[]): Match[] {
  const typeWords = new Set(words.filter((word) => aliases.includes(word)));
  const best: Match[] = [];
  for (const one of names) {
    const score = scoreOf(one, words, typeWords);
    if (score >= (best[MAX_FOUND - 1]?.score ?? Infinity)) continue;
    const place = best.findLastIndex((match) => match.score <= score) + 1;
    best.splice(place, 0, { object: { type, kind, ...one }, score });
    if (best.length > MAX_FOUND) best.pop();
  }
  return best.map((match, index) =>
    index < FIRST_OF_TYPE ? match : { ...match, score: match.score + SCORES.later },
  );
}

/** Infinity if a word does not match. */
function scoreOf(
  object: ObjectName,
  words: readonly string[],
  typeWords: ReadonlySet<string>,
): number {
  const name = object.name.toLowerCase();
  let score = 0;
  for (const word of words) {
    if (name === word) score += SCORES.whole;
    else if (name.startsWith(word)) score += SCORES.start;
    // With other words, a type is meant as a filter. Alone, it also matches a part of a name.
    else if (typeWords.has(word)) score += words.length > 1 ? SCORES.whole : SCORES.elsewhere;
    else if (name.includes(word)) score += SCORES.part;
    else if (object.namespace?.startsWith(word)) score += SCORES.elsewhere;
    else return Infinity;
  }
  return score;
}
