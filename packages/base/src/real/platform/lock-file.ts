/** A file that names the process that holds it. The lock of a dead process does not count. */
import { linkSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { hasCode, isRecord } from "@sagong/base";
import { identifyProcess, isSameProcess, type ProcessIdentity } from "./process-identity.ts";

/** The second try follows the removal of a dead process's lock. */
const TRIES_MAX = 2;
const NO_HARD_LINKS = ["EPERM", "ENOTSUP", "ENOSYS"];

export type LockHolder = ProcessIdentity & Readonly<Record<string, unknown>>;

/**
 * Takes the lock, and returns the function that releases it. The file also gets `fields`. Throws the
 * result of `refusal` if another process holds the lock.
 */
export function takeLockFile(
  path: string,
  refusal: (holder: LockHolder) => Error,
  fields: object = {},
): () => void {
  const own = `${path}.${process.pid}`;
  const text = JSON.stringify({ ...identifyProcess(process.pid), ...fields });
  writeFileSync(own, text);
  try {
    for (let tries = 0; tries < TRIES_MAX; tries++) {
      try {
        createFrom(own, path, text);
        return () => rmSync(path, { force: true });
      } catch (error) {
        if (!hasCode(error, "EEXIST")) throw error;
      }
      const holder = readLockFile(path);
      if (holder) throw refusal(holder);
      rmSync(path, { force: true });
    }
  } finally {
    rmSync(own, { force: true });
  }
  throw new Error(`Cannot lock ${path}: another process is taking the lock`);
}

/** Fails if `path` exists. A hard link is never read half written, but FAT and some shares have none. */
function createFrom(own: string, path: string, text: string): void {
  try {
    linkSync(own, path);
  } catch (error) {
    if (!NO_HARD_LINKS.some((code) => hasCode(error, code))) throw error;
    writeFileSync(path, text, { flag: "wx" });
  }
}

/** Returns undefined if the lock is free. The start time tells a process from a later one with its pid. */
export function readLockFile(path: string): LockHolder | undefined {
  let value: unknown;
  try {
    value = JSON.parse(readFileSync(path, "utf8"));
  } catch (error) {
    if (error instanceof SyntaxError || hasCode(error, "ENOENT") || hasCode(error, "ENOTDIR"))
      return undefined;
    throw error;
  }
  if (!isRecord(value)) return undefined;
  const { pid, startTime } = value;
  if (typeof pid !== "number" || typeof startTime !== "string") return undefined;
  return isSameProcess({ pid, startTime }) ? { ...value, pid, startTime } : undefined;
}
