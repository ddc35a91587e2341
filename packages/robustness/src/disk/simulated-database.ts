/**
 * The content of a database's folder, as LevelDB stores it: batches in a log, and tables, which are
 * on disk as soon as they are created. A crash removes the data that LevelDB's own recovery would
 * not find.
 *
 * The store has its own files beside them (simulated-database-files.ts), which LevelDB does not
 * know.
 *
 * B1 a batch survives completely or not at all. Unsynced batches of a log are lost from its end.
 * When LevelDB has switched to a new log, the old one is never synced again until its table exists:
 * its end may be lost although the new log survives.
 * B2 opening the database converts the logs into a table on disk.
 * B3 when the database is opened, the last log ends at its first fault. A fault in an earlier log
 * is refused (`levelDatabases` does the same). Damaged tables return wrong data, or fail to be
 * read.
 */
import { type Random, randomBelow } from "@sagong/base";
import { FolderEntries } from "./folder-names.ts";
import { type SimulatedFile, type TornWriteUnit } from "./simulated-file.ts";

/** Undefined for a deletion. */
export type PairWrite = readonly [key: string, value: Uint8Array | undefined];

interface LoggedBatch {
  readonly writes: readonly PairWrite[];
  /** The previous values of the batch's keys. */
  readonly before: readonly (Uint8Array | undefined)[];
  readonly bytes: number;
  /** The number of the LevelDB log that contains the batch. */
  readonly log: number;
  /** `never` means that the batch's sync failed, and later syncs do not include the batch. */
  state: "unsynced" | "synced" | "never";
  isDamaged: boolean;
}

/** Approximate overhead per pair in a table or log, in bytes. */
const PAIR_OVERHEAD_BYTES = 16;

export class SimulatedDatabase {
  readonly #pairs = new Map<string, Uint8Array>();
  /** The store's own files. */
  readonly files: FolderEntries<SimulatedFile> = new FolderEntries();
  #batches: LoggedBatch[] = [];
  /** The number of the current log, and its size. */
  #log = 0;
  #logBytes = 0;
  #liveBytes = 0;
  /** Bytes of replaced or deleted pairs that are still in tables. */
  #garbageBytes = 0;
  /** Live bytes and garbage, by the first byte of the key. */
  readonly #spaceBytes: number[] = [];
  /** The reason why the database cannot be opened. */
  damage: string | undefined;
  /** The reason why its tables cannot be read. */
  unreadable: string | undefined;
  isOpen = false;

  get(key: string): Uint8Array | undefined {
    return this.#pairs.get(key);
  }

  pairs(): Iterable<readonly [string, Uint8Array]> {
    return this.#pairs;
  }

  get logBytes(): number {
    return this.#logBytes;
  }

  get tableBytes(): number {
    return this.#liveBytes + this.#garbageBytes;
  }

  tableBytesOf(space: number): number {
    return this.#spaceBytes[space] ?? 0;
  }

  get usedBytes(): number {
    return this.tableBytes + this.#logBytes + this.#fileBytes;
  }

