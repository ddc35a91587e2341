/**
 * The lock of a data directory: a file that names the process that holds it, and whether its
 * cluster is ready or stopping. A lock whose process no longer exists is taken over.
 */
import { linkSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from "node:fs";
import { resolve } from "node:path";
import { delay, hasCode, isRecord } from "@sagong/base";
import { identifyProcess, isSameProcess } from "@sagong/base/real";
import type { WaitDependencies } from "../step-dependencies.js";
import { ClusterError } from "./options.js";

/** Name of the lock file. The names of its temporary files begin with it, too. */
export const LOCK = "lock";
const POLL_MS = 100;
/** Maximum wait for another process to release the lock. An orderly stop is always shorter. */
const LEAVE_LIMIT_MS = 60_000;

/** The process that runs the cluster of a folder, or is starting or stopping it. */
export interface ClusterProcess {
  readonly pid: number;
  /** Whether the start is complete: the API server and all nodes answer. */
  readonly isReady: boolean;
  readonly isStopping: boolean;
  /** Flags with which it was started, by name. Only if it is ready, and not of version 0.1.0. */
  readonly flags?: Readonly<Record<string, string>> | undefined;
}

/**
 * Locks the folder and returns the function that unlocks it. Throws `ClusterError` if another
 * process holds the lock.
 *
 * The complete file appears in one step, by a hard link, so that nobody reads half of it. It also
 * contains the start time of the process, because another process may get the same pid after a
 * restart of the machine.
 */
export function lockDataDir(dataDir: string): () => void {
  const path = `${dataDir}/${LOCK}`;
  const own = `${path}.${process.pid}`;
  writeFileSync(own, JSON.stringify(ownClaim(dataDir)));
  try {
    for (let tries = 0; tries < 2; tries++) {
      try {
        linkSync(own, path);
        return () => rmSync(path, { force: true });
      } catch (error) {
        if (!hasCode(error, "EEXIST")) throw error;
      }
      const original = copiedFrom(dataDir);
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

/** Marks the cluster of this process as ready, for processes that wait for it. */
export function markReady(dataDir: string, flags?: ClusterProcess["flags"]): void {
  updateLock(dataDir, { isReady: true, flags });
}

/** Marks the lock as "stopping", so that another start knows that this process will soon release it. */
export function markStopping(dataDir: string): void {
  updateLock(dataDir, { isStopping: true });
}

function updateLock(dataDir: string, state: Partial<Omit<ClusterProcess, "pid">>): void {
  const path = `${dataDir}/${LOCK}`;
  if (clusterProcess(dataDir)?.pid !== process.pid) return;
  const own = `${path}.${process.pid}`;
  writeFileSync(own, JSON.stringify({ ...ownClaim(dataDir), ...state }));
  renameSync(own, path);
}

/** Whether a process runs a cluster on the folder, or is starting or stopping one. */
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

/** Waits until no process is about to release the folder, at most one minute. Rejects with the signal's reason. */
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
  return lock && belongsTo(lock, dataDir) ? lock.process : undefined;
}

/**
 * The folder from which this folder was copied, if the process that used the original still runs.
 */
function copiedFrom(dataDir: string): string | undefined {
  const lock = readLock(dataDir);
  return lock && !belongsTo(lock, dataDir) ? lock.folder : undefined;
}

interface Lock {
  readonly process: ClusterProcess;
  /** Path of the locked folder, and its identity, which a copy does not have. Version 0.1.0 writes neither. */
  readonly folder?: string | undefined;
  readonly inode?: string | undefined;
}

function belongsTo({ inode }: Lock, dataDir: string): boolean {
  return inode === undefined || inode === inodeOf(dataDir);
}

function ownClaim(dataDir: string): object {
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
  const flags = textsOf(value["flags"]);
  const folder = "folder" in value ? String(value["folder"]) : undefined;
  const inode = "inode" in value ? String(value["inode"]) : undefined;
  return { process: { pid, isReady, isStopping, flags }, folder, inode };
}

function textsOf(value: unknown): ClusterProcess["flags"] {
  if (typeof value !== "object" || value === null) return undefined;
  return Object.fromEntries(Object.entries(value).map(([name, text]) => [name, String(text)]));
}
