/**
 * Divides the free space of a member's disk among its writers. A failed write stops the member, so
 * each writer asks first. The less a write is needed to free space, the earlier it is refused:
 *
 *     writer                 leaves free                otherwise
 *     puts                   tombstones + 1 reserve     the alarm NOSPACE (upkeep/space-quota.ts)
 *     merges of runs         tombstones + 2 reserves    fewer runs are merged, or none
 *     files of the index     tombstones + 1/2 reserve   they stay in memory
 *     a replaced state       twice its size             the repair saves no copy
 *     clean-up, snapshots    1/4 reserve                no block is rewritten; the snapshot is refused
 *     deletions, moves       1/16 reserve or more       refused before the log; the move ends
 *     the log, its entries   nothing                    the ballast is released
 *
 * "Tombstones" is the space that a deletion of all keys would write.
 */
import { type DiskReserve, hasCode, reserveBytesOf } from "@sagong/base";
import type { BackendSpace } from "../mvcc/backend.ts";
import type { KeyTotals } from "../mvcc/keys/index-entry.ts";
import { Ballast } from "./ballast.ts";
import type { DatabaseFiles } from "./databases.ts";

export interface DiskMeasurement extends DiskReserve {
  /** Space in addition to `freeBytes` that the file system keeps for root, if this process is root. */
  readonly privilegedBytes?: number;
  /** Free space of the log's own disk, if it has one. */
  readonly logFreeBytes?: number;
}

/** The disk space for puts. */
export interface PutRoom extends DiskReserve, Pick<DiskMeasurement, "logFreeBytes"> {
  /** Space that an empty store would not need, besides its own size. Default: 0. */
  readonly derivedBytes?: number;
}

/** The database, as the budget sees it. */
interface BudgetUser {
  /** Size of the applied data that is not written yet, without the index. */
  pendingBytes(): number;
  /** Size of the index's files that stay in memory for lack of space. */
  heldBytes(): number;
  indexBytes(): number;
  /** Called about once per second. */
  onUpdate(): void;
}

/** Size of a tombstone without its key, plus the entry of the deleted version in a dead list. */
const TOMBSTONE_OVERHEAD_BYTES = 40;
/** Up to this many members may share a disk, and each of them writes the same data. */
const SHARERS_MAX = 3;
/** With this much free space, writes rely on the periodic measurement. */
const ROOMY_BYTES = 1024 * 1024 * 1024;
/** On a roomy disk, the ballast is written after this many updates. Short-lived stores need none. */
const BALLAST_UPDATES = 60;
/** Deleted keys leave the count before all members have written their tombstones, so it fades slowly. */
const FADING = 0.9;
/** A repair needs room for a copy of the old state, for the new state, and for the writes meanwhile. */
const REPAIR_STATES = 3;

export function tombstoneBytesOf({ keys, keyBytes }: KeyTotals): number {
  return keyBytes + TOMBSTONE_OVERHEAD_BYTES * keys;
}

export class DiskBudget implements BackendSpace {
  /** Whether this member has raised the alarm NOSPACE. */
  isShort = false;
  readonly #measureDisk: () => Promise<DiskMeasurement>;
  readonly #ballast: Ballast;
  #disk: DiskMeasurement = { freeBytes: Infinity, totalBytes: Infinity };
  #user: BudgetUser | undefined;
  #sharers = 1;
  /** Bytes written since the last measurement began. */
  #writtenBytes = 0;
  /** Space for writes that are under way, such as deletions in the log. */
  #promisedBytes = 0;
  #tombstoneBytes = 0;
  /**
   * Without keys, only a put and another compaction can free the last tombstones. Their index must
   * not take the room for that put.
   */
  #hasKeys = true;
  #updates = 0;
  #measuring: Promise<void> | undefined;

  /** The ballast is stored in `folder`. */
  constructor(measureDisk: () => Promise<DiskMeasurement>, folder: DatabaseFiles) {
    this.#measureDisk = measureDisk;
    this.#ballast = new Ballast(folder);
  }

