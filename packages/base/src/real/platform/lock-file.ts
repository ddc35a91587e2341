/**
 * A file that names the process that holds it. The lock of a dead process does not count. Node has
 * no flock(2).
 */
import { linkSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { hasCode, isRecord } from "@sagong/base";
import { identifyProcess, isSameProcess, type ProcessIdentity } from "./process-identity.ts";

const NO_HARD_LINKS = ["EPERM", "ENOTSUP", "ENOSYS"];

type LockRecord = Readonly<Record<string, unknown>>;
export type LockHolder = ProcessIdentity & LockRecord;

export interface LockOptions {
  /** Further content of the file. */
  readonly fields?: object;
  /** A name that no other taker of the lock has. Default: the process id. */
  readonly id?: string;
  /** Default: whether the holder's process runs. */
  readonly isAlive?: (holder: LockRecord) => boolean;
}

/** Like `tryLockFile()`, but throws the result of `refusal` if another process holds the lock. */
export function takeLockFile(
  path: string,
  refusal: (holder: LockHolder) => Error,
  fields: object = {},
): () => void {
  const release = tryLockFile(path, { fields });
  if (release) return release;
  const holder = readLockFile(path);
  if (holder) throw refusal(holder);
  throw new Error(`Cannot lock ${path}: another process is taking the lock`);
}

/** Takes the lock, and returns the function that releases it. Returns undefined if it is taken. */
export function tryLockFile(path: string, options: LockOptions = {}): (() => void) | undefined {
  const { fields, id = process.pid, isAlive = isRunning } = options;
  const holder = readRecord(path);
  if (holder) {
    if (isAlive(holder)) return undefined;
    // Without a second lock, two takers could both find the dead holder, and the slower one would
    // remove the other's new lock.
    const endTakeover = tryLockFile(`${path}.takeover`, options);
    if (!endTakeover) return undefined;
    try {
      const latest = readRecord(path);
      if (latest && !isAlive(latest)) rmSync(path, { force: true });
    } finally {
      endTakeover();
    }
  }
  const own = `${path}.${id}`;
  const text = JSON.stringify({ ...identifyProcess(process.pid), ...fields });
  try {
    writeFileSync(own, text);
    createFrom(own, path, text);
    return () => rmSync(path, { force: true });
  } catch (error) {
    if (hasCode(error, "EEXIST")) return undefined;
    throw error;
  } finally {
    rmSync(own, { force: true });
  }
}

/** Returns undefined if the lock is free. */
export function readLockFile(path: string): LockHolder | undefined {
  const holder = readRecord(path);
  return holder && isRunning(holder) ? holder : undefined;
}

/** Fails if `path` exists. A hard link is never read half written, but FAT and some shares have none. */
function createFrom(own: string, path: string, text: string): void {
  try {
    linkSync(own, path);
  } catch (error) {
    if (!hasCode(error, ...NO_HARD_LINKS)) throw error;
    writeFileSync(path, text, { flag: "wx" });
  }
}

/** Undefined if there is no file. The record is empty if a power failure has damaged the file. */
function readRecord(path: string): LockRecord | undefined {
  try {
    const value: unknown = JSON.parse(readFileSync(path, "utf8"));
    return isRecord(value) ? value : {};
  } catch (error) {
    if (error instanceof SyntaxError) return {};
    if (hasCode(error, "ENOENT", "ENOTDIR")) return undefined;
    throw error;
  }
}

/** The start time tells a process from a later one with its pid. */
function isRunning(holder: LockRecord): holder is LockHolder {
  const { pid, startTime } = holder;
  return (
    typeof pid === "number" && typeof startTime === "string" && isSameProcess({ pid, startTime })
  );
}
