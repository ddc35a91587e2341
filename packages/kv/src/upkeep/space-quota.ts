/**
 * The space quota. Requests that need space are refused before they enter the log, so a refused
 * request has no effect. (etcd applies the write that exceeds its quota, and then reports an
 * error.) Each member decides on its own alarm by measuring its size, the free space on its
 * disk, and its use of the heap. It raises and clears the alarm without an operator.
 * `publish-space-alarm.ts` informs the other members.
 *
 *     refused ◀── 100 % of quota or heap limit, or the disk's reserve ── writes are accepted
 *        └───▶ 95 % of both, 1.5 reserves, and room for the refused requests ────────▶┘
 */
import {
  type Clock,
  errorText,
  type Logger,
  bytesNeededToResume,
  reserveBytesOf,
  type Timer,
  untilNextPeriod,
} from "@sagong/base";
import type { PutRoom } from "../backend/disk-budget.ts";
import { DataDirError } from "../disk/data-dir-error.ts";
import type { Shortage } from "../errors/space-shortage.ts";
import { StoreError } from "../errors/store-error.ts";
import type { KeyTotals } from "../mvcc/keys/index-entry.ts";
import type { HeapUse } from "./heap-use.ts";
import { UnguardedQuota } from "./unguarded-quota.ts";

interface QuotaOptions {
  /** A negative value means that only the disk limits the size. */
  readonly quotaBytes: number;
  readonly sizeBytes: () => Promise<number>;
  /** Rejects with `DataDirError` if the member's folder no longer exists. */
  readonly room: () => Promise<PutRoom>;
  readonly heap: HeapUse;
  /** Counts all existing keys. */
  readonly countKeys?: () => KeyTotals;
  /** Whether the store is compacted at its current revision. */
  readonly isCompacted?: () => boolean;
  /**
   * Called once if the folder no longer exists. Anything that the member wrote from then on would
   * be lost.
   */
  readonly onLost: (error: DataDirError) => void;
  /** Called after each measurement, and when the alarm is raised. */
  readonly onLook?: () => void;
  /** Called after each measurement that finds the disk nearly full. Frees space that the member does not need. */
  readonly onDiskShort?: () => void;
  readonly clock: Clock;
  readonly logger: Logger;
}

/** Interval between measurements. In between, the sizes of accepted requests are added up. */
const MEASURE_MS = 1_000;
/** The alarm is cleared only below this share of the quota, so that it does not flap. */
const CLEAR_SHARE = 0.95;
/**
 * Worst-case disk bytes per request byte until the next measurement. This covers the logs and
 * databases of three members on one disk (measured: 5), plus clean-up.
 */
const DISK_BYTES_PER_BYTE = 8;
/**
 * The disk counts as nearly full if its free space is below this multiple of the space needed to
 * clear the alarm.
 */
const SHORT_TIMES = 2;
/** A store that holds only the tombstones of its last revision counts as at most this share of the quota. */
const EMPTIED_SHARE = 0.9;

export class Quota {
  readonly #options: QuotaOptions;
  readonly #plain: UnguardedQuota;
  #measuredBytes = 0;
  /** The part of the size that counts towards the quota. */
  #chargedBytes = 0;
  #room: PutRoom = { freeBytes: Infinity, totalBytes: Infinity };
  /**
   * Bytes that may be accepted until the next measurement, and bytes accepted since the last
   * measurement.
   */
  #leftBytes = 0;
  #admittedBytes = 0;
  #alarmed = false;
  /** True if this member or another one has no space left. Then no member accepts requests that need space. */
  #shut = false;
  #isShutByAll = false;
  /**
   * The largest request that was refused since the alarm was raised. The alarm is cleared only when
   * there is enough space for it.
   */
  #refusedBytes = 0;
  #measuring: Promise<void> | undefined;
  #timer: Timer | undefined;
  #closed = false;

  constructor(options: QuotaOptions) {
    this.#options = options;
    this.#plain = new UnguardedQuota(options.heap);
  }

  /** Measures once, and then every second until `close`. */
  async start(): Promise<void> {
    await this.#measure();
    this.#schedule();
  }

  close(): void {
    this.#closed = true;
    this.#timer?.cancel();
  }

