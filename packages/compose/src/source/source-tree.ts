/**
 * The content of a file to import. Each scalar remains text, so that values such as `1.10` and
 * `0755` are not changed. Code that expects a number converts it.
 */
export type SourceTree = string | null | readonly SourceTree[] | SourceMap;

export interface SourceMap {
  readonly [key: string]: SourceTree;
}

/**
 * Special key in a map. Lists the fields that replace an earlier file's values instead of being
 * merged.
 */
export const REPLACED = "!replaced";

export function isSourceMap(tree: SourceTree | undefined): tree is SourceMap {
  return typeof tree === "object" && tree !== null && !isSourceList(tree);
}

export function isSourceList(tree: SourceTree | undefined): tree is readonly SourceTree[] {
  return Array.isArray(tree);
}

/** The value at `key`, ignoring inherited properties of JavaScript objects. */
export function entryOf(map: SourceMap, key: string): SourceTree | undefined {
  return Object.hasOwn(map, key) ? map[key] : undefined;
}
