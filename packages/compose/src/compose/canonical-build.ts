/** Converts `build` to its canonical form, with resolved paths and maps in place of lists. Pure. */
import { isRemoteContext } from "../build.js";
import { memberPath, unexpected } from "../source/fields.js";
import {
  isSourceList,
  isSourceMap,
  REPLACED,
  type SourceMap,
  type SourceTree,
} from "../source/source-tree.js";

/** Prefix of an additional context that is the image of a service. */
export const SERVICE_PREFIX = "service:";

/** Key with the folder of the file. It is the context if no file names one. */
export const DEFAULT_CONTEXT = "x-default-context";

const PAIRS = ["args", "labels", "ssh", "additional_contexts"];

/** The default context has a key of its own, so that it does not replace an earlier file's context. */
export function canonicalBuild(
  tree: SourceTree,
  path: string,
  resolvePath: (path: string) => string,
): SourceMap {
  const given = typeof tree === "string" ? { context: tree } : tree;
  if (!isSourceMap(given)) throw unexpected(path, given, "a folder or a map");
  const resolveContext = (context: SourceTree): SourceTree =>
    typeof context !== "string" || isRemoteContext(context) || context.startsWith(SERVICE_PREFIX)
      ? context
      : resolvePath(context);
  const resolveKey = (key: SourceTree): SourceTree =>
    typeof key === "string" && key !== "" ? resolvePath(key) : key;
  return mapValues({ ...given, [DEFAULT_CONTEXT]: resolvePath(".") }, (value, key) => {
    if (key === "context") return resolveContext(value);
    const pairs = PAIRS.includes(key) ? pairsToMap(value, memberPath(path, key)) : value;
    if (!isSourceMap(pairs)) return pairs;
    if (key === "additional_contexts") return mapValues(pairs, resolveContext);
    if (key === "ssh") return mapValues(pairs, resolveKey);
    return key === "extra_hosts" ? hostsToList(pairs) : pairs;
  });
}

function mapValues(map: SourceMap, change: (value: SourceTree, key: string) => SourceTree) {
  return Object.fromEntries(
    Object.entries(map).map(([key, value]) => [key, key === REPLACED ? value : change(value, key)]),
  );
}

function pairsToMap(tree: SourceTree, path: string): SourceTree {
  if (!isSourceList(tree)) return tree;
  return Object.fromEntries(
    tree.map((item, index) => {
      if (typeof item !== "string") throw unexpected(`${path}[${index}]`, item, "a text");
      const [name = "", value = null] = item.split(/=(.*)/s, 2);
      return [name, value];
    }),
  );
}

/** A host may have several addresses, and a later file adds to them. */
function hostsToList(hosts: SourceMap): SourceTree {
  return Object.entries(hosts)
    .filter(([host]) => host !== REPLACED)
    .flatMap(([host, value]) =>
      (isSourceList(value) ? value : [value]).map((one) =>
        typeof one === "string" ? `${host}=${one}` : one,
      ),
    );
}