  get sizeBytes(): number {
    return this.#measuredBytes;
  }

  /** `availableBytes` is what writes can still take. Undefined without a disk. */
  get disk(): { readonly availableBytes: number; readonly totalBytes: number } | undefined {
    const { freeBytes, totalBytes } = this.#room;
    if (totalBytes === Infinity) return undefined;
    const availableBytes = Math.max(0, Math.floor(freeBytes - reserveBytesOf(this.#room)));
    return { availableBytes, totalBytes };
  }

  get heap(): HeapUse {
    return this.#options.heap;
  }

  get isAlarmed(): boolean {
    return this.#alarmed;
  }

  /** Whether the alarm is raised although the data is within the quota, because the disk is full. */
  get isAlarmedByDisk(): boolean {
    return this.#alarmed && this.#fitsQuota && !this.#fitsDisk;
  }

  /**
   * The cause of rejected writes, if it lies in this member's own data and the quota does not show
   * it. Undefined while writes are accepted.
   */
  get shortage(): Shortage | undefined {
    if (!this.#shut) return undefined;
    if (this.#isHeapShort) return "heap";
    return this.#isDiskShort && this.#freeIfEmpty >= bytesNeededToResume(this.#room)
      ? "disk"
      : undefined;
  }

  get #freeIfEmpty(): number {
    return this.#room.freeBytes + this.#measuredBytes + (this.#room.derivedBytes ?? 0);
  }

  get #isHeapShort(): boolean {
    return this.heap.usedBytes() > this.heap.limitBytes * CLEAR_SHARE;
  }

  get #isDiskShort(): boolean {
    return this.#room.freeBytes < SHORT_TIMES * bytesNeededToResume(this.#room);
  }

  /** Sets whether a cluster-wide alarm is on. Such an alarm stops writes on this member, too. */
  setAlarmOfAll(isOn: boolean): void {
    this.#isShutByAll = isOn;
    this.#shut = isOn || this.#alarmed;
  }

  /** Called when an operator has disarmed the alarm. Writes are accepted again, and may raise the alarm again. */
  disarm(): void {
    this.#alarmed = false;
    this.#refusedBytes = 0;
    this.#shut = this.#isShutByAll;
  }

  /** Raises the alarm if the state is over its limit on the heap. Cheap enough for every batch of entries. */
  checkHeap(): void {
    if (this.heap.usedBytes() > this.heap.limitBytes) this.#raiseAlarm();
  }

  /** Throws `StoreError` "database space exceeded" if there is no space for `costBytes`. */
  admit(costBytes: number): void {
    if (costBytes === 0) return;
    const bytes = this.#admittedBytes + costBytes;
    if (!this.#shut && bytes <= this.#leftBytes) {
      this.#admittedBytes = bytes;
      // The estimate is pessimistic, so the size is measured again before a request is rejected.
      if (bytes > this.#leftBytes / 2) void this.#measure();
      return;
    }
    if (this.#alarmed || !this.#shut) this.#refuse(costBytes);
    throw new StoreError("noSpace");
  }

  /** Like `admit`, for a client without access to guarded keys. Never raises the alarm by itself. */
  admitPlain(costBytes: number, heapBytes: number): void {
    if (costBytes === 0) return;
    this.#plain.admit(costBytes, heapBytes);
    if (this.#plain.wantsMeasurement) void this.#measure();
    if (this.#admittedBytes + costBytes > this.#leftBytes) throw new StoreError("noSpace");
    this.admit(costBytes);
  }

  /**
   * Ignores a request that would not even fit into an empty store, because it does not show that
   * this store is full.
   */
  #refuse(costBytes: number): void {
    const { quotaBytes } = this.#options;
    if (quotaBytes >= 0 && costBytes > quotaBytes * CLEAR_SHARE) return;
    if (this.#diskBytesFor(costBytes) > this.#freeIfEmpty) return;
    this.#refusedBytes = Math.max(this.#refusedBytes, costBytes);
    this.#raiseAlarm();
  }

  /** The free space that the disk needs for a request to be accepted. */
  #diskBytesFor(costBytes: number): number {
    return reserveBytesOf(this.#room) + costBytes * DISK_BYTES_PER_BYTE;
  }

  /** Returns a negative number if less than the disk's reserve is free. */
  #measureRemainingBytes(): number {
    const { quotaBytes } = this.#options;
    const ofQuota = quotaBytes < 0 ? Infinity : quotaBytes - this.#chargedBytes;
    const ofDisk = this.#room.freeBytes - reserveBytesOf(this.#room);
    // A fast writer must not fill the log's own disk between two measurements.
    const ofLog = (this.#room.logFreeBytes ?? Infinity) / 2;
    return Math.min(ofQuota, ofDisk / DISK_BYTES_PER_BYTE, ofLog);
  }

  #raiseAlarm(): void {
    if (this.#alarmed) return;
    this.#alarmed = true;
    this.#shut = true;
    this.#options.onLook?.();
    this.#options.logger.warn("no space: writes are refused until there is enough space again", {
      sizeBytes: this.#measuredBytes,
      quotaBytes: this.#options.quotaBytes,
      diskFreeBytes: this.#room.freeBytes,
      heapBytes: this.heap.usedBytes(),
      heapLimitBytes: this.heap.limitBytes,
    });
  }

  get #hasRoomAgain(): boolean {
    return this.#fitsQuota && this.#fitsDisk && !this.#isHeapShort;
  }

  get #fitsQuota(): boolean {
    const { quotaBytes } = this.#options;
    return quotaBytes < 0 || this.#chargedBytes + this.#refusedBytes <= quotaBytes * CLEAR_SHARE;
  }

  get #fitsDisk(): boolean {
    const neededBytes = Math.max(
      bytesNeededToResume(this.#room),
      this.#diskBytesFor(this.#refusedBytes),
    );
    return this.#room.freeBytes >= neededBytes;
  }

  #schedule(): void {
    if (this.#closed) return;
    const { clock } = this.#options;
    this.#timer = clock.schedule(untilNextPeriod(clock, MEASURE_MS), () => {
      void this.#measure().then(() => this.#schedule());
    });
  }

