/** Merges the canonical content of two compose files, or of two services, by Compose's rules. Pure. */
import {
  entryOf,
  isSourceList,
  isSourceMap,
  mapEntries,
  type SourceMap,
  type SourcePath,
  type SourceTree,
} from "../source/source-tree.ts";

/**
 * Fields that are either a map or a list of `NAME=value`. In the paths, `*` stands for the name of
 * the field's owner.
 */
export const PAIR_FIELDS: ReadonlySet<string> = new Set([
  ...["annotations", "environment", "labels", "sysctls", "deploy.labels"].map(servicePathPattern),
  ...["additional_contexts", "args", "labels"].map((key) => servicePathPattern(`build.${key}`)),
  ...["configs", "networks", "secrets", "volumes"].map((part) => `${part}.*.labels`),
]);

/** Fields that a later value replaces, even if it is null. */
const REPLACED_FIELDS = new Set(
  ["command", "entrypoint", "healthcheck.test"].map(servicePathPattern),
);

/** Maps in which a later entry replaces the whole earlier entry with the same key. */
export const INDEXED_FIELDS: ReadonlySet<string> = new Set(
  ["configs", "env_file", "ports", "secrets", "ulimits", "volumes"].map(servicePathPattern),
);

function servicePathPattern(key: string): string {
  return `services.*.${key}`;
}

/** `path` is the position of both maps: empty for whole files, or `["services", name]`. */
export function mergeMaps(base: SourceMap, over: SourceMap, path: readonly string[]): SourceMap {
  return {
    ...base,
    ...mapEntries(over, (value, key) => {
      const before = entryOf(base, key);
      return before === undefined ? value : mergeTrees(before, value, [...path, key]);
    }),
  };
}

/** Maps are merged, lists are extended, and other values are replaced. */
function mergeTrees(base: SourceTree, over: SourceTree, path: readonly string[]): SourceTree {
  const field = path.map((key, at) => (at === 1 ? "*" : key)).join(".");
  if (REPLACED_FIELDS.has(field)) return over;
  if (PAIR_FIELDS.has(field)) return [...toPairList(base), ...toPairList(over)];
  if (over === null) return base;
  if (isSourceMap(base) && isSourceMap(over)) {
    if (INDEXED_FIELDS.has(field)) return { ...base, ...over };
    if (field === servicePathPattern("logging") && hasOtherDriver(base, over)) return over;
    return mergeMaps(base, over, path);
  }
  if (!isSourceList(base) || !isSourceList(over)) return over;
  const known = new Set(base.map((item) => JSON.stringify(item)));
  return [...base, ...over.filter((item) => !known.has(JSON.stringify(item)))];
}

/** Options of one logging driver mean nothing to another. */
function hasOtherDriver({ driver: before }: SourceMap, { driver: after }: SourceMap): boolean {
  return before !== undefined && after !== undefined && before !== after;
}

/** Converts `{A: b, C: null}` to `[A=b, C]`. */
export function toPairList(tree: SourceTree): readonly SourceTree[] {
  if (!isSourceMap(tree)) return tree === null ? [] : [tree].flat();
  return Object.entries(tree).map(([name, value]) => {
    if (value === null) return name;
    return typeof value === "string" ? `${name}=${value}` : { [name]: value };
  });
}

/** Removes the fields at `paths`. In a list of `NAME=value`, a path ends with a name. */
export function withoutPaths(map: SourceMap, paths: readonly SourcePath[]): SourceMap {
  if (paths.length === 0) return map;
  return mapEntries(map, (value, key) => {
    const inner = pathsBelow(paths, key);
    if (inner.some((path) => path.length === 0)) return undefined;
    if (isSourceMap(value)) return withoutPaths(value, inner);
    if (!isSourceList(value)) return value;
    const names = new Set(inner.filter(({ length }) => length === 1).flat());
    return value.filter((item) => typeof item !== "string" || !names.has(item.replace(/=.*/s, "")));
  });
}

/** Selects the paths that begin with `key`, and strips `key` from them. */
export function pathsBelow(paths: readonly SourcePath[], key: string): readonly SourcePath[] {
  return paths.filter(([first]) => first === key).map((path) => path.slice(1));
}
