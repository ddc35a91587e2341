/**
 * A data directory's lock file. The file names the holding process, and says whether the cluster is
 * ready or stopping. If that process no longer exists, the lock is taken over.
 */
import { linkSync, readFileSync, rmSync, statSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { delay, hasCode, isRecord, SAGONG_VERSION } from "@sagong/base";
import {
  identifyProcess,
  isSameProcess,
  type ProcessIdentity,
  renamePathSync,
} from "@sagong/base/real";
import type { WaitDependencies } from "../step-dependencies.ts";
import { ClusterError } from "./options.ts";

/** Name of the lock file, and prefix of its temporary files. */
export const LOCK = "lock";
const POLL_MS = 100;
/** Maximum wait for another process to release the lock. An orderly stop is always shorter. */
const LEAVE_LIMIT_MS = 60_000;

/** The process that is starting, running or stopping the cluster in a folder. */
export interface ClusterProcess extends ProcessIdentity {
  /** Whether the start is complete: the API server and all nodes answer. */
  readonly isReady: boolean;
  readonly isStopping: boolean;
  /**
   * The flags that the process was started with, by name. Set only once the cluster is ready.
   * Version 0.1.0 does not record them.
   */
  readonly flags?: Readonly<Record<string, string>> | undefined;
  /** Sagong's version in the process. Set only once the cluster is ready, and not before 0.3.0. */
  readonly version?: string | undefined;
}

/**
 * Locks the folder and returns the function that unlocks it. Throws `ClusterError` if another
 * process holds the lock.
 *
 * The lock file is created atomically with a hard link, so nobody reads a partial file. The file
 * includes the process's start time, because another process may get the same pid after a reboot.
 */
export function lockDataDir(dataDir: string): () => void {
  const path = `${dataDir}/${LOCK}`;
  const own = `${path}.${process.pid}`;
  writeFileSync(own, JSON.stringify(ownLockRecord(dataDir)));
  try {
    for (let tries = 0; tries < 2; tries++) {
      try {
        linkSync(own, path);
        return () => rmSync(path, { force: true });
      } catch (error) {
        if (!hasCode(error, "EEXIST")) throw error;
      }
      const original = findCopySource(dataDir);
      if (original !== undefined) {
        throw new ClusterError(
          `Cannot use data directory ${dataDir}: it was copied from ${original} while that cluster ran, so its files may not fit together; copy it again after \`sagong stop\`, or start with a backup: --restore-from`,
        );
      }
      const holder = clusterProcess(dataDir);
      if (holder !== undefined) {
        const [does, advice] = holder.isStopping
          ? ["is stopping the cluster on it", "wait until it has ended"]
          : ["runs a cluster on it", "stop that process first"];
        throw new ClusterError(
          `Cannot use data directory ${dataDir}: process ${holder.pid} ${does}; ${advice}, or choose another --data-dir`,
        );
      }
      rmSync(path, { force: true });
    }
  } finally {
    rmSync(own, { force: true });
  }
  throw new ClusterError(
    `Cannot lock data directory ${dataDir}: another process is starting on it`,
  );
}

/** Marks this process's cluster as ready, so that waiting processes can continue. */
export function markReady(dataDir: string, flags?: ClusterProcess["flags"]): void {
  updateLock(dataDir, { isReady: true, flags, version: SAGONG_VERSION });
}

/** Marks the lock as "stopping". This tells another start that the lock will soon be released. */
export function markStopping(dataDir: string): void {
  try {
    updateLock(dataDir, { isStopping: true });
  } catch (error) {
    // A full disk must not prevent the stop. Without the mark, another start fails instead of waiting.
    if (!hasCode(error, "ENOSPC") && !hasCode(error, "EDQUOT")) throw error;
    rmSync(`${dataDir}/${LOCK}.${process.pid}`, { force: true });
  }
}

function updateLock(
  dataDir: string,
  state: Partial<Omit<ClusterProcess, keyof ProcessIdentity>>,
): void {
  const path = `${dataDir}/${LOCK}`;
  if (clusterProcess(dataDir)?.pid !== process.pid) return;
  const own = `${path}.${process.pid}`;
  writeFileSync(own, JSON.stringify({ ...ownLockRecord(dataDir), ...state }));
  renamePathSync(own, path);
}

/** Whether a process is starting, running or stopping a cluster in the folder. */
export function isInUse(dataDir: string): boolean {
  return clusterProcess(dataDir) !== undefined;
}

/**
 * The process that is about to release the folder. Undefined if the folder is free or its process
 * keeps running.
 */
export function findStoppingProcess(dataDir: string): number | undefined {
  const holder = clusterProcess(dataDir);
  return holder?.isStopping ? holder.pid : undefined;
}

/**
 * Waits up to one minute for a stopping process to release the folder. If the signal is aborted,
 * rejects with its reason.
 */
export async function waitForRelease(
  dataDir: string,
  { clock, signal }: WaitDependencies,
): Promise<void> {
  const untilMs = clock.monotonicMs() + LEAVE_LIMIT_MS;
  while (findStoppingProcess(dataDir) !== undefined && clock.monotonicMs() < untilMs)
    await delay(clock, POLL_MS, signal);
}

/**
 * The process that runs a cluster in this folder. Ignores a lock that was copied from another
 * folder.
 */
export function clusterProcess(dataDir: string): ClusterProcess | undefined {
  const lock = readLock(dataDir);
  return lock && lockBelongsTo(lock, dataDir) ? lock.process : undefined;
}

/**
 * Returns the folder that this folder was copied from, if the original's process is still running.
 */
function findCopySource(dataDir: string): string | undefined {
  const lock = readLock(dataDir);
  return lock && !lockBelongsTo(lock, dataDir) ? lock.folder : undefined;
}

interface Lock {
  readonly process: ClusterProcess;
  /**
   * The locked folder's path and identity. A copy of the folder has a different identity. Version
   * 0.1.0 writes neither field.
   */
  readonly folder?: string | undefined;
  readonly inode?: string | undefined;
}

function lockBelongsTo({ inode }: Lock, dataDir: string): boolean {
  return inode === undefined || inode === inodeOf(dataDir);
}

function ownLockRecord(dataDir: string): object {
  return { ...identifyProcess(process.pid), folder: resolve(dataDir), inode: inodeOf(dataDir) };
}

function inodeOf(dataDir: string): string {
  const { dev, ino } = statSync(dataDir, { bigint: true });
  return `${dev}:${ino}`;
}

/** The folder's lock, if the process that wrote it still runs. */
function readLock(dataDir: string): Lock | undefined {
  let value: unknown;
  try {
    value = JSON.parse(readFileSync(`${dataDir}/${LOCK}`, "utf8"));
  } catch (error) {
    if (error instanceof SyntaxError || hasCode(error, "ENOENT") || hasCode(error, "ENOTDIR"))
      return undefined;
    throw error;
  }
  if (!isRecord(value)) return undefined;
  const { pid, startTime } = value;
  if (typeof pid !== "number" || typeof startTime !== "string") return undefined;
  if (!isSameProcess({ pid, startTime })) return undefined;
  const [isReady, isStopping] = [value["isReady"] === true, value["isStopping"] === true];
  const flags = parseFlags(value["flags"]);
  const folder = "folder" in value ? String(value["folder"]) : undefined;
  const inode = "inode" in value ? String(value["inode"]) : undefined;
  const version = "version" in value ? String(value["version"]) : undefined;
  return { process: { pid, startTime, isReady, isStopping, flags, version }, folder, inode };
}

function parseFlags(value: unknown): ClusterProcess["flags"] {
  if (typeof value !== "object" || value === null) return undefined;
  return Object.fromEntries(Object.entries(value).map(([name, text]) => [name, String(text)]));
}
