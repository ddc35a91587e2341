/**
 * One member of a scenario: the pure core, a disk that loses unwritten data, and the applied
 * entries.
 */
import { seededRandom } from "@sagong/base";
import { RAFT_DEFAULTS, type RaftConfig } from "../../src/core/raft-config.ts";
import { describeEntry } from "../../src/core/describe.ts";
import type { DiskWriteDurations } from "../../src/core/disk-waits.ts";
import type { ReadAnswer } from "../../src/core/leader-reads.ts";
import type { Message } from "../../src/core/message.ts";
import { RawNode } from "../../src/core/raw-node.ts";
import type { Ready } from "../../src/core/ready.ts";
import type {
  Entry,
  HardState,
  LogIndex,
  LogPosition,
  NodeId,
  SnapshotMetadata,
  Term,
} from "../../src/core/types.ts";

/** The content of a member's disk before a scenario begins. */
export interface StoredState {
  /** The term of each entry after the compacted ones. */
  readonly terms?: readonly Term[];
  readonly term?: Term;
  readonly vote?: NodeId;
  readonly commit?: LogIndex;
  readonly compacted?: { readonly index: LogIndex; readonly term: Term };
}

export interface ScenarioConfig extends RaftConfig {
  readonly voters: readonly NodeId[];
}

export class ScenarioMember {
  readonly config: ScenarioConfig;
  node: RawNode;
  isDown = false;
  #hardState: HardState;
  #snapshot: SnapshotMetadata;
  #log: Entry[];
  #writing: Ready | undefined;
  #starts = 0;

  constructor(
    config: Pick<ScenarioConfig, "nodeId" | "voters"> & Partial<RaftConfig>,
    stored: StoredState = {},
  ) {
    const { terms = [], compacted = { index: 0, term: 0 }, vote } = stored;
    this.config = { ...RAFT_DEFAULTS, random: seededRandom(1), ...config };
    this.#snapshot = { ...compacted, confState: { voters: config.voters } };
    this.#hardState = {
      term: stored.term ?? Math.max(compacted.term, terms.at(-1) ?? 0),
      vote,
      commit: Math.max(stored.commit ?? 0, compacted.index),
    };
    this.#log = terms.map((term, i) => entryOf(compacted.index + i + 1, term));
    this.node = this.#open();
  }

  /** Role, term and known leader, as one line. */
  get role(): string {
    const { role, term, leader } = this.node.status;
    return `${role} t${term} leader=${leader ?? "none"}`;
  }

  /** The log in memory. Entries after the bar are not on disk yet. */
  get log(): string {
    const { log } = this.node.raft;
    const { snapshot, stable, lastIndex } = log;
    const part = (after: LogIndex, upTo: LogIndex): string =>
      log.range(after, upTo).map(describeEntry).join(" ");
    const compacted = snapshot.index === 0 ? "" : `(${snapshot.index}@${snapshot.term})`;
    const unwritten = lastIndex > stable ? `| ${part(stable, lastIndex)}` : "";
    const parts = [compacted, part(snapshot.index, stable), unwritten];
    return parts.filter((text) => text !== "").join(" ") || "empty";
  }

  get onDisk(): string {
    const { term, vote } = this.#hardState;
    const snapshot = this.#snapshot;
    const head = snapshot.index === 0 ? [] : [`(${snapshot.index}@${snapshot.term})`];
    return [`t${term}`, `vote=${vote ?? "none"}`, ...head, ...this.#log.map(describeEntry)].join(
      " ",
    );
  }

  /**
   * Stops the member. Everything that is not on disk is lost, including entries that the state
   * machine applied after the last snapshot.
   */
  crash(): void {
    this.isDown = true;
    this.#writing = undefined;
  }

  start(): void {
    this.isDown = false;
    this.node = this.#open();
  }

  /**
   * Restarts with an empty disk. The other members are at `point` (core/rejoin-after-disk-loss.ts).
   */
  rejoin(point: LogPosition): void {
    this.#hardState = { term: 0, vote: undefined, commit: 0 };
    this.#snapshot = { ...this.#snapshot, index: 0, term: 0 };
    this.#log = [];
    this.start();
    this.node.raft.rejoin(point);
  }

  /**
   * Begins to write the pending data. Until `endWrite`, it is not on disk, and messages that depend
   * on it wait.
   */
  beginWrite(): Ready {
    this.#writing = this.node.ready();
    return this.#writing;
  }

  /** Finishes the write and returns the messages that had to wait for it. */
  endWrite(): readonly Message[] {
    const ready = this.#writing;
    if (ready === undefined) throw new Error("nothing is being written");
    this.#writing = undefined;
    const { entries, hardState, mustSync, afterPersist } = ready;
    const [first] = entries;
    if (first) this.#log.splice(first.index - this.#snapshot.index - 1, Infinity, ...entries);
    if (hardState && mustSync) this.#hardState = hardState;
    this.node.advance();
    return afterPersist;
  }

  /** Sets how long a write has taken so far. */
  setWriteDuration(write: keyof DiskWriteDurations, ticks: number): void {
    const { raft } = this.node;
    raft.diskWaits = { ...raft.diskWaits, [write]: ticks };
  }

  tick(): void {
    for (const write of ["logTicks", "stateTicks"] as const) {
      const ticks = this.node.raft.diskWaits[write];
      if (ticks > 0) this.setWriteDuration(write, ticks + 1);
    }
    this.node.tick();
  }

  get isWriting(): boolean {
    return this.#writing !== undefined;
  }

  takeReads(): readonly ReadAnswer[] {
    return this.node.takeReads();
  }

  /**
   * Simulates that the state machine's snapshot at `index` is on disk. The log drops the entries
   * that the snapshot covers (§7).
   */
  compact(index: LogIndex): void {
    const { log } = this.node.raft;
    log.compact(index);
    const { snapshot } = log;
    this.#log = this.#log.filter((entry) => entry.index > snapshot.index);
    this.#snapshot = { ...this.#snapshot, index: snapshot.index, term: snapshot.term };
  }

  /** Handles a completely received snapshot, as node/snapshot-traffic.ts does. */
  receiveSnapshot(metadata: SnapshotMetadata, from: NodeId): "old" | "known" | "installed" {
    const isNeeded = this.node.needsSnapshot(metadata);
    const isOld = metadata.index <= this.node.status.committed;
    if (isNeeded) {
      this.#log = [];
      this.#snapshot = metadata;
      const { term, vote } = this.node.raft;
      this.#hardState = { term, vote, commit: metadata.index };
    }
    this.node.onSnapshotRestored(metadata, from);
    return isNeeded ? "installed" : isOld ? "old" : "known";
  }

  #open(): RawNode {
    const node = new RawNode(this.config, {
      hardState: this.#hardState,
      snapshot: this.#snapshot,
      entries: [...this.#log],
      applied: this.#snapshot.index,
    });
    node.raft.runId = ++this.#starts * 100;
    return node;
  }
}

export function entryOf(index: LogIndex, term: Term): Entry {
  return { index, term, kind: "normal", data: Uint8Array.of(index) };
}
