/**
 * Finds the entries that a chain of `extends` changes and then changes back. The specification lets
 * the last value count. Compose 5.5 drops it as a duplicate, and uses the one in between. Pure.
 */
import { asMap, entryOf, type SourceMap, type SourceTree } from "../source/source-tree.ts";
import { INDEXED_FIELDS, PAIR_FIELDS, toPairList } from "./merge-trees.ts";

const OF_SERVICES = "services.*.";

/**
 * Returns paths in the service, such as `environment.MODE`. `base` is the merged result of
 * `ancestors`, which are the earlier services of the chain.
 */
export function findRepeatedValues(
  own: SourceMap,
  base: SourceMap,
  ancestors: readonly SourceMap[],
): readonly string[] {
  if (ancestors.length < 2) return [];
  const [inherited, earlier] = [listEntries(base), ancestors.map(listEntries)];
  return [...listEntries(own)]
    .filter(([path, value]) => (inherited.get(path) ?? value) !== value)
    .filter(([path, value]) => earlier.some((entries) => entries.get(path) === value))
    .map(([path]) => path);
}

/** The entries of the fields that Compose merges as lists, by path. */
function listEntries(service: SourceMap): ReadonlyMap<string, string> {
  const entries = new Map<string, string>();
  for (const [field, tree] of fieldsOf(service, PAIR_FIELDS)) {
    for (const pair of toPairList(tree)) {
      const [name] = typeof pair === "string" ? pair.split("=", 1) : Object.keys(asMap(pair));
      entries.set(`${field}.${name}`, JSON.stringify(pair));
    }
  }
  for (const [field, tree] of fieldsOf(service, INDEXED_FIELDS)) {
    if (field === "ulimits") continue; // This field is a map in Compose, too.
    for (const [key, entry] of Object.entries(asMap(tree))) {
      const { at: _position, ...value } = asMap(entry);
      const members = Object.entries(value).toSorted(([a], [b]) => a.localeCompare(b));
      entries.set(`${field}.${key}`, JSON.stringify(members));
    }
  }
  return entries;
}

function fieldsOf(
  service: SourceMap,
  patterns: ReadonlySet<string>,
): readonly (readonly [string, SourceTree])[] {
  return [...patterns]
    .filter((pattern) => pattern.startsWith(OF_SERVICES))
    .map((pattern) => pattern.slice(OF_SERVICES.length))
    .map((field) => [
      field,
      field
        .split(".")
        .reduce<SourceTree>((tree, key) => entryOf(asMap(tree), key) ?? null, service),
    ]);
}
