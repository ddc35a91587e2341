/** The search field of a table. Pure. */
import type { Cell } from "../protocol/table.ts";

export interface SearchableRow {
  readonly namespace?: string | undefined;
  readonly name: string;
  readonly cells: readonly Cell[];
  readonly labels: Readonly<Record<string, string>>;
}

/**
 * Returns a function that tells whether an object matches all words of a search. A word matches if
 * the namespace, the name or a cell contains it. `key=value` matches a label. `-word` excludes.
 */
export function matchesSearch(search: string): (row: SearchableRow) => boolean {
  const tests = search
    .toLowerCase()
    .split(/\s+/)
    .filter((word) => word !== "" && word !== "-")
    .map((word) => (word.startsWith("-") ? negate(matchesWord(word.slice(1))) : matchesWord(word)));
  return (row) => tests.every((test) => test(row));
}

type Test = (row: SearchableRow) => boolean;

function negate(test: Test): Test {
  return (row) => !test(row);
}

function matchesWord(word: string): Test {
  const [, key = "", value = ""] = /^([^=]+)=(.*)$/.exec(word) ?? [];
  const has = (text: string | undefined): boolean => text?.toLowerCase().includes(word) ?? false;
  return ({ namespace, name, cells, labels }) =>
    has(name) ||
    has(namespace) ||
    cells.some((cell) => has(typeof cell === "object" ? cell.text : String(cell))) ||
    (key !== "" && hasLabel(labels, key, value));
}

function hasLabel(labels: SearchableRow["labels"], key: string, value: string): boolean {
  return Object.entries(labels).some(
    ([name, text]) => name.toLowerCase() === key && text.toLowerCase() === value,
  );
}
