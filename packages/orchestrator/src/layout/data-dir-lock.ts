/**
 * A data directory's lock file. The file names the holding process, and says whether the cluster is
 * ready or stopping. If that process no longer exists, the lock is taken over.
 */
import { rmSync, statSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { delay, hasCode, SAGONG_VERSION } from "@sagong/base";
import {
  identifyProcess,
  type LockHolder,
  type ProcessIdentity,
  readLockFile,
  renamePathSync,
  takeLockFile,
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
  /** The flags that the process was started with, by name. Set only once the cluster is ready. */
  readonly flags?: Readonly<Record<string, string>> | undefined;
  /** Sagong's version in the process. Set only once the cluster is ready. */
  readonly version?: string | undefined;
}

/**
 * Locks the folder and returns the function that unlocks it. Throws `ClusterError` if another
 * process holds the lock.
 */
export function lockDataDir(dataDir: string): () => void {
  const refusal = (holder: LockHolder): ClusterError =>
    new ClusterError(`Cannot use data directory ${dataDir}: ${describeHolder(holder, dataDir)}`);
  return takeLockFile(`${dataDir}/${LOCK}`, refusal, folderFields(dataDir));
}

function describeHolder(holder: LockHolder, dataDir: string): string {
  if (isCopied(holder, dataDir)) {
    return `it was copied from ${String(holder["folder"])} while that cluster ran, so its files may not fit together; copy it again after \`sagong stop\`, or start with a backup: --restore-from`;
  }
  const state = holder["isStopping"]
    ? "is stopping the cluster on it; wait until it has ended"
    : "runs a cluster on it; stop that process first";
  return `process ${holder.pid} ${state}, or choose another --data-dir`;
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
    if (!hasCode(error, "ENOSPC", "EDQUOT")) throw error;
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
  writeFileSync(
    own,
    JSON.stringify({ ...identifyProcess(process.pid), ...folderFields(dataDir), ...state }),
  );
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
  const holder = readLockFile(`${dataDir}/${LOCK}`);
  if (!holder || isCopied(holder, dataDir)) return undefined;
  const { pid, startTime, isReady, isStopping, flags, version } = holder;
  return {
    pid,
    startTime,
    isReady: isReady === true,
    isStopping: isStopping === true,
    flags: parseFlags(flags),
    version: typeof version === "string" ? version : undefined,
  };
}

function isCopied({ inode }: LockHolder, dataDir: string): boolean {
  return inode !== undefined && inode !== inodeOf(dataDir);
}

/** The locked folder's path and identity. A copy of the folder has a different identity. */
function folderFields(dataDir: string): object {
  return { folder: resolve(dataDir), inode: inodeOf(dataDir) };
}

function inodeOf(dataDir: string): string {
  const { dev, ino } = statSync(dataDir, { bigint: true });
  return `${dev}:${ino}`;
}

function parseFlags(value: unknown): ClusterProcess["flags"] {
  if (typeof value !== "object" || value === null) return undefined;
  return Object.fromEntries(Object.entries(value).map(([name, text]) => [name, String(text)]));
}
