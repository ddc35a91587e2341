/** Reads files of the project as entries of a ConfigMap or a Secret. */
import { dnsLabel, type ObjectNames } from "./object-names.js";
import type { SourceFiles } from "./source-files.js";
import type { DataSet } from "../workload.js";

/** Maximum total size. Kubernetes refuses a ConfigMap with more than 1 MiB. */
const MAX_DATA_BYTES = 1_000_000;
const MAX_ENTRIES = 200;

const MAX_DEPTH = 10;

export interface DataFiles {
  readonly entries: Readonly<Record<string, Uint8Array>>;
  /** Paths below the folder by key, for files whose key differs from their path. */
  readonly paths: Readonly<Record<string, string>>;
}

/** Converts a file name to a valid key. */
export function dataKey(path: string): string {
  const name = path.split(/[\\/]/).findLast((part) => part !== "") ?? "";
  return name.replaceAll(/[^-._a-zA-Z0-9]/g, "-").replace(/^\.\.?$|^$/, "file");
}

/**
 * Reads a file, or a folder with all its content. Undefined if the content is too large for an
 * object, or if the path is neither a file nor a folder.
 */
export function readDataFiles(path: string, files: SourceFiles): DataFiles | undefined {
  const kind = files.kindOf(path);
  if (kind !== "file" && kind !== "folder") return undefined;
  const names = kind === "file" ? [""] : namesBelow(path, files, 0);
  if (!names || names.length === 0 || names.length > MAX_ENTRIES) return undefined;
  const entries: Record<string, Uint8Array> = {};
  const paths: Record<string, string> = {};
  let size = 0;
  for (const name of names) {
    const bytes = files.bytes(name === "" ? path : files.resolve(path, name));
    size += bytes?.length ?? 0;
    const key = name === "" ? dataKey(path) : keyOf(name);
    if (!bytes || size > MAX_DATA_BYTES || Object.hasOwn(entries, key)) return undefined;
    entries[key] = bytes;
    if (name !== "" && key !== name) paths[key] = name;
  }
  return { entries, paths };
}

/** Converts `conf.d/site.conf` to `conf.d_site.conf`. */
function keyOf(name: string): string {
  return dataKey(name.replaceAll("/", "_"));
}

/** Undefined if the folder contains something other than files and folders, or is too deep. */
function namesBelow(folder: string, files: SourceFiles, depth: number): string[] | undefined {
  if (depth > MAX_DEPTH) return undefined;
  const found: string[] = [];
  for (const name of files.namesIn(folder)) {
    const path = files.resolve(folder, name);
    const kind = files.kindOf(path);
    if (kind !== "file" && kind !== "folder") return undefined;
    const below = kind === "file" ? [""] : namesBelow(path, files, depth + 1);
    if (!below) return undefined;
    found.push(...below.map((one) => (one === "" ? name : `${name}/${one}`)));
    if (found.length > MAX_ENTRIES) return undefined;
  }
  return found;
}

/** The data set of a path. All workloads that use the path get the same name. */
export function dataSetOf(
  path: string,
  { entries, paths }: DataFiles,
  { names, isSecret }: { readonly names: ObjectNames; readonly isSecret: boolean },
): DataSet {
  return { name: names.take(dnsLabel(dataKey(path), "files"), path), isSecret, entries, paths };
}
