/**
 * Converts a compose service to a canonical form, so that services from several files can be merged
 * field by field. Short forms become long forms, and paths are resolved. A list becomes a map if
 * its later entries replace earlier ones. complete-service.ts does the rest after the merge. Pure.
 */
import { Fields, memberPath, unexpectedValueError } from "../source/fields.ts";
import type { Remarks } from "../source/remarks.ts";
import type { SourceFiles } from "../source/source-files.ts";
import {
  isSourceList,
  isSourceMap,
  mapEntries,
  type SourceMap,
  type SourceTree,
} from "../source/source-tree.ts";
import { canonicalBuild } from "./canonical-build.ts";
import { expandPortShorthand, expandVolumeShorthand } from "./short-forms.ts";

export interface ServiceContext {
  readonly path: string;
  /** Base folder of relative paths. */
  readonly folder: string;
  readonly files: SourceFiles;
  readonly remarks: Remarks;
}

type Canonical = (tree: SourceTree, path: string, place: ServiceContext) => SourceTree;

export function canonicalService(tree: SourceMap, place: ServiceContext): SourceMap {
  // Compose reads `x-develop` as `develop`.
  const { "x-develop": develop, ...rest } = tree;
  return mapEntries(develop ? { develop, ...rest } : rest, (value, key) => {
    const form = Object.hasOwn(FORMS, key) && value !== null ? FORMS[key] : undefined;
    return form ? form(value, memberPath(place.path, key), place) : value;
  });
}

const FORMS: Readonly<Record<string, Canonical>> = {
  build: (tree, path, place) => canonicalBuild(tree, path, (one) => resolvePath(one, place)),
  configs: (tree, path) => indexReferences(tree, path, ""),
  depends_on: (tree, path) =>
    namesToMap(tree, path, { condition: "service_started", required: "true" }),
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
  dns: (tree) => listOf(tree).filter((server) => server !== ""),
  dns_opt: listOf,
  dns_search: listOf,
  env_file: (tree, path, place) => {
    const entries = listOf(tree).map((item, index) => {
      const at = `${path}[${index}]`;
      const file = isSourceMap(item) ? item : { path: item };
      const written = textOf(file["path"] ?? null, at);
      return [`${place.folder}: ${written}`, { ...file, path: resolvePath(written, place), at }];
    });
    return Object.fromEntries(entries);
  },
  extends: (tree, _path, place) => {
    if (!isSourceMap(tree)) return { service: tree };
    const { file } = tree;
    return typeof file === "string" ? { ...tree, file: resolvePath(file, place) } : tree;
  },
  extra_hosts: hostsToMap,
  healthcheck: (tree, path) => {
    if (!isSourceMap(tree)) throw unexpectedValueError(path, tree, "a map");
    const { test } = tree;
    if (typeof test !== "string") return tree;
    return { ...tree, test: ["CMD-SHELL", test] };
  },
  label_file: (tree, path, place) =>
    listOf(tree).map((item, index) => resolvePath(textOf(item, `${path}[${index}]`), place)),
  networks: (tree, path) => namesToMap(tree, path, null),
  ports: indexPorts,
  secrets: (tree, path) => indexReferences(tree, path, "/run/secrets"),
  tmpfs: listOf,
  volumes: indexVolumes,
};

/** Maximum number of ports listed for one range. Each port becomes an entry in a Service. */
export const MAX_RANGE = 1_000;

function indexPorts(tree: SourceTree, path: string, { remarks }: ServiceContext): SourceTree {
  if (!isSourceList(tree)) throw unexpectedValueError(path, tree, "a list");
  const ports = tree.flatMap((item, index) => {
    const at = `${path}[${index}]`;
    const long = isSourceMap(item) ? [item] : expandPortShorthand(textOf(item, at), at);
    if (long.length > MAX_RANGE)
      remarks.addWarning(at, `has ${long.length} ports: only the first ${MAX_RANGE} are published`);
    return long.slice(0, MAX_RANGE).map((port) => ({ ...port, at }));
  });
  return indexBy(ports, ({ host_ip = "0.0.0.0", published, target, protocol = "tcp" }) => [
    host_ip,
    published,
    target,
    protocol,
  ]);
}

