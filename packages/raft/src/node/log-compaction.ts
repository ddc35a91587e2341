/**
 * Drops log entries that the state machine has applied (§7), except those that followers which are
 * slightly behind still need. Both a number of entries and a number of bytes limit what is kept.
 *
 * Entries of more than a minute ago are dropped earlier if a snapshot of the state is small. A
 * follower that was away for so long gets the snapshot instead, in about a second.
 *
 * On a nearly full disk, all applied entries are dropped from the disk. They stay in memory for the
 * followers, because a snapshot would need much more space on their disks.
 */
import type { LogIndex } from "../core/types.js";
import type { LogStorage } from "../storage/log-storage.js";
import type { MemberHost } from "./member-host.js";
import { CATCH_UP_BYTES, SNAPSHOT_BYTES } from "./raft-node-options.js";

/** Minimum time for which entries are kept if a snapshot is small. */
const RECENT_MS = 60_000;
const SMALL_SNAPSHOT_BYTES = 64 * 1024 * 1024;
/** Fewer bytes of old entries are not worth a compaction. */
const OLD_BYTES_MIN = 1024 * 1024;

export class LogCompaction {
  readonly #host: MemberHost;
  #isRunning = false;
  #nextCheckMs = 0;
  /** The last applied entry at the time of the previous `#findCompactionIndex` check. */
  #seen: LogIndex = 0;
  /** The last entry that `shrink` has dropped from the disk. */
  #shrunkTo: LogIndex = 0;

  constructor(host: MemberHost) {
    this.#host = host;
  }

  /** Starts a compaction if enough entries can be dropped. */
  maybeCompact(): void {
    if (this.#isRunning) return;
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

  #isDue(): boolean {
    const { log } = this.#host.raw.raft;
    const { snapshotCount, catchUpEntries } = this.#host.options;
    const { snapshotBytes = SNAPSHOT_BYTES, catchUpBytes = CATCH_UP_BYTES } = this.#host.options;
    const { index } = log.snapshot;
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
    if (old <= log.snapshot.index) return 0;
    const bytes = log.bytesIn(log.snapshot.index, old);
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
    if (term === undefined || index <= log.snapshot.index) return;
    // The mark on disk must not move backwards: the entries before it are gone.
    if (index > this.#shrunkTo) {
      await storage.compact({ index, term, confState: log.confStateAt(index) });
    }
    log.compact(index);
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
