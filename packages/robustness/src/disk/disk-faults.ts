/**
 * A disk's current faults, as switches that the fault injector sets and clears. A fault applies to
 * operations that begin or end while it is set. A new disk has no faults.
 */

/**
 * The parts of a data directory: raft's log, the database (with the identity record beside it), and
 * the database for an incoming snapshot.
 */
export type DiskArea = "log" | "database" | "image";

/** The parts that may be on different devices. A snapshot is received beside the database. */
export type DiskDevice = "log" | "database";

export class DiskFaults {
  /** Capacity of the whole disk in bytes; undefined means unlimited. Beyond it, writes fail with ENOSPC. */
  quotaBytes: number | undefined;
  /**
   * Bytes used by other programs, in addition to `quotaBytes`. They matter because the store's
   * reserve grows with the disk's size.
   */
  foreignBytes = 0;
  /** Areas in which every write that needs more space fails with ENOSPC, regardless of the quota. */
  readonly full: Set<DiskArea> = new Set();
  /**
   * Areas in which writes fail with EIO. After such a failure, part of the data is in the cache but
   * not on the disk.
   */
  readonly writeErrors: Set<DiskArea> = new Set();
  /**
   * Areas in which syncs fail with EIO. The data stays readable but never reaches the disk: the
   * next sync succeeds without writing it, as on Linux, where a failed page is marked as clean.
   */
  readonly syncErrors: Set<DiskArea> = new Set();
  /** Whether only the first sync fails. Linux also reports a failure only once. */
  failsSyncsOnce = false;
  /** Areas in which reads fail with EIO. */
  readonly readErrors: Set<DiskArea> = new Set();
  /** Areas in which syncs and durable writes report success, but leave the data in a volatile cache. */
  readonly lyingSyncs: Set<DiskArea> = new Set();
  /** Whether created, renamed and removed names stay unsynced although their folder was synced. */
  ignoresFolderSyncs = false;
  /** Factor by which all operations are slower. */
  slowdown = 1;
  /** Whether the slowdown applies only to reads, as on a disk with a write cache. */
  slowsOnlyReads = false;
  /** The end of the last operation that began while the disk was slow. */
  slowUntilMs = 0;
  /** No operation ends before this simulated time. */
  stalledUntilMs = 0;
  /** No operation on a device ends before the simulated time given for that device. */
  readonly hungUntilMs: Record<DiskDevice, number> = { log: 0, database: 0 };
  /**
   * Controls how a power loss tears writes that were in progress or not synced. `sectors`: each
   * 512-byte sector is written completely or not at all, as on real disks. `bytes`: a prefix of any
   * length is written.
   */
  tearing: "sectors" | "bytes" = "sectors";

  /**
   * Returns the faults that currently keep the disk from working. A disk that only lies about syncs
   * counts as working.
   */
  activeFaults(nowMs: number): string[] {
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
    this.slowsOnlyReads = false;
    this.stalledUntilMs = 0;
    this.hungUntilMs.log = this.hungUntilMs.database = 0;
    this.tearing = "sectors";
  }
}
