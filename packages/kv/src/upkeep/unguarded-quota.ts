/**
 * Limits how much of the quota, disk and heap may be filled by clients that cannot access guarded
 * keys. Their writes are refused before the store is full, and without an alarm. The rest stays
 * free for the owners of the guarded keys. Deletions are always accepted, so the share leaves room
 * for them. The decision is made before a request enters the log, and has no effect on apply.
 */
import { type DiskReserve, reserveBytesOf } from "@sagong/base";
import { tombstoneBytesOf } from "../backend/disk-budget.ts";
import { StoreError } from "../errors/store-error.ts";
import type { KeyTotals } from "../mvcc/keys/index-entry.ts";
import type { HeapUse } from "./heap-use.ts";

export interface SpaceMeasurement {
  readonly sizeBytes: number;
  /** A negative value means that only the disk limits the size. */
  readonly quotaBytes: number;
  readonly room: DiskReserve;
  /** All existing keys. Default: none. */
  readonly totals?: KeyTotals | undefined;
}

const QUOTA_SHARE = 3 / 4;
/** Share of the heap limit. */
const HEAP_SHARE = 1 / 2;
/**
 * Free disk space that must remain, as a multiple of the reserve. Below three reserves, a disk
 * counts as nearly full.
 */
const DISK_RESERVES = 4;
/**
 * Fraction of the remaining share that a member may admit between two measurements. Several members
 * accept writes at once, and each byte is on disk more than once.
 */
const STEP_SHARE = 1 / 8;

export class UnguardedQuota {
  readonly #heap: HeapUse;
  #leftBytes = 0;
  #admittedBytes = 0;
  #admittedHeapBytes = 0;

  constructor(heap: HeapUse) {
    this.#heap = heap;
  }

  /** Whether enough writes were admitted that the store should be measured again. */
  get wantsMeasurement(): boolean {
    return (
      this.#admittedBytes > this.#leftBytes / 2 || this.#admittedHeapBytes > this.#heapLeftBytes / 2
    );
  }

  /** Throws `StoreError` "database space exceeded" if the share has no room for the request. */
  admit(costBytes: number, heapBytes: number): void {
    const bytes = this.#admittedBytes + costBytes;
    const onHeap = this.#admittedHeapBytes + heapBytes;
    if (bytes > this.#leftBytes || onHeap > this.#heapLeftBytes) throw new StoreError("noSpace");
    this.#admittedBytes = bytes;
    this.#admittedHeapBytes = onHeap;
  }

  /**
   * Returns a function that receives the measurement's result. Requests admitted in the meantime
   * still count.
   */
  beginMeasurement(): (measured: SpaceMeasurement) => void {
    const [bytes, heapBytes] = [this.#admittedBytes, this.#admittedHeapBytes];
    return ({ sizeBytes, quotaBytes, room, totals }) => {
      this.#admittedBytes -= bytes;
      this.#admittedHeapBytes -= heapBytes;
      const ofQuota = quotaBytes < 0 ? Infinity : quotaBytes * QUOTA_SHARE - sizeBytes;
      const ofDisk = room.freeBytes - DISK_RESERVES * reserveBytesOf(room);
      const forDeletions = totals ? tombstoneBytesOf(totals) : 0;
      this.#leftBytes = Math.min(ofQuota - forDeletions, ofDisk) * STEP_SHARE;
    };
  }

  get #heapLeftBytes(): number {
    return (this.#heap.limitBytes * HEAP_SHARE - this.#heap.usedBytes()) * STEP_SHARE;
  }
}