  #measure(): Promise<void> {
    this.#measuring ??= this.#measureNow().finally(() => {
      this.#measuring = undefined;
    });
    return this.#measuring;
  }

  /** Never rejects: an old measurement is better than none. */
  async #measureNow(): Promise<void> {
    const { sizeBytes, room, quotaBytes, logger } = this.#options;
    const countedBytes = this.#admittedBytes;
    const updatePlain = this.#plain.beginMeasurement();
    try {
      [this.#measuredBytes, this.#room] = await Promise.all([sizeBytes(), room()]);
    } catch (error) {
      if (this.#closed) return;
      if (error instanceof DataDirError) {
        this.close();
        return this.#options.onLost(error);
      }
      return logger.warn("store size not measured", { error: errorText(error) });
    }
    // The measurement may not include requests that were accepted while it was running, so they
    // still count.
    this.#admittedBytes -= countedBytes;
    const totals = this.#options.countKeys?.();
    // Only a compaction at a later revision frees the last tombstones, and that revision needs a put.
    const isEmptied = totals?.keys === 0 && this.#options.isCompacted?.() === true;
    const emptiedBytes = Math.max(0, EMPTIED_SHARE * quotaBytes - this.#refusedBytes);
    this.#chargedBytes = Math.min(this.#measuredBytes, isEmptied ? emptiedBytes : Infinity);
    this.#leftBytes = this.#measureRemainingBytes();
    updatePlain({ sizeBytes: this.#measuredBytes, quotaBytes, room: this.#room, totals });
    // The alarm is raised even without a refused request, because other members may accept writes
    // that fit into their larger quotas.
    if (this.#leftBytes < 0) this.#raiseAlarm();
    this.checkHeap();
    if (this.#alarmed && this.#hasRoomAgain) {
      this.disarm();
      logger.info("there is enough space again: writes are accepted", {
        sizeBytes: this.#measuredBytes,
        diskFreeBytes: this.#room.freeBytes,
      });
    }
    this.#options.onLook?.();
    // A large refused request can need more space than the disk lacks by the usual measure.
    if ((this.#isDiskShort || this.isAlarmedByDisk) && !this.#closed) {
      this.#options.onDiskShort?.();
    }
  }
}
