/** A file that names the process that holds it. The lock of a dead process does not count. */
import { linkSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { hasCode, isRecord } from "@sagong/base";
import { identifyProcess, isSameProcess, type ProcessIdentity } from "./process-identity.ts";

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
  writeFileSync(own, JSON.stringify({ ...identifyProcess(process.pid), ...fields }));
  try {
    for (;;) {
      try {
        linkSync(own, path); // Nobody reads a partial file.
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
