/** The search field of a table. Pure. */
import { isApiError } from "@sagong/api";
import { parseLabelSelector } from "@sagong/api/selectors";
import type { Cell } from "../protocol/table.ts";

export interface SearchableRow {
  readonly namespace?: string | undefined;
  readonly name: string;
  readonly cells: readonly Cell[];
  readonly labels: Readonly<Record<string, string>>;
}

export interface Search {
  readonly matches: (row: SearchableRow) => boolean;
  /** The reason why a selector is malformed. Nothing matches then. */
  readonly fault?: string;
}

/** Spaces separate words, except around the operators and in the lists of a selector. */
const WORD_BREAK = /(?<![\s=,(])\s+(?![\s=,()]|!=|(?:not)?in\s*\()/;
const SELECTOR = /^!|=|\sin\s*\(|\snotin\s*\(/;

/**
 * A row must match all words. A word matches if the namespace, the name or a cell contains it. A
 * selector such as `app=web` matches as for `-l`. `-word` excludes.
 */
export function parseSearch(search: string): Search {
  try {
    const words = search.trim().split(WORD_BREAK);
    const tests = words.filter((word) => word !== "-").map(matchesWord);
    return { matches: (row) => tests.every((test) => test(row)) };
  } catch (error) {
    if (!isApiError(error)) throw error;
    return { matches: () => false, fault: error.message };
  }
}

function matchesWord(word: string): Search["matches"] {
  if (word.startsWith("-") && word !== "-") {
    const excluded = matchesWord(word.slice(1));
    return (row) => !excluded(row);
  }
  if (SELECTOR.test(word)) {
    const matches = parseLabelSelector(word);
    return ({ labels }) => matches(labels);
  }
  const lower = word.toLowerCase();
  const has = (text = ""): boolean => text.toLowerCase().includes(lower);
  return ({ namespace, name, cells }) =>
    has(name) ||
    has(namespace) ||
    cells.some((cell) => has(typeof cell === "object" ? cell.text : String(cell)));
}
