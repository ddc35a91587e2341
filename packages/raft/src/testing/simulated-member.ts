/** One member of a simulated group: its RawNode, its disk and its state machine. */
import { type Random, randomBelow } from "@sagong/base";
import type { IdleFollowerLimits } from "../core/idle-follower.ts";
import { RAFT_DEFAULTS } from "../core/raft-config.ts";
import { RawNode } from "../core/raw-node.ts";
import type { Ready } from "../core/ready.ts";
import { isBehind } from "../core/rejoin-after-disk-loss.ts";
import type {
  ConfState,
  Entry,
  HardState,
  LogPosition,
  NodeId,
  SnapshotMetadata,
} from "../core/types.ts";
import { mergeEntries } from "../storage/log-storage.ts";
import type { ConfStateHistory } from "./past-groups.ts";

/** The state that all members share. */
export interface SimulatedGroup {
  readonly random: Random;
  readonly members: SimulatedMember[];
  /** The configurations that the group has had. */
  readonly past: ConfStateHistory;
  readonly idleFollowers: IdleFollowerLimits;
}

const EMPTY: HardState = { term: 0, vote: undefined, commit: 0 };
/** A new member's configuration is empty until it receives an entry or a snapshot. */
export const NOBODY: ConfState = { voters: [] };

export class SimulatedMember {
  readonly id: NodeId;
  readonly #group: SimulatedGroup;
  node: RawNode | undefined;
  /** A batch that is being written to disk. */
  writing: Ready | undefined;
  /** The entries that the state machine has applied. */
  applied: Entry[] = [];
  /** The answers collected from other members while this member has no disk. */
  answers: Map<NodeId, LogPosition> | undefined;
  rejoinPoint: LogPosition | undefined;
  /** Whether the member was removed and has stopped for good. */
  hasLeft = false;
  /** The data that a restart finds. */
  #hardState = EMPTY;
  #snapshot: SnapshotMetadata;
  /** The entries after the snapshot. */
  #log: Entry[] = [];
  /** Number of `applied` entries that are flushed. A crash may remove later ones. */
  #flushed = 0;
  #starts = 0;

  constructor(id: NodeId, confState: ConfState, group: SimulatedGroup) {
    this.id = id;
    this.#snapshot = { index: 0, term: 0, confState };
    this.#group = group;
  }

  /** Whether the member has lost its disk and has not caught up yet. */
  get isImpaired(): boolean {
    if (this.answers !== undefined) return true;
    if (this.rejoinPoint === undefined) return false;
    return isBehind(this.node?.raft.log ?? this.#end, this.rejoinPoint);
  }

  /** Whether the disk has this entry, or the member will not vote before it has the entry again. */
  keeps(index: number, term: number): boolean {
    const { answers, rejoinPoint } = this;
    if (answers || index <= this.#snapshot.index) return true;
    if (rejoinPoint && !isBehind(rejoinPoint, { lastIndex: index, lastTerm: term })) return true;
    return this.#log[index - this.#snapshot.index - 1]?.term === term;
  }

  get #end(): LogPosition {
    const last = this.#log.at(-1) ?? this.#snapshot;
    return { term: 0, lastTerm: last.term, lastIndex: last.index };
  }

  /** Starts the process with the data on disk. */
  start(): void {
    const { random, past, idleFollowers } = this.#group;
    const last = this.applied.at(-1);
    // A snapshot replaces the log if their histories differ, as in the real node.
    const place = (last?.index ?? 0) - this.#snapshot.index;
    if (last && place > 0 && this.#log[place - 1]?.term !== last.term) {
      const { index, term } = last;
      this.#snapshot = { index, term, confState: past.lastConfState(this.applied) };
      this.#log = [];
    }
    this.node = new RawNode(
      {
        ...RAFT_DEFAULTS,
        nodeId: this.id,
        random,
        maxInflightMessages: 4,
        idleFollowers,
      },
      {
        hardState: this.#hardState,
        snapshot: this.#snapshot,
        entries: [...this.#log],
        applied: this.applied.length,
      },
    );
    this.node.raft.runId = ++this.#starts * 2 ** 20;
    this.node.raft.earlyCommits.isWanted = true;
    if (this.rejoinPoint) this.node.raft.rejoin(this.rejoinPoint);
    this.node.raft.isIdle = idleFollowers !== RAFT_DEFAULTS.idleFollowers;
  }

  /** Ends the process. Some or all of the state machine's unflushed entries are lost. */
  crash(): void {
    const { random } = this.#group;
    this.node = undefined;
    // A batch that was being written may have reached the disk completely or not at all.
    if (this.writing && randomBelow(random, 2) === 0) this.write(this.writing);
    this.writing = undefined;
    const unflushed = this.applied.length - this.#flushed;
    this.applied.length = this.#flushed + randomBelow(random, unflushed + 1);
    this.#flushed = this.applied.length;
  }

  /** Empties the disk of a member whose process has ended. */
  loseDisk(): void {
    const { founders } = this.#group.past;
    const confState = founders.voters.includes(this.id) ? founders : NOBODY;
    this.#hardState = EMPTY;
    this.#snapshot = { index: 0, term: 0, confState };
    this.#log = [];
    this.applied = [];
    this.#flushed = 0;
    this.answers = new Map();
    this.rejoinPoint = undefined;
  }

  write({ hardState, entries }: Ready): void {
    if (hardState) this.#hardState = hardState;
    mergeEntries(this.#log, entries, this.#snapshot.index + 1);
  }

  /**
   * Flushes the state machine, then drops the log up to a random applied entry. Returns false if
   * there is no entry to drop.
   */
  compact(): boolean {
    const { random } = this.#group;
    if (!this.node || this.writing) return false;
    const kept = randomBelow(random, 2) * randomBelow(random, 5);
    const before = this.#snapshot.index;
    const index = Math.max(before, this.applied.length - kept);
    const term = this.applied[index - 1]?.term;
    if (term === undefined || index <= before) return false;
    this.#flushed = this.applied.length;
    this.node.raft.log.compact(index);
    this.#snapshot = this.node.raft.log.snapshot;
    this.#log = this.#log.slice(index - before);
    return true;
  }

  /**
   * Replaces the state machine's content with a snapshot. `markSnapshot()` updates the log
   * afterwards.
   */
  restoreSnapshot(applied: readonly Entry[], { index }: SnapshotMetadata): void {
    this.applied = [...applied];
    this.#flushed = index;
  }

  markSnapshot(metadata: SnapshotMetadata): void {
    this.#snapshot = metadata;
    this.#log = [];
  }
}
