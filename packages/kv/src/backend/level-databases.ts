/** LevelDB (classic-level) in folders of Node's file system. */
import { existsSync } from "node:fs";
import { link, mkdir, readdir, readFile, rm, stat, truncate } from "node:fs/promises";
import { createRequire } from "node:module";
import { dirname, join } from "node:path";
import { IS_LINUX, renamePath, syncFile, syncFolder } from "@sagong/base/real";
import type * as Library from "classic-level";
import { BackendError } from "./backend-error.ts";
import type {
  Database,
  DatabaseBatch,
  DatabaseIterator,
  DatabaseOptions,
  Databases,
  DatabaseSnapshot,
  KeyBounds,
} from "./databases.ts";

import { endOfValidLog } from "./level-log.ts";
import {
  forLastingIterators,
  type Level,
  mayHaveSplitKeys,
  mergeTables,
  recordOpening,
} from "./level-versions.ts";
import { nodeDatabaseFiles } from "./node-database-files.ts";
import { createRetriedBatch } from "./level-retry.ts";

const require = createRequire(import.meta.url);

/** Size of LevelDB's block cache. It is shared by all databases of the process. */
const BLOCK_CACHE_BYTES = 8 * 1024 * 1024;
/** Maximum bytes that one read of an iterator fetches. */
const ITERATOR = { highWaterMarkBytes: 1024 * 1024 } as const;

export const levelDatabases: Databases = {
  open: openDatabase,
  logBytes: (dir) => sizeOfFiles(dir, ".log"),
  exists: async (dir) => existsSync(dir),
  rename: renamePath,
  remove: (dir) => rm(dir, { recursive: true, force: true }),
  syncContents,
  syncNames: (dir) => syncFolder(dirname(dir)),
  files: nodeDatabaseFiles,
  deviceReads: () => (IS_LINUX ? process.resourceUsage().fsRead : undefined),
};

async function openDatabase(
  dir: string,
  { writeBufferBytes, mergeBytesMax = Infinity, makeRoom }: DatabaseOptions,
): Promise<Database> {
  await mkdir(dir, { recursive: true, mode: 0o700 });
  await truncateLog(dir);
  const { ClassicLevel } = loadLibrary();
  const create = (): Level =>
    new ClassicLevel(dir, {
      keyEncoding: "view",
      valueEncoding: "view",
      writeBufferSize: writeBufferBytes,
      cacheSize: BLOCK_CACHE_BYTES,
    });
  const wantsMerge = await mayHaveSplitKeys(dir);
  const isPostponed = wantsMerge && (await sizeOfFiles(dir, ".ldb")) > mergeBytesMax;
  if (wantsMerge && !isPostponed) await mergeTables(create());
  const db = create();
  await db.open();
  try {
    if (!isPostponed) await recordOpening(dir);
  } catch (error) {
    await db.close();
    throw error;
  }
  return new LevelDatabase(db, makeRoom);
}

/**
 * Returns LevelDB's error about an opening that cannot succeed. LevelDB takes its lock first, so the
 * error tells whether another process has the database open. This needs no space on the disk.
 */
export function probeLock(dir: string): Promise<unknown> {
  const { ClassicLevel } = loadLibrary();
  const db = new ClassicLevel(dir, { createIfMissing: false, errorIfExists: true });
  return db.open().catch((error: unknown) => error);
}

/**
 * Loaded by the first database, because members in memory do not need LevelDB. `import()` would take
 * 10 ms more, because it searches this CommonJS package for its exports.
 */
function loadLibrary(): typeof Library {
  return require("classic-level");
}

/**
 * Truncates LevelDB's log at the first bad record, so that batches can be missing only at the end.
 * Earlier logs were fully synced before the last log got a record, so a bad record in an earlier log
 * means corruption.
 */
async function truncateLog(dir: string): Promise<void> {
  const names = (await readdir(dir)).filter((name) => name.endsWith(".log")).toSorted();
  for (const [i, name] of names.entries()) {
    const path = join(dir, name);
    const log = await readFile(path);
    const end = endOfValidLog(log);
    if (end === log.length) continue;
    const later = await Promise.all(names.slice(i + 1).map((one) => stat(join(dir, one))));
    if (later.some(({ size }) => size > 0)) {
      const message = `${path} is damaged at offset ${end} of ${log.length}, with a log behind it`;
      throw new BackendError(message, { isDamage: true });
    }
    await runWithLock(dir, async () => {
      await truncate(path, end);
      await syncFile(path);
    });
  }
}

/**
 * Runs `action` while holding the database's lock. If another process holds the lock, rejects with
 * the same error as opening would. LevelDB's lock is on the file `LOCK`, not on its path. So it is
 * enough to open a temporary database whose `LOCK` is a hard link to that file.
 */
async function runWithLock(dir: string, action: () => Promise<void>): Promise<void> {
  const probe = `${dir}.lock`;
  await rm(probe, { recursive: true, force: true });
  await mkdir(probe, { mode: 0o700 });
  try {
    await link(join(dir, "LOCK"), join(probe, "LOCK"));
    const { ClassicLevel } = loadLibrary();
    const db = new ClassicLevel(probe);
    await db.open();
    try {
      await action();
    } finally {
      await db.close();
    }
  } finally {
    await rm(probe, { recursive: true, force: true });
  }
}

class LevelDatabase implements Database {
  readonly #db: Level;
  readonly #makeRoom: DatabaseOptions["makeRoom"];

  constructor(db: Level, makeRoom: DatabaseOptions["makeRoom"]) {
    this.#db = db;
    this.#makeRoom = makeRoom;
  }

  getSync(key: Uint8Array): Uint8Array | undefined {
    return this.#db.getSync(key);
  }

  iterator(bounds?: KeyBounds): DatabaseIterator {
    const snapshot = this.snapshot();
    const iterator = snapshot.iterator(bounds);
    const released = snapshot.close();
    return {
      nextv: (size) => iterator.nextv(size),
      close: () => released.finally(() => iterator.close()),
    };
  }

  batch(): DatabaseBatch {
    return this.#makeRoom ? createRetriedBatch(this.#db, this.#makeRoom) : this.#db.batch();
  }

  snapshot(): DatabaseSnapshot {
    const snapshot = this.#db.snapshot();
    return {
      getSync: (key) => this.#db.getSync(key, { snapshot }),
      iterator: (bounds) =>
        this.#db.iterator({ ...ITERATOR, ...bounds, snapshot: forLastingIterators(snapshot) }),
      close: () => snapshot.close(),
    };
  }

  approximateSize(first: Uint8Array, last: Uint8Array): Promise<number> {
    return this.#db.approximateSize(first, last);
  }

  compactRange(first: Uint8Array, last: Uint8Array): Promise<void> {
    return this.#db.compactRange(first, last);
  }

  close(): Promise<void> {
    return this.#db.close();
  }
}

async function sizeOfFiles(dir: string, ending: string): Promise<number> {
  let bytes = 0;
  for (const name of await readdir(dir)) {
    // LevelDB may remove old files at any time. A removed file has no size.
    if (name.endsWith(ending)) {
      bytes += await stat(`${dir}/${name}`).then(
        ({ size }) => size,
        () => 0,
      );
    }
  }
  return bytes;
}

/** Syncs all files of a folder and their names. Nobody may write to the folder. */
async function syncContents(dir: string): Promise<void> {
  for (const name of await readdir(dir)) await syncFile(join(dir, name));
  await syncFolder(dir);
}
