/** The free space of a disk, and the errors of a full one. */
import type { DiskArea, DiskFaults } from "./disk-faults.ts";
import { SystemError } from "./system-error.ts";

export class DiskCapacity {
  readonly #faults: DiskFaults;
  readonly #usedBytes: () => number;

  constructor(faults: DiskFaults, usedBytes: () => number) {
    this.#faults = faults;
    this.#usedBytes = usedBytes;
  }

  get totalBytes(): number {
    return (this.#faults.quotaBytes ?? Infinity) + this.#faults.foreignBytes;
  }

  /** The free space that the disk reports. The fault `full` is not visible here. */
  get freeBytes(): number {
    return Math.max(0, this.totalBytes - this.#faults.foreignBytes - this.#usedBytes());
  }

  /** Returns how many of `wantedBytes` fit on the disk. */
  bytesThatFit(area: DiskArea, wantedBytes: number): number {
    if (wantedBytes <= 0) return wantedBytes;
    if (this.#faults.full.has(area)) return 0;
    return Math.min(wantedBytes, this.freeBytes);
  }

  /** Throws ENOSPC if there is not enough space. */
  take(area: DiskArea, wantedBytes: number): void {
    if (this.bytesThatFit(area, wantedBytes) < wantedBytes)
      throw new SystemError("ENOSPC", "write");
  }
}
