/** Converts `build` to its canonical form, with resolved paths and maps in place of lists. Pure. */
import { isRemoteContext } from "../build.ts";
import { memberPath, unexpectedValueError } from "../source/fields.ts";
import {
  isSourceList,
  isSourceMap,
  mapEntries,
  type SourceMap,
  type SourceTree,
} from "../source/source-tree.ts";

/** Prefix of an additional context that is the image of a service. */
export const SERVICE_PREFIX = "service:";

const PAIRS = ["ssh", "additional_contexts"];

export function canonicalBuild(
  tree: SourceTree,
  path: string,
  resolvePath: (path: string) => string,
): SourceMap {
  const given = typeof tree === "string" ? { context: tree } : tree;
  if (!isSourceMap(given)) throw unexpectedValueError(path, given, "a folder or a map");
  const resolveContext = (context: SourceTree): SourceTree =>
    typeof context !== "string" || isRemoteContext(context) || context.startsWith(SERVICE_PREFIX)
      ? context
      : resolvePath(context);
  const resolveKey = (key: SourceTree): SourceTree =>
    typeof key === "string" && key !== "" ? resolvePath(key) : key;
  return mapEntries(given, (value, key) => {
    if (key === "context") return resolveContext(value);
    const pairs = PAIRS.includes(key) ? pairsToMap(value, memberPath(path, key)) : value;
    if (!isSourceMap(pairs)) return pairs;
    if (key === "additional_contexts") return mapEntries(pairs, resolveContext);
    if (key === "ssh") return mapEntries(pairs, resolveKey);
    return key === "extra_hosts" ? hostsToList(pairs) : pairs;
  });
}

function pairsToMap(tree: SourceTree, path: string): SourceTree {
  if (!isSourceList(tree)) return tree;
  return Object.fromEntries(
    tree.map((item, index) => {
      if (typeof item !== "string") throw unexpectedValueError(`${path}[${index}]`, item, "a text");
      const [name = "", value = null] = item.split(/=(.*)/s, 2);
      return [name, value];
    }),
  );
}

/** A host may have several addresses, and a later file adds to them. */
function hostsToList(hosts: SourceMap): SourceTree {
  return Object.entries(hosts).flatMap(([host, value]) =>
    (isSourceList(value) ? value : [value]).map((one) =>
      typeof one === "string" ? `${host}=${one}` : one,
    ),
  );
}
