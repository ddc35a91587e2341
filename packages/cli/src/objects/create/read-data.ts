/** Reads the data of config maps and secrets from arguments, files, folders and files with variables. */
import { readdirSync, readFileSync, statSync } from "node:fs";
import { basename, join } from "node:path";
import { HIDDEN } from "@sagong/api";
import { describeLostBytes, hasCode } from "@sagong/base";
import type { Io } from "@sagong/base/terminal";
import { decodeText } from "@sagong/base/text-file";
import { CommandError } from "@sagong/client/session";
import { parseKeyValue } from "./key-values.ts";

export interface DataFlags {
  readonly fromLiteral?: readonly string[];
  readonly fromFile?: readonly string[];
  readonly fromEnvFile?: readonly string[];
}

/**
 * Maximum size of a file. It is much larger than the object size limit, so that the server reports
 * an oversized object with its own message.
 */
const MAX_FILE_BYTES = 64 * 1024 * 1024;

export interface DataSources {
  readonly flags: DataFlags;
  /** The object that gets the data, for errors: `ConfigMap "a"`. */
  readonly of: string;
  /** Provides the values for keys that have no value in --from-env-file. */
  readonly env: Io["env"];
}

/** Data by key. Throws `CommandError` if two sources have the same key. */
export function readData({ flags, of, env }: DataSources): ReadonlyMap<string, Uint8Array> {
  const { fromLiteral = [], fromFile = [], fromEnvFile = [] } = flags;
  if (fromEnvFile.length > 0 && fromLiteral.length + fromFile.length > 0)
    throw new CommandError("from-env-file cannot be combined with from-file or from-literal");
  const data = new Map<string, Uint8Array>();
  const add = (key: string, value: Uint8Array): void => {
    if (data.has(key))
      throw new CommandError(
        `cannot add key "${key}", another key by that name already exists in Data for ${of}`,
      );
    data.set(key, value);
  };
  for (const literal of fromLiteral) {
    // The error must not quote a password that was given without its key.
    const isHidden = of.startsWith("Secret") && literal.indexOf("=") <= 0;
    const [key, value] = parseKeyValue(isHidden ? HIDDEN : literal, "literal source");
    add(key, Buffer.from(value, "utf8"));
  }
  for (const source of fromFile) {
    const at = source.indexOf("=");
    const [key, path] = at < 0 ? [undefined, source] : [source.slice(0, at), source.slice(at + 1)];
    if (key === "" || path === "")
      throw new CommandError(`invalid file source ${source}, expected a path or key=path`);
    for (const file of filesAt(path)) add(key ?? basename(file), readFile(file));
  }
  for (const path of fromEnvFile) {
    for (const [key, value] of parseEnvFile(readFile(path), { path, env }))
      add(key, Buffer.from(value, "utf8"));
  }
  return data;
}

function filesAt(path: string): readonly string[] {
  return withFileErrors(path, () => {
    if (!statSync(path).isDirectory()) return [path];
    const entries = readdirSync(path, { withFileTypes: true });
    return entries.filter((entry) => entry.isFile()).map(({ name }) => join(path, name));
  });
}

export function readFile(path: string): Uint8Array {
  return withFileErrors(path, () => {
    const { size } = statSync(path);
    if (size <= MAX_FILE_BYTES) return readFileSync(path);
    throw new CommandError(`cannot read ${path}: it is over ${MAX_FILE_BYTES} bytes`);
  });
}

function withFileErrors<T>(path: string, read: () => T): T {
  try {
    return read();
  } catch (error) {
    if (!hasCode(error, "ENOENT")) throw error;
    throw new CommandError(`error reading ${path}: no such file or directory`);
  }
}

/**
 * Parses `KEY=value` lines. Comments and empty lines are ignored. A key without a value gets it
 * from this process's environment.
 */
function parseEnvFile(
  bytes: Uint8Array,
  { path, env }: { readonly path: string; readonly env: Io["env"] },
): readonly (readonly [string, string])[] {
  const text = decodeText(bytes, path, { ErrorType: CommandError });
  return text.split(/\r\n?|\n/).flatMap((line, at) => {
    const trimmed = line.trimStart();
    if (trimmed === "" || trimmed.startsWith("#")) return [];
    const split = trimmed.indexOf("=");
    const key = split < 0 ? trimmed : trimmed.slice(0, split);
    if (key === "" || /\s/.test(key))
      throw new CommandError(
        `${path}, line ${at + 1}: expected KEY=value, with a key without spaces`,
      );
    if (split >= 0) return [[key, trimmed.slice(split + 1)] as const];
    const refusal = describeLostBytes(`the variable ${key}`, env[key]);
    if (refusal) throw new CommandError(refusal);
    return [[key, env[key] ?? ""] as const];
  });
}
