/**
 * Converts a service of a compose file to a canonical form, so that services of several files can
 * be merged by field. Short forms become long forms, paths are resolved, and lists in which later
 * entries replace earlier ones become maps. Pure.
 */
import { Fields, memberPath, unexpected } from "../source/fields.js";
import type { Remarks } from "../source/remarks.js";
import type { SourceFiles } from "../source/source-files.js";
import {
  isSourceList,
  isSourceMap,
  REPLACED,
  type SourceMap,
  type SourceTree,
} from "../source/source-tree.js";
import { canonicalBuild } from "./canonical-build.js";
import { shellWords } from "./shell-words.js";
import { longPorts, longVolume } from "./short-forms.js";

export interface ServicePlace {
  readonly path: string;
  /** Base folder of relative paths. */
  readonly folder: string;
  readonly files: SourceFiles;
  readonly remarks: Remarks;
}

type Canonical = (tree: SourceTree, path: string, place: ServicePlace) => SourceTree;

export function canonicalService(tree: SourceTree, place: ServicePlace): SourceMap {
  if (!isSourceMap(tree)) throw unexpected(place.path, tree, "a map");
  const replaced = tree[REPLACED];
  return Object.fromEntries(
    Object.entries(tree)
      .filter(
        ([key, value]) => value !== null || (isSourceList(replaced) && replaced.includes(key)),
      )
      .map(([key, value]) => {
        const form = Object.hasOwn(FORMS, key) && value !== null ? FORMS[key] : undefined;
        return [key, form ? form(value, memberPath(place.path, key), place) : value];
      }),
  );
}

const FORMS: Readonly<Record<string, Canonical>> = {
  annotations: pairsToMap,
  build: (tree, path, place) => canonicalBuild(tree, path, (one) => resolvePath(one, place)),
  command: splitCommand,
  configs: readReferences,
  depends_on: namesToMap,
  develop: (tree, _path, place) => {
    const watch = isSourceMap(tree) ? tree["watch"] : undefined;
    if (!isSourceMap(tree) || !isSourceList(watch)) return tree;
    const rules = watch.map((rule): SourceTree => {
      const path = isSourceMap(rule) ? rule["path"] : undefined;
      if (!isSourceMap(rule) || typeof path !== "string" || path === "") return rule;
      return { ...rule, path: resolvePath(path, place) };
    });
    return { ...tree, watch: rules };
  },
  entrypoint: splitCommand,
  env_file: (tree, _path, place) =>
    (isSourceList(tree) ? tree : [tree]).map((item): SourceTree => {
      const file = isSourceMap(item) ? item : { path: item };
      return typeof file["path"] === "string"
        ? { ...file, path: resolvePath(file["path"], place) }
        : file;
    }),
  environment: pairsToMap,
  extra_hosts: (tree, path) => pairsToMap(tree, path, /[=:]/),
  healthcheck: (tree, path) => {
    if (!isSourceMap(tree)) throw unexpected(path, tree, "a map");
    const { test } = tree;
    if (typeof test !== "string") return tree;
    return { ...tree, test: ["CMD-SHELL", test] };
  },
  labels: pairsToMap,
  networks: namesToMap,
  ports: (tree, path) => {
    if (!isSourceList(tree)) throw unexpected(path, tree, "a list");
    const ports = tree.flatMap((item, index) => {
      const at = `${path}[${index}]`;
      const long = isSourceMap(item) ? [item] : longPorts(textOf(item, at), at);
      return long.map((port) => ({ ...port, at }));
    });
    return indexBy(ports, ["host_ip", "published", "target", "protocol"]);
  },
  secrets: readReferences,
  sysctls: pairsToMap,
  tmpfs: (tree) => (typeof tree === "string" ? [tree] : tree),
  volumes: (tree, path, place) => {
    if (!isSourceList(tree)) throw unexpected(path, tree, "a list");
    const volumes = tree.map((item, index): SourceMap => {
      const at = `${path}[${index}]`;
      const long = isSourceMap(item) ? item : longVolume(textOf(item, at), at);
      const { source, type } = long;
      const isBind = type === "bind" && typeof source === "string";
      if (!isBind) return { ...long, at };
      const isRelative = !/^(?:[/~\\]|[A-Za-z]:)/.test(source);
      return { ...long, source: resolvePath(source, place), in_project: String(isRelative), at };
    });
    return indexBy(volumes, ["target"]);
  },
};

function resolvePath(path: string, { files, folder }: ServicePlace): string {
  // Accepts backslashes, as used on Windows.
  return files.resolve(folder, /^\.{1,2}\\/.test(path) ? path.replaceAll("\\", "/") : path);
}

/** Splits a command line into arguments if it is a single string. */
function splitCommand(tree: SourceTree, path: string): SourceTree {
  return typeof tree === "string" ? shellWords(tree, path) : tree;
}

/** Converts `[A=b, C]` to `{A: b, C: null}`. */
function pairsToMap(tree: SourceTree, path: string, separator: unknown = "="): SourceTree {
  if (!isSourceList(tree)) return tree;
  return Object.fromEntries(
    tree.map((item, index) => {
      const text = textOf(item, `${path}[${index}]`);
      const at = separator instanceof RegExp ? text.search(separator) : text.indexOf("=");
      return at < 0 ? [text, null] : [text.slice(0, at), text.slice(at + 1)];
    }),
  );
}

/** Converts `[db]` to a map like `{db: {condition: …}}`. */
function namesToMap(tree: SourceTree, path: string): SourceTree {
  if (!isSourceList(tree)) return tree;
  return Object.fromEntries(tree.map((item, index) => [textOf(item, `${path}[${index}]`), null]));
}

/** References of a service to configs or secrets of the project. */
function readReferences(tree: SourceTree, path: string): SourceTree {
  if (!isSourceList(tree)) throw unexpected(path, tree, "a list");
  const found = tree.map((item, index) => ({
    ...(isSourceMap(item) ? item : { source: textOf(item, `${path}[${index}]`) }),
    at: `${path}[${index}]`,
  }));
  return indexBy(found, ["source", "target"]);
}

function indexBy(items: readonly SourceMap[], keys: readonly string[]): SourceMap {
  return Object.fromEntries(
    items.map((item) => [JSON.stringify(keys.map((key) => item[key] ?? "")), item]),
  );
}

function textOf(tree: SourceTree, path: string): string {
  if (typeof tree === "string") return tree;
  throw unexpected(path, tree, "a text");
}

/** The entries of a map that `indexBy` has created. */
export function entriesOf(fields: Fields, key: string): readonly Fields[] {
  const entries = fields.fields(key);
  return entries.keys
    .filter((name) => isSourceMap(entries.tree(name)))
    .map((name) => {
      const at = entries.fields(name).text("at") ?? entries.at(name);
      const entry = new Fields(entries.tree(name), at, fields.remarks);
      entry.pass("at");
      return entry;
    });
}
