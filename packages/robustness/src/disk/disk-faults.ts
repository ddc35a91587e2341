/**
 * The current faults of a disk: switches that the fault injector sets and clears. They apply to
 * operations that begin or end while they are set. A new disk has none.
 */

/**
 * The parts of a data directory: raft's log; the database, with the identity record beside it; and
 * the database of a snapshot that is being received.
 */
export type DiskArea = "log" | "database" | "image";

/** The parts that may be on different devices. A snapshot is received beside the database. */
export type DiskDevice = "log" | "database";

export class DiskFaults {
  /** Capacity of the whole disk in bytes; undefined means unlimited. Beyond it, writes fail with ENOSPC. */
  quotaBytes: number | undefined;
  /** Data of other programs, in addition to the capacity above. The store's reserve grows with the disk's size. */
  foreignBytes = 0;
  /** Areas in which every write that needs more space fails with ENOSPC, regardless of the quota. */
  readonly full: Set<DiskArea> = new Set();
  /** Areas in which writes fail with EIO. A part of the data is then in the cache, and not on the disk. */
  readonly writeErrors: Set<DiskArea> = new Set();
  /**
   * Areas in which syncs fail with EIO. The data stays readable but never reaches the disk: the
   * next sync succeeds without writing it, as on Linux, where a failed page is marked as clean.
   */
  readonly syncErrors: Set<DiskArea> = new Set();
  /** Whether only the first sync fails. Linux reports a failure once, too. */
  failsSyncsOnce = false;
  /** Areas in which reads fail with EIO. */
  readonly readErrors: Set<DiskArea> = new Set();
  /** Areas in which syncs and durable writes report success, but leave the data in a volatile cache. */
  readonly lyingSyncs: Set<DiskArea> = new Set();
  /** Whether created, renamed and removed names stay unsynced although their folder was synced. */
  ignoresFolderSyncs = false;
  /** Factor by which all operations are slower. */
  slowdown = 1;
  /** The end of the last operation that began while the disk was slow. */
  slowUntilMs = 0;
  /** No operation ends before this simulated time. */
  stalledUntilMs = 0;
  /** No operation on a device ends before the simulated time given for that device. */
  readonly hungUntilMs: Record<DiskDevice, number> = { log: 0, database: 0 };
  /**
   * The possible results of a power loss for writes that were in progress or not synced. `sectors`:
   * each sector of 512 bytes is written completely or not at all, as on real disks. `bytes`: a
   * prefix that may end anywhere.
   */
  tearing: "sectors" | "bytes" = "sectors";

  /** The faults that keep the disk from working now. A disk that only lies works. */
  troubles(nowMs: number): string[] {
    const { full, writeErrors, syncErrors, readErrors, hungUntilMs } = this;
    const troubles: string[] = [];
    if (this.quotaBytes !== undefined || full.size > 0) troubles.push("has a full disk");
    if (writeErrors.size + syncErrors.size + readErrors.size > 0) troubles.push("has disk errors");
    if (this.slowdown > 1 || this.slowUntilMs > nowMs) troubles.push("has a slow disk");
    if (Math.max(this.stalledUntilMs, hungUntilMs.log) > nowMs) troubles.push("has a hung log");
    if (hungUntilMs.database > nowMs) troubles.push("has a hung database");
    return troubles;
  }

  /** Ends all faults. Data that was damaged, lost or not synced stays as it is. */
  clear(): void {
    this.quotaBytes = undefined;
    this.foreignBytes = 0;
    for (const areas of [
      this.full,
      this.writeErrors,
      this.syncErrors,
      this.readErrors,
      this.lyingSyncs,
    ]) {
      areas.clear();
    }
    this.failsSyncsOnce = false;
    this.ignoresFolderSyncs = false;
    this.slowdown = 1;
    this.stalledUntilMs = 0;
    this.hungUntilMs.log = this.hungUntilMs.database = 0;
    this.tearing = "sectors";
  }
}
