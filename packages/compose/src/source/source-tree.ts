/**
 * The content of a file to import. Each scalar remains text, so that values such as `1.10` and
 * `0755` are not changed. Code that expects a number converts it.
 */
export type SourceTree = string | null | readonly SourceTree[] | SourceMap;

export interface SourceMap {
  readonly [key: string]: SourceTree;
}

/** The keys and list indexes that lead to a value. */
export type SourcePath = readonly (string | number)[];

/** One YAML document of a file. */
export interface SourceDocument {
  /** The content, without the fields that have the tag `!reset`. */
  readonly tree: SourceTree;
  /** Fields tagged `!reset` or `!override`. They discard the values from earlier files. */
  readonly replaced: readonly SourcePath[];
  /** Scalars without quotes. Other programs may read them as numbers or booleans. */
  readonly unquoted: readonly SourcePath[];
}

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

/** The tree itself if it is a map; otherwise an empty map. */
export function asMap(tree: SourceTree | undefined): SourceMap {
  return isSourceMap(tree) ? tree : {};
}

/** A map with the same keys. Keys for which `change` returns undefined are left out. */
export function mapEntries(
  map: SourceMap,
  change: (value: SourceTree, key: string) => SourceTree | undefined,
): SourceMap {
  return Object.fromEntries(
    Object.entries(map).flatMap(([key, value]) => {
      const changed = change(value, key);
      return changed === undefined ? [] : [[key, changed]];
    }),
  );
}
