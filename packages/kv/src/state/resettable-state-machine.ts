/**
 * A state machine whose state can be discarded and restored from another member. Meanwhile, this
 * member continues to store its log, to acknowledge entries and to vote (docs/design/consensus.md):
 *
 *     applying ──hold──▶ held: entries wait ──a snapshot, then the waiting entries──▶ applying
 *
 * F1 entries wait in order and without a gap after the point F. A snapshot is accepted if it is
 *    from F or later, and if its last entry is in this member's log. So the log knows every entry
 *    that the database reports as applied.
 * F2 while entries are held, this member provides no snapshots, and its log is not truncated.
 */
import type {
  ConfState,
  Entry,
  LogIndex,
  SnapshotMetadata,
  StateMachine,
  StateMachineSnapshot,
  Term,
} from "@sagong/raft";
import type { KvStateMachine } from "./kv-state-machine.ts";

interface ResettableStateMachineOptions {
  readonly machine: Pick<KvStateMachine, keyof StateMachine>;
  /**
   * Defined if there is no state. Raft's log begins at this point, so a snapshot must be at least
   * this recent.
   */
  readonly emptyBefore?: SnapshotMetadata | undefined;
  /** Runs a callback in the next turn of the event loop. */
  readonly defer: (callback: () => void) => void;
}

/** Maximum size of the waiting entries. If there are more, they are dropped, and a later snapshot is needed. */
const HELD_BYTES_MAX = 256 * 1024 * 1024;
/** Maximum size of the entries that are applied in one turn, as in raft. */
const TURN_BYTES = 256 * 1024;

export class ResettableStateMachine implements StateMachine {
  readonly #options: ResettableStateMachineOptions;
  readonly #machine: ResettableStateMachineOptions["machine"];
  /** The waiting entries. Undefined while entries are applied immediately. */
  #held: Entry[] | undefined;
  #heldBytes = 0;
  /** The index immediately before the first waiting entry (point F in F1). */
  #floor: LogIndex = 0;
  /** The last entry that raft has passed on. */
  #last: LogIndex = 0;
  /** Ensures that only one snapshot is installed at a time, whether it comes from raft or was requested here. */
  #installing: Promise<void> = Promise.resolve();
  /** Callbacks that wait for more entries or for the end of holding. */
  #waiting: (() => void)[] = [];
  #isClosed = false;

  constructor(options: ResettableStateMachineOptions) {
    this.#options = options;
    this.#machine = options.machine;
    if (options.emptyBefore) this.#holdFrom(options.emptyBefore.index);
  }

  get isHeld(): boolean {
    return this.#held !== undefined;
  }

  /** The lowest index that a useful snapshot must reach. */
  get floor(): LogIndex {
    return this.#floor;
  }

  get appliedIndex(): LogIndex {
    return Math.max(this.#machine.appliedIndex, this.#options.emptyBefore?.index ?? 0);
  }

  get appliedTerm(): Term {
    return this.#isEmpty ? (this.#options.emptyBefore?.term ?? 0) : this.#machine.appliedTerm;
  }

  get confState(): ConfState {
    const { emptyBefore } = this.#options;
    return this.#isEmpty && emptyBefore ? emptyBefore.confState : this.#machine.confState;
  }

  get #isEmpty(): boolean {
    return this.#machine.appliedIndex < (this.#options.emptyBefore?.index ?? 0);
  }

  /** Makes entries wait from now on, because they must not be applied to the current state. */
  holdEntries(): void {
    if (!this.#held) this.#holdFrom(Math.max(this.#machine.appliedIndex, this.#last));
  }

  #holdFrom(index: LogIndex): void {
    this.#held = [];
    this.#floor = index;
    this.#last = index;
  }

  get isPaused(): boolean {
    return this.#machine.isPaused;
  }

  get pendingRead(): Promise<unknown> | undefined {
    return this.#machine.pendingRead;
  }

  resume(): void {
    this.#machine.resume();
  }

  prepare(entries: readonly Entry[]): Promise<void> | undefined {
    return this.#held ? undefined : this.#machine.prepare(entries);
  }