function indexVolumes(tree: SourceTree, path: string, place: ServiceContext): SourceTree {
  if (!isSourceList(tree)) throw unexpectedValueError(path, tree, "a list");
  const volumes = tree.map((item, index): SourceMap => {
    const at = `${path}[${index}]`;
    const long = isSourceMap(item) ? item : expandVolumeShorthand(textOf(item, at), at);
    const { source, type, target = null } = long;
    const volume = { ...long, target: cleanPath(textOf(target, `${at}.target`)), at };
    if (type !== "bind" || typeof source !== "string") return volume;
    const isRelative = !/^(?:[/~\\]|[A-Za-z]:)/.test(source);
    return { ...volume, source: resolvePath(source, place), in_project: String(isRelative) };
  });
  return indexBy(volumes, ({ target }) => target);
}

/** Removes `.`, `..` and needless slashes from a path in the container. */
function cleanPath(path: string): string {
  const parts: string[] = [];
  for (const part of path.split("/")) {
    if (part === "..") parts.pop();
    else if (part !== "" && part !== ".") parts.push(part);
  }
  return `${path.startsWith("/") ? "/" : ""}${parts.join("/")}`;
}

function resolvePath(path: string, { files, folder }: ServiceContext): string {
  // Accepts backslashes, as used on Windows.
  return files.resolve(folder, /^\.{1,2}\\/.test(path) ? path.replaceAll("\\", "/") : path);
}

function listOf(tree: SourceTree): readonly SourceTree[] {
  return isSourceList(tree) ? tree : [tree];
}

/** Converts `[db:10.0.0.1, db=::1]` to `{db: [10.0.0.1, ::1]}`. */
function hostsToMap(tree: SourceTree, path: string): SourceTree {
  if (isSourceMap(tree)) return mapEntries(tree, listOf);
  if (!isSourceList(tree)) throw unexpectedValueError(path, tree, "a list or a map");
  const hosts = new Map<string, readonly string[]>();
  for (const [index, item] of tree.entries()) {
    const text = textOf(item, `${path}[${index}]`);
    const at = text.search(/[=:]/);
    if (at < 1)
      throw unexpectedValueError(
        `${path}[${index}]`,
        text,
        "a name and an address, such as db=10.0.0.1",
      );
    const name = text.slice(0, at);
    hosts.set(name, [...(hosts.get(name) ?? []), ...text.slice(at + 1).split(",")]);
  }
  return Object.fromEntries(hosts);
}

/** Converts `[db]` to `{db: entry}`. */
function namesToMap(tree: SourceTree, path: string, entry: SourceTree): SourceTree {
  if (!isSourceList(tree)) return tree;
  return Object.fromEntries(tree.map((item, index) => [textOf(item, `${path}[${index}]`), entry]));
}

/**
 * Indexes a service's references to configs or secrets. `folder` is their default location in the
 * container.
 */
function indexReferences(tree: SourceTree, path: string, folder: string): SourceTree {
  if (!isSourceList(tree)) throw unexpectedValueError(path, tree, "a list");
  const found = tree.map((item, index) => ({
    ...(isSourceMap(item) ? item : { source: textOf(item, `${path}[${index}]`) }),
    at: `${path}[${index}]`,
  }));
  return indexBy(
    found,
    ({ source = null, target }) => target ?? `${folder}/${textOf(source, path)}`,
  );
}

function indexBy(items: readonly SourceMap[], keyOf: (item: SourceMap) => unknown): SourceMap {
  return Object.fromEntries(items.map((item) => [JSON.stringify(keyOf(item)), item]));
}

function textOf(tree: SourceTree, path: string): string {
  if (typeof tree === "string") return tree;
  throw unexpectedValueError(path, tree, "a text");
}

/** The entries of a map that `indexBy` has created. */
export function entriesOf(fields: Fields, key: string): readonly Fields[] {
  const entries = fields.fields(key);
  return entries.keys
    .filter((name) => isSourceMap(entries.tree(name)))
    .map((name) => {
      const at = entries.fields(name).text("at") ?? entries.at(name);
      const entry = new Fields(entries.tree(name), at, fields.remarks);
      entry.markRead("at");
      return entry;
    });
}
