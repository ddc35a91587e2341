/**
 * The files in the `pki` folder that all control plane machines share: both CAs with their keys,
 * and the key for service account tokens. Each machine creates all other certificates itself.
 */
import { existsSync, mkdirSync, readFileSync } from "node:fs";
import { replaceFile } from "@sagong/base/real";
import { dirname, join } from "node:path";

export type SharedKeys = Readonly<Record<string, string>>;

/** Certificates come last: if one exists, its key exists, too. */
const FILES = ["sa.key", "ca.key", "ca.crt", "etcd/ca.key", "etcd/ca.crt"] as const;

/**
 * These files exist only after an API server has needed them. If they are missing, the next machine
 * creates its own.
 */
const OPTIONAL = ["front-proxy/ca.key", "front-proxy/ca.crt"] as const;

/** Rejects with the system's error if a required file is missing. */
export function readSharedKeys(pkiDir: string): SharedKeys {
  const there = OPTIONAL.filter((file) => existsSync(join(pkiDir, file)));
  const files = [...FILES, ...there];
  return Object.fromEntries(files.map((file) => [file, readFileSync(join(pkiDir, file), "utf8")]));
}

/** Throws if a required key is missing, before anything is written. */
export function writeSharedKeys(pkiDir: string, keys: SharedKeys): void {
  const missing = FILES.filter((file) => !keys[file]?.includes("-----BEGIN "));
  if (missing.length > 0) throw new Error(`${missing.join(", ")}: expected PEM of the cluster`);
  for (const file of [...FILES, ...OPTIONAL.filter((one) => keys[one] !== undefined)]) {
    const path = join(pkiDir, file);
    mkdirSync(dirname(path), { recursive: true, mode: 0o700 });
    replaceFile(path, keys[file] ?? "", 0o600);
  }
}
