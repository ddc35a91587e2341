/** Simulates LevelDB: `Databases` in a folder of a simulated disk, as one process sees them. */
import { compareText, type Random } from "@sagong/base";
import type {
  Database,
  DatabaseBatch,
  DatabaseFiles,
  DatabaseIterator,
  Databases,
  DatabaseSnapshot,
  KeyBounds,
} from "@sagong/kv/parts";
import type { DiskArea, DiskFaults } from "./disk-faults.ts";
import { type DiskCall, DURATIONS } from "./disk-operations.ts";
import type { DiskCapacity } from "./disk-room.ts";
import type { FolderEntries } from "./folder-names.ts";
import { SimulatedDatabaseFiles } from "./simulated-database-files.ts";
import { type PairWrite, SimulatedDatabase } from "./simulated-database.ts";
import type { SimulatedFile } from "./simulated-file.ts";
import { SystemError } from "./system-error.ts";

/** The items beside the log: databases, and the identity record. */
export type MemberItem = SimulatedDatabase | SimulatedFile;

export interface DatabasesContext {
  readonly names: FolderEntries<MemberItem>;
  readonly faults: DiskFaults;
  readonly room: DiskCapacity;
  readonly random: Random;
  readonly noteRead: (bytes: Uint8Array, how: { readonly isBlocking: boolean }) => void;
  readonly run: <T>(call: DiskCall<T>) => Promise<T>;
}

export class SimulatedDatabases implements Databases {
  readonly #around: DatabasesContext;

  constructor(around: DatabasesContext) {
    this.#around = around;
  }

