/** Locks a backup's folder, so that two processes never write to the same file. */
import { readFile, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { hasCode } from "@sagong/base";
import { identifyProcess, isSameProcess, type ProcessIdentity } from "@sagong/base/real";

const NAME = "backup.lock";

/** Resolves with a function that releases the lock. A lock held by a dead process is ignored. */
export async function lockBackup(dir: string): Promise<() => Promise<void>> {
  const path = join(dir, NAME);
  const text = JSON.stringify(identifyProcess(process.pid));
  for (;;) {
    try {
      await writeFile(path, text, { flag: "wx" });
      return () => rm(path, { force: true });
    } catch (error) {
      if (!hasCode(error, "EEXIST")) throw error;
    }
    const holder = await holderOf(path);
    if (holder && isSameProcess(holder)) {
      throw new Error(`${dir} is in use: process ${holder.pid} writes a backup to it`);
    }
    await rm(path, { force: true });
  }
}

/** Returns undefined if a crash has left an incomplete file. */
async function holderOf(path: string): Promise<ProcessIdentity | undefined> {
  try {
    // The file is written by this module.
    const { pid, startTime } = JSON.parse(await readFile(path, "utf8")) as ProcessIdentity;
    return Number.isInteger(pid) ? { pid, startTime } : undefined;
  } catch {
    return undefined;
  }
}
