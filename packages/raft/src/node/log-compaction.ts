/**
 * Drops log entries that the state machine has applied (§7), except those that followers which are
 * slightly behind still need. Both a number of entries and a number of bytes limit what is kept.
 *
 * Entries of more than a minute ago are dropped earlier if a snapshot of the state is small. A
 * follower that was away for so long gets the snapshot instead, in about a second.
 *
 * On a nearly full disk, all applied entries are dropped from the disk. They stay in memory for the
 * followers, because a snapshot would need much more space on their disks.
 *
 * A leader also keeps the entries after a snapshot in memory, until the follower has caught up.
 * Otherwise a transfer that outlasts the log would be followed by another one, and so on.
 */
import type { LogIndex } from "../core/types.ts";
import type { LogStorage } from "../storage/log-storage.ts";
import type { MemberHost } from "./member-host.ts";
import { CATCH_UP_BYTES, SNAPSHOT_BYTES } from "./raft-node-options.ts";

/** Minimum time for which entries are kept if a snapshot is small. */
const RECENT_MS = 60_000;
const SMALL_SNAPSHOT_BYTES = 64 * 1024 * 1024;
/** Fewer bytes of old entries are not worth a compaction. */
const OLD_BYTES_MIN = 1024 * 1024;
/** Limits of the entries that are kept for a follower after its snapshot. */
const HELD_BYTES_MAX = 256 * 1024 * 1024;
const HELD_ENTRIES_MAX = 200_000;

export class LogCompaction {
  readonly #host: MemberHost;
  #isRunning = false;
  #nextCheckMs = 0;
  /** The last applied entry at the time of the previous `#findCompactionIndex` check. */
  #seen: LogIndex = 0;
  /** The last entry that `shrink` has dropped from the disk. */
  #shrunkTo: LogIndex = 0;
  /** The index of the last compaction. Earlier entries are in memory only if a follower needs them. */
  #compactedTo: LogIndex = 0;

  constructor(host: MemberHost) {
    this.#host = host;
  }

  /** Starts a compaction if enough entries can be dropped. */
  maybeCompact(): void {
    if (this.#isRunning) return;
    this.#releaseHeldEntries();
    const old = this.#findCompactionIndex();
    if (old === 0 && !this.#isDue()) return;
    this.#start((storage, durable) => this.#compact(storage, durable, old));
  }

  /** Drops the applied entries from the disk, unless a compaction is running. */
  shrink(): void {
    if (this.#isRunning || this.#host.raw.raft.log.applied <= this.#shrunkTo) return;
    this.#start((storage, durable) => this.#shrink(storage, durable));
  }

  /** Calls `drop` with the last index that the state machine has on disk. */
  #start(drop: (storage: LogStorage, durable: LogIndex) => Promise<void>): void {
    this.#isRunning = true;
    this.#host.tasks.run("compact", async () => {
      const durable = await this.#host.dependencies.stateMachine.flush();
      await this.#host.disk.runExclusively((storage) => drop(storage, durable));
      this.#isRunning = false;
      this.#host.wake();
    });
  }

  #releaseHeldEntries(): void {
    const { log } = this.#host.raw.raft;
    const index = this.#compactedTo;
    if (index > log.snapshot.index && index <= this.#findHeldIndex()) log.compact(index);
  }

  /** Returns the index after which followers need entries to catch up from a snapshot, or Infinity. */
  #findHeldIndex(): LogIndex {
    const { log, replication } = this.#host.raw.raft;
    const oldest = Math.max(
      log.lastIndex - HELD_ENTRIES_MAX,
      log.firstIndexWithinBytes(HELD_BYTES_MAX),
    );
    let held = Infinity;
    for (const { isCatchingUp, resumeIndex } of replication.progress.values()) {
      if (isCatchingUp && resumeIndex >= oldest) held = Math.min(held, resumeIndex);
    }
    return held;
  }

  /** The index after which the log would begin without the held entries. */
  get #baseIndex(): LogIndex {
    return Math.max(this.#compactedTo, this.#host.raw.raft.log.snapshot.index);
  }

  #isDue(): boolean {
    const { log } = this.#host.raw.raft;
    const { snapshotCount, catchUpEntries } = this.#host.options;
    const { snapshotBytes = SNAPSHOT_BYTES, catchUpBytes = CATCH_UP_BYTES } = this.#host.options;
    const index = this.#baseIndex;
    return (
      log.applied - index >= snapshotCount + catchUpEntries ||
      log.bytesIn(index, log.applied) >= snapshotBytes + catchUpBytes
    );
  }

  /**
   * Returns the index of the last old entry, or 0 if a compaction is not worthwhile. Checks once
   * per `RECENT_MS`.
   */
  #findCompactionIndex(): LogIndex {
    const { clock, snapshotBytes } = this.#host.dependencies;
    const nowMs = clock.monotonicMs();
    if (snapshotBytes === undefined || nowMs < this.#nextCheckMs) return 0;
    this.#nextCheckMs = nowMs + RECENT_MS;
    const { log } = this.#host.raw.raft;
    const old = this.#seen;
    this.#seen = log.applied;
    if (old <= this.#baseIndex) return 0;
    const bytes = log.bytesIn(this.#baseIndex, old);
    return bytes >= OLD_BYTES_MIN && snapshotBytes() <= SMALL_SNAPSHOT_BYTES ? old : 0;
  }

  async #compact(storage: LogStorage, durable: LogIndex, old: LogIndex): Promise<void> {
    const { raw, options } = this.#host;
    const { log } = raw.raft;
    const { catchUpEntries, catchUpBytes = CATCH_UP_BYTES } = options;
    const done = Math.min(durable, log.applied);
    const kept = Math.max(done - catchUpEntries, log.firstIndexWithinBytes(catchUpBytes), old);
    const index = Math.min(done, kept);
    const term = log.termAt(index);
    if (term === undefined || index <= this.#baseIndex) return;
    // The mark on disk must not move backwards: the entries before it are gone.
    if (index > this.#shrunkTo) {
      await storage.compact({ index, term, confState: log.confStateAt(index) });
    }
    this.#compactedTo = index;
    log.compact(Math.min(index, this.#findHeldIndex()));
  }

  async #shrink(storage: LogStorage, durable: LogIndex): Promise<void> {
    const { log } = this.#host.raw.raft;
    const index = Math.min(durable, log.applied);
    const term = log.termAt(index);
    if (term === undefined || index <= this.#shrunkTo) return;
    await storage.compact({ index, term, confState: log.confStateAt(index) }, { isUrgent: true });
    this.#shrunkTo = index;
  }
}