  /** Call it before LevelDB opens, because opening writes. Returns false if there is still no room. */
  async prepareStart(): Promise<boolean> {
    // A start can take long, and the disk may fill meanwhile.
    await this.restoreBallast().catch((error: unknown) => {
      if (!hasCode(error, "ENOSPC")) throw error; // The running member tries again.
    });
    await this.measure();
    if (this.#freeReserves < 1 / 8 && (await this.#ballast.release("start"))) await this.measure();
    return !this.isExhausted;
  }

  /** The keys are not counted yet, so `dataBytes` stands in for their tombstones until the first update. */
  attach(user: BudgetUser, dataBytes: number): void {
    this.#user = user;
    this.#tombstoneBytes = dataBytes;
  }

  close(): Promise<void> {
    return this.#ballast.close();
  }

  // ── Measuring ────────────────────────────────────────────────────────────────────────────────

  /** Whether a writer should call `measure` first. Other programs may fill the disk at any time. */
  get wantsMeasurement(): boolean {
    return !this.isAmple(0);
  }

  /** Releases the ballast if the disk is almost full. */
  measure(): Promise<void> {
    return (this.#measuring ??= this.#measureAndRelease().finally(() => {
      this.#measuring = undefined;
    }));
  }

  async #measureAndRelease(): Promise<void> {
    do {
      const counted = this.#writtenBytes;
      this.#disk = await this.#measureDisk();
      this.#writtenBytes -= counted;
    } while (!this.mayCopy && (await this.#ballast.release("work")));
  }

  /** Call it after a write has found the disk full. */
  async releaseBallast(): Promise<void> {
    await this.#ballast.release("work");
    await this.measure();
  }

  recordWrite(bytes: number): void {
    this.#writtenBytes += bytes;
  }

  /** Call it after each periodic measurement. Returns the space for puts, including the reserve. */
  update(keys: KeyTotals, members: number): PutRoom {
    const tombstoneBytes = tombstoneBytesOf(keys);
    const faded = this.#updates++ === 0 ? 0 : FADING * this.#tombstoneBytes;
    this.#tombstoneBytes = Math.max(tombstoneBytes, faded);
    this.#sharers = Math.min(Math.max(members, 1), SHARERS_MAX);
    this.#hasKeys = keys.keys > 0;
    this.#user?.onUpdate();
    const { privilegedBytes = 0, ...disk } = this.#disk;
    const heldBytes = this.#hasKeys ? (this.#user?.heldBytes() ?? 0) : 0;
    const keptBytes = this.#sharers * tombstoneBytes + heldBytes;
    const freeBytes = this.#freeBytes - privilegedBytes - keptBytes;
    return { ...disk, freeBytes, derivedBytes: keptBytes + (this.#user?.indexBytes() ?? 0) };
  }

  /** Writes the missing ballast if the disk can spare the space. */
  async restoreBallast(): Promise<void> {
    if (this.#disk.totalBytes === Infinity) return;
    if (!this.wantsMeasurement && this.#updates < BALLAST_UPDATES) return;
    const reserveBytes = reserveBytesOf(this.#disk);
    if (this.#freeReserves > 1 / 2) await this.#ballast.fill("start", reserveBytes / 8);
    if (this.#spareBytes(2) > reserveBytes / 2)
      await this.#ballast.fill("work", (3 * reserveBytes) / 8);
  }

  // ── The writers' shares ──────────────────────────────────────────────────────────────────────

  /** Runs that are in memory can be merged there. */
  get mergeBytesMax(): number {
    return this.#spareBytes(2) + (this.#user?.heldBytes() ?? 0);
  }

  get indexBytesMax(): number {
    return this.#spareBytes(this.#hasKeys ? 1 / 2 : 2);
  }

  get mayCopy(): boolean {
    return this.#freeReserves >= 1 / 4;
  }

  /** The limit for one step that frees space later: a deletion, a move of blocks, or a merge of tables. */
  get cureBytesMax(): number {
    const free = this.#freeReserves;
    const reserves = Math.max(free - 1 / 4, (3 / 4) * (free - 1 / 16), 0);
    return (reserves * reserveBytesOf(this.#disk)) / this.#sharers;
  }

  /** Rejects if a repair has no room to save a state of this size. */
  async checkRepair(stateBytes: number): Promise<void> {
    await this.measure();
    const neededBytes = REPAIR_STATES * stateBytes;
    if (this.#freeBytes >= neededBytes) return;
    throw new Error(`the disk has ${this.#freeBytes} free bytes, expected at least ${neededBytes}`);
  }

  /** Whether the rest is needed for elections and compactions. */
  get isExhausted(): boolean {
    return this.#freeReserves < 1 / 16;
  }

  /** Whether `bytes` fit so easily that the writer needs no new measurement. */
  isAmple(bytes: number): boolean {
    return this.#freeBytes - this.#sharers * bytes >= ROOMY_BYTES;
  }

  /** Keeps `bytes` until `write` has ended. */
  async keepFor<T>(bytes: number, write: () => PromiseLike<T>): Promise<T> {
    this.#promisedBytes += bytes;
    try {
      return await write();
    } finally {
      this.#promisedBytes -= bytes;
    }
  }

  /** Returns how many zeros raft's log may write ahead of its records. */
  async grantLogBytes(wantedBytes: number): Promise<number> {
    await this.measure();
    const bytes = Math.min(wantedBytes, this.cureBytesMax / 16);
    this.recordWrite(bytes);
    return bytes;
  }

  #spareBytes(reserves: number): number {
    const bytes = (this.#freeBytes - reserves * reserveBytesOf(this.#disk)) / this.#sharers;
    return Math.max(0, bytes - this.#tombstoneBytes);
  }

  get #freeReserves(): number {
    return this.#freeBytes / reserveBytesOf(this.#disk);
  }

  /** The space that is left once all accepted data is written. */
  get #freeBytes(): number {
    const { freeBytes, privilegedBytes = 0 } = this.#disk;
    const dueBytes = this.#writtenBytes + this.#promisedBytes + (this.#user?.pendingBytes() ?? 0);
    return freeBytes + privilegedBytes - this.#sharers * dueBytes;
  }
}
