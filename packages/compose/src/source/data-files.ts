/** Reads files of the project as entries of a ConfigMap or a Secret. */
import { decodeUtf8, encodeUtf8, equalBytes } from "@sagong/base";
import { dnsLabel, type ObjectNames } from "./object-names.ts";
import type { SourceFiles } from "./source-files.ts";
import type { DataSet } from "../workload.ts";

/**
 * Maximum size of all entries as JSON. `apply` copies the object into an annotation, and annotations
 * may have 256 KiB.
 */
const MAX_DATA_BYTES = 260_000;
const MAX_KEY = 253;
const MAX_ENTRIES = 200;

const MAX_DEPTH = 10;

export interface DataFiles {
  readonly entries: Readonly<Record<string, Uint8Array>>;
  /** Maps keys to paths inside the folder. Lists only files whose key differs from their path. */
  readonly paths: Readonly<Record<string, string>>;
}

/** Converts a file name to a valid key. */
export function dataKey(path: string): string {
  const name = path.split(/[\\/]/).findLast((part) => part !== "") ?? "";
  return name
    .replaceAll(/[^-._a-zA-Z0-9]/g, "-")
    .slice(-MAX_KEY)
    .replace(/^\.\.?$|^$/, "file")
    .replace(/^\.\./, "--");
}

/**
 * Reads a file, or a folder with all its content. Undefined if the content is too large for an
 * object, or if the path is neither a file nor a folder.
 */
export function readDataFiles(
  path: string,
  files: SourceFiles,
  { isSecret = false }: { readonly isSecret?: boolean } = {},
): DataFiles | undefined {
  const kind = files.kindOf(path);
  if (kind !== "file" && kind !== "folder") return undefined;
  const names = kind === "file" ? [""] : namesBelow(path, files, 0);
  if (!names || names.length === 0 || names.length > MAX_ENTRIES) return undefined;
  const entries: Record<string, Uint8Array> = {};
  const paths: Record<string, string> = {};
  let size = 0;
  for (const name of names) {
    const bytes = files.bytes(name === "" ? path : files.resolve(path, name));
    const key = name === "" ? dataKey(path) : keyOf(name);
    size += bytes ? jsonSize(key, bytes, isSecret) : 0;
    if (!bytes || size > MAX_DATA_BYTES || Object.hasOwn(entries, key)) return undefined;
    entries[key] = bytes;
    if (name !== "" && key !== name) paths[key] = name;
  }
  return { entries, paths };
}

/** Returns the content of a text file. Undefined for other files. */
export function textOf(bytes: Uint8Array): string | undefined {
  const text = decodeUtf8(bytes);
  return equalBytes(encodeUtf8(text), bytes) && !text.includes("\0") ? text : undefined;
}

/** Size of an entry as kubectl writes it. kubectl escapes HTML special characters. */
function jsonSize(key: string, bytes: Uint8Array, isSecret: boolean): number {
  const text = isSecret ? undefined : textOf(bytes);
  const value = text ?? "x".repeat(Math.ceil(bytes.length / 3) * 4);
  const json = JSON.stringify({ [key]: value });
  return encodeUtf8(json.replaceAll(/[<>&\u2028\u2029]/g, String.raw`\u0000`)).length;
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
    // A volume reserves the names that begin with two dots.
    if ((kind !== "file" && kind !== "folder") || name.startsWith("..")) return undefined;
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