  get #fileBytes(): number {
    let bytes = 0;
    for (const [, file] of this.files.items()) bytes += file.sizeBytes;
    return bytes;
  }

  get #unsyncedBatches(): number {
    return this.#batches.filter(({ state }) => state !== "synced").length;
  }

  get unsyncedChanges(): number {
    let changes = this.#unsyncedBatches + this.files.unsyncedChanges;
    for (const file of this.files.itemsIncludingUnsynced()) changes += file.unsyncedChanges;
    return changes;
  }

  write(writes: readonly PairWrite[], state: LoggedBatch["state"]): void {
    let bytes = 0;
    for (const [key, value] of writes) bytes += pairBytes(key, value);
    const before = writes.map((write) => this.#set(write));
    this.#batches.push({ writes, before, bytes, log: this.#log, state, isDamaged: false });
    this.#logBytes += bytes;
  }

  /** Syncs the current log. Earlier ones are not affected. */
  syncLog(): void {
    for (let i = this.#batches.length - 1; i >= 0; i--) {
      const batch = this.#batches[i];
      if (!batch || batch.log !== this.#log || batch.state === "synced") break;
      if (batch.state === "unsynced") batch.state = "synced";
    }
  }

  /** Syncs all files, while no process has the database open. */
  syncAll(): void {
    for (const batch of this.#batches) if (batch.state === "unsynced") batch.state = "synced";
    for (const [, file] of this.files.items()) file.sync();
    this.files.sync();
  }

  /** Switches to a new log. Returns the number of the old one, for `finishLog`. */
  rotateLog(): number {
    this.#logBytes = 0;
    return this.#log++;
  }

  /**
   * Called when the logs up to `log` have been converted into tables. The tables are on disk,
   * unless the disk lies.
   */
  finishLog(log: number, { lies }: { readonly lies: boolean }): void {
    if (!lies) this.#batches = this.#batches.filter((batch) => batch.log > log);
  }

  /** Removes replaced and deleted pairs from the tables. */
  collectGarbage(): void {
    this.#garbageBytes = 0;
    this.#spaceBytes.length = 0;
    for (const [key, value] of this.#pairs) this.#countInSpace(key, value);
  }

  #countInSpace(key: string, value: Uint8Array): void {
    const space = key.charCodeAt(0);
    this.#spaceBytes[space] = this.tableBytesOf(space) + pairBytes(key, value);
  }

  /** Opens the database after a crash (B2, B3). */
  recover({ lies }: { readonly lies: boolean }): void {
    const fault = this.#batches.findIndex(({ isDamaged }) => isDamaged);
    if (fault >= 0) {
      const before = new Set(this.#batches.slice(0, fault));
      if (this.#batches[fault]?.log !== this.#batches.at(-1)?.log) {
        throw new Error("a log is damaged, with a log behind it");
      }
      this.#retainBatches((batch) => before.has(batch));
    }
    this.finishLog(this.rotateLog(), { lies });
  }

  /** Simulates a power loss (B1). */
  losePower(random: Random, tearing: TornWriteUnit): void {
    // Handle names last, because a file whose name is restored must also lose its unsynced data.
    for (const file of this.files.itemsIncludingUnsynced()) file.losePower(random, tearing);
    this.files.losePower(random);
    const cut = new Map<number, number>();
    const unsynced = new Map<number, number>();
    for (const { log, state } of this.#batches) {
      if (state === "unsynced") unsynced.set(log, (unsynced.get(log) ?? 0) + 1);
    }
    for (const [log, count] of unsynced) cut.set(log, randomBelow(random, count + 1));
    const isKept = ({ log, state }: LoggedBatch): boolean => {
      if (state !== "unsynced") return state === "synced";
      const left = cut.get(log) ?? 0;
      cut.set(log, left - 1);
      return left > 0;
    };
    if (this.#unsyncedBatches > 0) this.#retainBatches(isKept);
    for (const batch of this.#batches) batch.state = "synced";
  }

  /** Flips a random bit. Returns a description for people; undefined if the database is empty. */
  flipBit(random: Random): string | undefined {
    const at = randomBelow(random, this.usedBytes + 1);
    if (at >= this.tableBytes + this.#logBytes && this.#fileBytes > 0) {
      const [name, file] = this.#randomFile(random);
      const bit = file.flipBit(random);
      return bit === undefined ? undefined : `bit ${bit} of ${name} is flipped`;
    }
    const inLog = at < this.#logBytes;
    const batch = this.#batches[randomBelow(random, this.#batches.length)];
    if (inLog && batch) {
      batch.isDamaged = true;
      return "a batch of LevelDB's log is damaged";
    }
    const names = [...this.#pairs.keys()];
    const name = names[randomBelow(random, names.length)];
    const value = name === undefined ? undefined : this.#pairs.get(name);
    if (name === undefined || value === undefined) return undefined;
    // Most bit flips in a compressed block make it unreadable.
    if (value.length === 0 || randomBelow(random, 2) === 0) {
      this.unreadable = "Corruption: corrupted compressed block contents";
      return "a block of a table cannot be read";
    }
    const bit = randomBelow(random, value.length * 8);
    const flipped = new Uint8Array(value); // A Buffer's slice() would share the memory.
    flipped[bit >> 3] = (flipped[bit >> 3] ?? 0) ^ (1 << (bit & 7));
    this.#pairs.set(name, flipped);
    return `bit ${bit} of a value of ${value.length} bytes is flipped`;
  }

  /**
   * Truncates the log, or one of the store's files. If the log is empty, truncates a table instead.
   */
  truncateRandomFile(random: Random): string | undefined {
    if (this.#fileBytes > 0 && randomBelow(random, 2) === 0) {
      const [name, file] = this.#randomFile(random);
      const length = file.truncateRandomly(random);
      return length === undefined ? undefined : `${name} is cut off at ${length}`;
    }
    if (this.#batches.length > 0) {
      const kept = randomBelow(random, this.#batches.length);
      const lost = this.#batches.length - kept;
      for (const batch of this.#batches.slice(kept)) batch.isDamaged = true;
      return `LevelDB's log lost its last ${lost} batches`;
    }
    if (this.#pairs.size === 0) return undefined;
    this.unreadable = "IO error: 000005.ldb: Invalid argument";
    return "a table lost its end";
  }

  copy(): SimulatedDatabase {
    const copy = new SimulatedDatabase();
    for (const write of this.#pairs) copy.#set(write);
    for (const [name, file] of this.files.items()) copy.files.add(name, file.copy());
    copy.files.sync();
    copy.damage = this.damage;
    copy.unreadable = this.unreadable;
    return copy;
  }

  /** A random file. There must be at least one. */
  #randomFile(random: Random): readonly [string, SimulatedFile] {
    const files = [...this.files.items()];
    return files[randomBelow(random, files.length)] as readonly [string, SimulatedFile];
  }

  /** Keeps the batches for which `isKept` is true, and reverts all others. */
  #retainBatches(isKept: (batch: LoggedBatch) => boolean): void {
    const batches = this.#batches;
    for (const { writes, before } of batches.toReversed()) {
      for (let i = writes.length - 1; i >= 0; i--) {
        const write = writes[i];
        if (write) this.#set([write[0], before[i]]);
      }
    }
    this.#batches = batches.filter(isKept).map((batch) => ({
      ...batch,
      before: batch.writes.map((write) => this.#set(write)),
    }));
  }

  /** Writes a pair and returns its previous value. */
  #set([key, value]: PairWrite): Uint8Array | undefined {
    const before = this.#pairs.get(key);
    if (before !== undefined) {
      this.#liveBytes -= pairBytes(key, before);
      this.#garbageBytes += pairBytes(key, before);
    }
    if (value === undefined) this.#pairs.delete(key);
    else {
      this.#pairs.set(key, value);
      this.#liveBytes += pairBytes(key, value);
      this.#countInSpace(key, value);
    }
    return before;
  }
}

function pairBytes(key: string, value: Uint8Array | undefined): number {
  return key.length + (value?.length ?? 0) + PAIR_OVERHEAD_BYTES;
}