  apply(entries: readonly Entry[]): void {
    if (!this.#held) {
      this.#last = entries.at(-1)?.index ?? this.#last;
      return this.#machine.apply(entries);
    }
    for (const entry of entries) {
      if (entry.index <= this.#last) continue;
      this.#held.push(entry);
      this.#heldBytes += entry.data.length;
      this.#last = entry.index;
    }
    if (this.#heldBytes > HELD_BYTES_MAX) this.#drop(this.#last);
    this.#wakeWaiters();
  }

  /** Waits until the state is restored, so that the log is not truncated too early. */
  async flush(): Promise<LogIndex> {
    while (this.#held && !this.#isClosed) await this.#waitForChange();
    return await this.#machine.flush();
  }

  openSnapshot(): Promise<StateMachineSnapshot> {
    if (!this.#held) return this.#machine.openSnapshot();
    return Promise.reject(new Error("this member is restoring its own data from other members"));
  }

  /**
   * Installs a snapshot that raft's leader has sent because this member lags far behind. It also
   * restores a discarded state.
   */
  installSnapshot(
    metadata: SnapshotMetadata,
    chunks: AsyncIterable<Uint8Array>,
    onWhole: () => Promise<void>,
  ): Promise<void> {
    return this.#runExclusively(async () => {
      await this.#machine.installSnapshot(metadata, chunks, onWhole);
      if (!this.#held) return;
      this.#drop(metadata.index);
      this.#stopHolding();
    });
  }

  /**
   * Installs the state of another member, and then applies the waiting entries. Rejects with
   * `SnapshotRefusedError` if the snapshot is incomplete. Any other error stops the member. Returns false
   * if a later snapshot is needed.
   */
  async restoreFromPeer(
    metadata: SnapshotMetadata,
    chunks: AsyncIterable<Uint8Array>,
  ): Promise<boolean> {
    while (this.#held && this.#last < metadata.index && !this.#isClosed)
      await this.#waitForChange();
    return await this.#runExclusively(async () => {
      await this.#finishBatch();
      if (!this.#held || this.#isClosed) return true;
      if (metadata.index < this.#floor) return false;
      await this.#machine.installSnapshot(metadata, chunks);
      if (metadata.index < this.#floor) return false;
      this.#drop(metadata.index);
      await this.#applyHeldEntries();
      return true;
    });
  }

  /** Ends all waits. */
  close(): void {
    this.#isClosed = true;
    this.#wakeWaiters();
  }

  /** Applies the entries in several turns, so that this member can still receive messages from its leader. */
  async #applyHeldEntries(): Promise<void> {
    while (this.#held && !this.#isClosed) {
      const share: Entry[] = [];
      let bytes = 0;
      for (const entry of this.#held) {
        if (share.length > 0 && bytes + entry.data.length > TURN_BYTES) break;
        bytes += entry.data.length;
        share.push(entry);
      }
      if (share.length === 0) return this.#stopHolding();
      this.#machine.apply(share);
      this.#held.splice(0, share.length);
      this.#heldBytes -= bytes;
      await this.#finishBatch();
      this.#floor = this.#machine.appliedIndex;
      await new Promise<void>((resolve) => this.#options.defer(resolve));
    }
  }

  async #finishBatch(): Promise<void> {
    while (this.isPaused && !this.#isClosed) {
      if (this.pendingRead) await this.pendingRead;
      if (!this.#isClosed) this.resume();
      await new Promise<void>((resolve) => this.#options.defer(resolve));
    }
  }

  /** Removes the waiting entries up to `index`. */
  #drop(index: LogIndex): void {
    this.#held = this.#held?.filter((entry) => entry.index > index);
    this.#heldBytes = 0;
    for (const { data } of this.#held ?? []) this.#heldBytes += data.length;
    this.#floor = index;
  }

  #stopHolding(): void {
    this.#held = undefined;
    this.#heldBytes = 0;
    this.#wakeWaiters();
  }

  #runExclusively<T>(action: () => Promise<T>): Promise<T> {
    const done = this.#installing.then(action);
    this.#installing = done.then(
      () => {},
      () => {}, // The caller of the installation gets the error.
    );
    return done;
  }

  #waitForChange(): Promise<void> {
    return new Promise((resolve) => this.#waiting.push(resolve));
  }

  #wakeWaiters(): void {
    for (const look of this.#waiting.splice(0)) look();
  }
}
