/**
 * A lock that lets one process at a time change a folder. The lock of a dead process does not
 * count. Node has no flock(2).
 *
 * Each lock is a file with a number that is one higher than the previous one. A process that finds
 * a dead holder can thus take over without removing a lock that another process has taken in the
 * meantime:
 *
 * - Only the file with the highest number counts, and one always exists.
 * - The next number may be taken when the holder of the highest has released it or is dead.
 * - link(2) creates each number only once, with its holder as content.
 */
import { link, readdir, readFile, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { type Clock, delay, hasCode } from "@sagong/base";
import { ifExists } from "../../if-exists.ts";
import { FileOwners, formatOwnerRecord, type OwnerRecord } from "./file-owners.ts";

export interface LockWait {
  readonly pollMs: number;
  readonly limitMs: number;
  /** Called each time that the lock is found taken. May throw to end the wait. */
  readonly onBusy?: () => void;
}

const NAME = /^lock-(\d+)$/;
const FREE = "{}";
/** Most locks are held while an index is changed or unused files are removed. */
const SHORT_WAIT: LockWait = { pollMs: 5, limitMs: 60_000 };

/** Runs `action` with the lock. Rejects if another process holds the lock for too long. */
export async function withFolderLock<T>(
  dir: string,
  clock: Clock,
  action: () => Promise<T>,
  wait: LockWait = SHORT_WAIT,
): Promise<T> {
  const owner = await new FileOwners(dir).open();
  const own = join(dir, `lock.${owner.id}`);
  try {
    await writeFile(own, formatOwnerRecord(owner));
    const lock = await takeLock(dir, own, clock, wait);
    try {
      return await action();
    } finally {
      // Written to a separate file first: the lock is a hard link to `own`, and must never be read
      // half written.
      await writeFile(`${own}.free`, FREE);
      await rename(`${own}.free`, lock);
    }
  } finally {
    owner.close();
    await rm(own, { force: true });
  }
}

async function takeLock(dir: string, own: string, clock: Clock, wait: LockWait): Promise<string> {
  const untilMs = clock.monotonicMs() + wait.limitMs;
  const owners = new FileOwners(dir);
  for (;;) {
    const last = await lastNumber(dir);
    const holder = last === 0 ? {} : await holderOf(join(dir, `lock-${last}`));
    if (!(await owners.isAlive(holder))) {
      const lock = join(dir, `lock-${last + 1}`);
      if (await tryLink(own, lock)) {
        // Other processes may have taken and released locks since the check. In that case this
        // number is old and does not count.
        if ((await lastNumber(dir)) === last + 1) {
          if (last > 0) await rm(join(dir, `lock-${last}`), { force: true });
          return lock;
        }
        await rm(lock, { force: true });
      }
      continue;
    }
    if (clock.monotonicMs() > untilMs) {
      throw new Error(
        `${dir} has been in use by process ${holder.pid} for ${wait.limitMs / 1_000} s`,
      );
    }
    wait.onBusy?.();
    await delay(clock, wait.pollMs);
  }
}

async function lastNumber(dir: string): Promise<number> {
  const names = await readdir(dir);
  return Math.max(0, ...names.map((name) => Number(NAME.exec(name)?.[1] ?? 0)));
}

async function tryLink(from: string, to: string): Promise<boolean> {
  try {
    await link(from, to);
    return true;
  } catch (error) {
    if (hasCode(error, "EEXIST")) return false;
    throw error;
  }
}

/** The record is empty if the lock was released or removed. */
async function holderOf(path: string): Promise<OwnerRecord> {
  return JSON.parse((await ifExists(readFile(path, "utf8"))) ?? FREE) as OwnerRecord; // Written by this module.
}
