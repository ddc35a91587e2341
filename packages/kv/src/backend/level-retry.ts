/**
 * Repeats a batch that found the disk full, because another program may fill the disk right after a
 * measurement. LevelDB's log may then end in a torn record, so the batch must go into a new log.
 * After a failed sync or merge, LevelDB begins no new log, and the batch is not repeated.
 */
import { readdir } from "node:fs/promises";
import { errorText } from "@sagong/base";
import { syncFolder } from "@sagong/base/real";
import { LAST_KEY } from "./database-folder.ts";
import type { DatabaseBatch } from "./databases.ts";
import type { Level } from "./level-versions.ts";

/** LevelDB's errors have the system's text, but not its code. */
const DISK_FULL = "No space left on device";

/** Only one such batch may be written at a time. */
export function createRetriedBatch(db: Level, makeRoom: () => Promise<void>): DatabaseBatch {
  const pairs: (readonly [key: Uint8Array, value?: Uint8Array])[] = [];
  const write: DatabaseBatch["write"] = (options = {}) => {
    const batch = db.batch();
    for (const [key, value] of pairs) {
      if (value) batch.put(key, value);
      else batch.del(key);
    }
    return batch.write(options);
  };
  return {
    put: (key, value) => pairs.push([key, value]),
    del: (key) => pairs.push([key]),
    write: (options) =>
      write(options).catch(async (error: unknown) => {
        if (!errorText(error).includes(DISK_FULL)) throw error;
        await makeRoom();
        if (!(await replaceLog(db))) throw error;
        await write(options);
      }),
  };
}

/** Moves the log's content into a table. LevelDB reports no failure of that, but keeps the old log. */
async function replaceLog(db: Level): Promise<boolean> {
  const logs = (await readdir(db.location)).filter((name) => name.endsWith(".log"));
  await db.compactRange(LAST_KEY, LAST_KEY);
  await syncFolder(db.location);
  return !(await readdir(db.location)).some((name) => logs.includes(name));
}
