import { isSourceList, isSourceMap, REPLACED, type SourceTree } from "../source/source-tree.js";

/** Fields whose lists are replaced instead of being extended. */
const WHOLE = new Set(["command", "entrypoint", "test"]);

/**
 * Merges `over` into `base`: maps are merged, lists are extended, and other values are replaced.
 * Fields with `!override` or `!reset` are replaced completely.
 */
export function merged(base: SourceTree | undefined, over: SourceTree, key = ""): SourceTree {
  if (isSourceMap(base) && isSourceMap(over)) {
    const replaced = over[REPLACED];
    const whole = isSourceList(replaced) ? replaced : [];
    const joined = Object.entries(over)
      .filter(([name]) => name !== REPLACED)
      .map(([name, value]) => {
        const before = Object.hasOwn(base, name) && !whole.includes(name) ? base[name] : undefined;
        return [name, before === undefined ? value : merged(before, value, name)] as const;
      });
    return { ...base, ...Object.fromEntries(joined) };
  }
  if (isSourceList(base) && isSourceList(over) && !WHOLE.has(key)) {
    const known = new Set(base.map((item) => JSON.stringify(item)));
    return [...base, ...over.filter((item) => !known.has(JSON.stringify(item)))];
  }
  return over;
}