  open(dir: string, options: { readonly writeBufferBytes: number }): Promise<Database> {
    const { names, faults, room, run } = this.#around;
    const area = areaOf(dir);
    const effect = (): Database => {
      const found = this.#find(dir);
      if (found?.isOpen) throw new LockedError(dir);
      if (found?.damage !== undefined) throw new Error(found.damage);
      if (faults.readErrors.has(area)) throw new SystemError("EIO", "read");
      room.take(area, 1);
      const database = found ?? new SimulatedDatabase();
      if (!found) names.add(dir, database);
      database.recover({ lies: faults.lyingSyncs.has(area) });
      database.isOpen = true;
      return new OpenDatabase(database, { ...this.#around, ...options, area });
    };
    return run({ takes: DURATIONS.sync, bytes: this.#find(dir)?.usedBytes ?? 0, effect });
  }

  logBytes(dir: string): Promise<number> {
    const effect = (): number => this.#find(dir)?.logBytes ?? 0;
    return this.#around.run({ takes: DURATIONS.names, effect });
  }

  exists(dir: string): Promise<boolean> {
    const effect = (): boolean => this.#around.names.get(dir) !== undefined;
    return this.#around.run({ takes: DURATIONS.names, effect });
  }

  rename(from: string, to: string): Promise<void> {
    const effect = (): void => {
      const { names } = this.#around;
      if (!names.rename(from, to)) throw new SystemError("ENOENT", `rename '${from}' -> '${to}'`);
    };
    return this.#around.run({ takes: DURATIONS.names, effect });
  }

  remove(dir: string): Promise<void> {
    const { names, run } = this.#around;
    const database = this.#find(dir);
    return run({
      takes: DURATIONS.names,
      effect: () => {
        // The files are removed before the database's name. If a power loss restores the name, they
        // may be missing.
        if (database && this.#around.random.nextUint32() % 2 === 0) database.damage = HALF_REMOVED;
        names.remove(dir);
      },
      interrupt: (random) => {
        if (database && random.nextUint32() % 2 === 0) database.damage = HALF_REMOVED;
      },
    });
  }

  syncContents(dir: string): Promise<void> {
    const { faults, run } = this.#around;
    const area = areaOf(dir);
    const effect = (): void => {
      if (faults.syncErrors.has(area)) throw new SystemError("EIO", "fsync");
      if (!faults.lyingSyncs.has(area)) this.#find(dir)?.syncAll();
    };
    return run({ takes: DURATIONS.sync, effect });
  }

  syncNames(dir: string): Promise<void> {
    const { faults, names, run } = this.#around;
    const effect = (): void => {
      if (faults.syncErrors.has(areaOf(dir))) throw new SystemError("EIO", "fsync");
      if (!faults.ignoresFolderSyncs) names.sync();
    };
    return run({ takes: DURATIONS.sync, effect });
  }

  files(dir: string): DatabaseFiles {
    const database = this.#find(dir);
    if (!database) throw new SystemError("ENOENT", `open '${dir}'`);
    return new SimulatedDatabaseFiles(database.files, { ...this.#around, area: areaOf(dir), dir });
  }

  #find(dir: string): SimulatedDatabase | undefined {
    const item = this.#around.names.get(dir);
    return item instanceof SimulatedDatabase ? item : undefined;
  }
}

const HALF_REMOVED = "Corruption: CURRENT points to a non-existent file";

/** Has the same code as LevelDB's error, because the owner of `LevelBackend` checks that code. */
class LockedError extends Error {
  readonly code = "LEVEL_LOCKED";

  constructor(dir: string) {
    super(`IO error: lock ${dir}/LOCK: already held by process`);
  }
}

/** A snapshot's database is stored beside the member's database until the snapshot replaces it. */
function areaOf(dir: string): DiskArea {
  return dir.endsWith(".new") ? "image" : "database";
}

interface OpenDatabaseContext extends DatabasesContext {
  readonly area: DiskArea;
  /** The size at which LevelDB switches to a new log. */
  readonly writeBufferBytes: number;
}

class OpenDatabase implements Database {
  readonly #database: SimulatedDatabase;
  readonly #around: OpenDatabaseContext;

  constructor(database: SimulatedDatabase, around: OpenDatabaseContext) {
    this.#database = database;
    this.#around = around;
  }

  getSync(key: Uint8Array): Uint8Array | undefined {
    this.#checkReads();
    return this.#database.get(keyToString(key));
  }

  batch(): DatabaseBatch {
    const writes: PairWrite[] = [];
    return {
      put: (key, value) => writes.push([keyToString(key), new Uint8Array(value)]),
      del: (key) => writes.push([keyToString(key), undefined]),
      write: ({ sync = false } = {}) => this.#write(writes, sync),
    };
  }

  iterator(bounds?: KeyBounds): DatabaseIterator {
    return this.#iterate(this.#sortedPairs(), bounds);
  }

  snapshot(): DatabaseSnapshot {
    const pairs = this.#sortedPairs();
    const index = new Map(pairs);
    return {
      getSync: (key) => index.get(keyToString(key)),
      iterator: (bounds) => this.#iterate(pairs, bounds),
      close: async () => {},
    };
  }

  approximateSize(first: Uint8Array): Promise<number> {
    // The store asks for all keys and for single key spaces together, so only one call takes time.
    if (first[0] !== undefined) return Promise.resolve(this.#database.tableBytesOf(first[0]));
    const effect = (): number => this.#database.tableBytes;
    return this.#around.run({ takes: DURATIONS.names, effect });
  }

  async compactRange(first: Uint8Array): Promise<void> {
    const { faults, area, run } = this.#around;
    const database = this.#database;
    // LevelDB switches to a new log at a time of its own choice.
    const log = await run({ takes: DURATIONS.table, effect: () => database.rotateLog() });
    await this.#makeTables(log);
    const isAboveAll = first[0] === 0xff;
    if (isAboveAll) return;
    const effect = (): void => {
      if (faults.writeErrors.has(area)) throw new SystemError("EIO", "write");
      this.#around.room.take(area, 1);
      database.collectGarbage();
    };
    await run({ takes: DURATIONS.sync, bytes: database.tableBytes, effect });
  }

  close(): Promise<void> {
    const effect = (): void => {
      this.#database.isOpen = false;
    };
    return this.#around.run({ takes: DURATIONS.names, effect });
  }

  #write(writes: readonly PairWrite[], sync: boolean): Promise<void> {
    let bytes = 0;
    for (const [key, value] of writes) bytes += key.length + (value?.length ?? 0);
    return this.#around.run({
      takes: sync ? DURATIONS.durableWrite : DURATIONS.cachedWrite,
      bytes,
      effect: () => this.#writeNow(writes, { bytes, sync }),
      interrupt: (random) => {
        if (random.nextUint32() % 2 === 0) this.#database.write(writes, "unsynced");
      },
    });
  }

  #writeNow(
    writes: readonly PairWrite[],
    { bytes, sync }: { readonly bytes: number; readonly sync: boolean },
  ): void {
    const { area, faults, random, room } = this.#around;
    const database = this.#database;
    if (database.logBytes >= this.#around.writeBufferBytes) {
      // The next write reports the failure, as in LevelDB.
      this.#makeTables(database.rotateLog()).catch(() => {});
    }
    if (faults.writeErrors.has(area)) {
      // LevelDB cannot know whether the batch will be found when the database is opened again.
      if (random.nextUint32() % 2 === 0) database.write(writes, "never");
      throw new SystemError("EIO", "write");
    }
    room.take(area, bytes);
    if (sync && faults.syncErrors.has(area)) {
      database.write(writes, "never");
      throw new SystemError("EIO", "fsync");
    }
    database.write(writes, "unsynced");
    if (sync && !faults.lyingSyncs.has(area)) database.syncLog();
  }

  /** Converts an old log into tables. */
  #makeTables(log: number): Promise<void> {
    const { area, faults, run } = this.#around;
    const effect = (): void => {
      if (faults.writeErrors.has(area)) throw new SystemError("EIO", "write");
      if (faults.syncErrors.has(area)) throw new SystemError("EIO", "fsync");
      this.#database.finishLog(log, { lies: faults.lyingSyncs.has(area) });
    };
    return run({ takes: DURATIONS.table, effect });
  }

  #sortedPairs(): readonly (readonly [string, Uint8Array])[] {
    return [...this.#database.pairs()].toSorted(([a], [b]) => compareText(a, b));
  }

  #iterate(
    all: readonly (readonly [string, Uint8Array])[],
    { gte, lt }: KeyBounds = {},
  ): DatabaseIterator {
    const [from, to] = [gte ? keyToString(gte) : "", lt && keyToString(lt)];
    const pairs = all.filter(([name]) => name >= from && (to === undefined || name < to));
    let at = 0;
    const next = (size: number): [Uint8Array, Uint8Array][] => {
      this.#checkReads();
      const some = pairs.slice(at, at + size);
      at += some.length;
      return some.map(([name, value]) => [Buffer.from(name, "latin1"), value]);
    };
    return {
      nextv: (size) => this.#around.run({ takes: DURATIONS.read, effect: () => next(size) }),
      close: async () => {},
    };
  }

  #checkReads(): void {
    if (this.#around.faults.readErrors.has(this.#around.area)) throw new SystemError("EIO", "read");
    if (this.#database.unreadable !== undefined) throw new Error(this.#database.unreadable);
  }
}

/** Encodes a key as a string whose UTF-16 order equals the order of the bytes. */
function keyToString(key: Uint8Array): string {
  return Buffer.from(key.buffer, key.byteOffset, key.length).toString("latin1");
}
