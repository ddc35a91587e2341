/**
 * A leader's replication to its followers (Raft §5.3, §5.4.2). Sends as many appends as each
 * follower's window allows, tracks each follower's progress, and finds the entries that a majority
 * has. Progress is tracked only while this member leads. At other times, all methods do nothing.
 */
import type { RaftConfig } from "./raft-config.ts";
import type { Configuration } from "./configuration.ts";
import type { DiskWriteDurations } from "./disk-waits.ts";
import type { RaftLog } from "./log.ts";
import type { AppendResponse, HeartbeatResponse, Message } from "./message.ts";
import { Progress } from "./progress.ts";
import { markDelayedFollowers } from "./idle-follower.ts";
import type { LogIndex, NodeId, Term } from "./types.ts";

/** The leader's state that replication uses. */
export interface Leader {
  readonly id: NodeId;
  readonly term: Term;
  readonly config: RaftConfig;
  readonly log: RaftLog;
  readonly configuration: Configuration;
  readonly diskWaits: DiskWriteDurations;
  send(message: Message): void;
}

export class Replication {
  readonly progress: Map<NodeId, Progress> = new Map();
  readonly #leader: Leader;
  /** Appends since the last tick. */
  #appends = 0;

  constructor(leader: Leader) {
    this.#leader = leader;
  }

  begin(): void {
    const { configuration, id } = this.#leader;
    for (const peer of configuration.peers(id)) this.#addFollower(peer);
  }

  /**
   * Resets the progress of a follower that has lost its log. The follower's rejoin request does not
   * count as a response, so `silentTicks` is unchanged.
   */
  restart(id: NodeId): void {
    const before = this.progress.get(id);
    if (before) this.#addFollower(id).silentTicks = before.silentTicks;
  }

  /**
   * Adapts to a membership change: new members are sent entries. Removed members are sent the entry
   * that removes them, and are then forgotten.
   */
  applyConfChange(): void {
    const { configuration, id } = this.#leader;
    for (const [peer, progress] of this.progress) {
      if (configuration.has(peer)) continue;
      progress.isDelayed = false;
      this.#sendAll(peer, progress);
      this.#sendCommitTo(peer, progress);
      this.progress.delete(peer);
    }
    for (const peer of configuration.peers(id)) {
      if (this.progress.has(peer)) continue;
      this.#sendOne(peer, this.#addFollower(peer));
    }
  }

  /** The voter with the longest matching log; undefined if the leader is the only voter. */
  mostAdvancedVoter(): NodeId | undefined {
    const { configuration, id } = this.#leader;
    const voters = configuration.voters.filter((voter) => voter !== id);
    return voters.toSorted((a, b) => this.#matchOf(b) - this.#matchOf(a))[0];
  }

  #addFollower(peer: NodeId): Progress {
    const { config, log } = this.#leader;
    const limits = { messages: config.maxInflightMessages, bytes: config.maxInflightBytes };
    const progress = new Progress(log.lastIndex + 1, limits);
    // Allow twice as long for the first answer. The connection may be new, and the follower may
    // still be writing its vote to disk.
    progress.silentTicks = -config.electionTicks;
    this.progress.set(peer, progress);
    return progress;
  }

  end(): void {
    this.progress.clear();
  }

  broadcast(): void {
    this.#appends++;
    for (const [to, progress] of this.progress) this.#sendAll(to, progress);
  }

  // ── Followers that receive appends late (idle-follower.ts) ──────────────────────────────────────────

  /**
   * Called once per tick. Counts how long each follower has been silent, and chooses again which
   * followers to delay. Sends held entries to followers that are no longer delayed.
   */
  tick(): void {
    for (const progress of this.progress.values()) {
      progress.silentTicks++;
      progress.isAsked = false;
    }
    const isBusy = this.#appends >= this.#leader.config.idleFollowers.appendsATick;
    this.#appends = 0;
    const before = [...this.progress].filter(([, { isDelayed }]) => isDelayed);
    markDelayedFollowers(this.progress, { isBusy, configuration: this.#leader.configuration });
    for (const [to, progress] of before) this.#sendAll(to, progress);
  }

  /** Whether entries are held back for a follower. */
  get hasHeld(): boolean {
    for (const progress of this.progress.values())
      if (this.#hasDelayedEntries(progress)) return true;
    return false;
  }

  /** Sends the entries that are held back: they have waited long enough. */
  sendDelayedEntries(): void {
    for (const [to, progress] of this.progress)
      if (this.#hasDelayedEntries(progress)) this.#stopDelaying(to, progress);
  }

  /**
   * Called when clients use member `id`. Appends to that member are not delayed again until it
   * reports that it is idle.
   */
  markActive(id: NodeId): void {
    const progress = this.progress.get(id);
    if (!progress?.isIdle) return;
    progress.isIdle = progress.isDelayed = false;
    this.#sendAll(id, progress);
  }

  #hasDelayedEntries({ isDelayed, next }: Progress): boolean {
    return isDelayed && next <= this.#leader.log.lastIndex;
  }

  #stopDelaying(to: NodeId, progress: Progress): void {
    progress.isDelayed = false;
    this.#sendAll(to, progress);
    progress.isDelayed = progress.state === "replicate";
  }

  /** Whether the entries held back for a follower have reached the limit. */
  #isDelayLimitReached({ next }: Progress): boolean {
    const { log, config } = this.#leader;
    const { heldEntriesMax, heldBytesMax } = config.idleFollowers;
    return (
      log.lastIndex - next + 1 >= heldEntriesMax ||
      log.bytesIn(next - 1, log.lastIndex) >= heldBytesMax
    );
  }

  /**
   * Sends one append to `to`, even if it is empty. The response shows how far that member's log
   * reaches.
   */
  probe(to: NodeId): void {
    const progress = this.progress.get(to);
    if (progress) this.#sendOne(to, progress);
  }

  /** Handles the answer to an append. Returns the progress if the follower's log agrees with ours. */
  handleAppendResponse(message: AppendResponse): Progress | undefined {
    const { from } = message;
    const progress = this.progress.get(from);
    if (!progress) return undefined;
    const { log } = this.#leader;
    progress.silentTicks = 0;
    if (message.rejected) {
      const hint = log.findConflict(message.hintIndex, message.hintTerm);
      if (!progress.maybeDecrease(message.index, hint.index)) return undefined;
      if (progress.state === "replicate") progress.becomeProbe();
      this.#sendOne(from, progress);
      return undefined;
    }
    const isNew = progress.maybeUpdate(message.index);
    if (progress.match >= log.committed) progress.isCatchingUp = false;
    if (!isNew && progress.state !== "probe") {
      this.#sendAll(from, progress);
      return undefined;
    }
    if (progress.state === "probe") progress.becomeReplicate();
    else if (progress.state === "snapshot" && progress.match >= log.firstIndex - 1) {
      progress.becomeReplicate();
    }
    return progress;
  }

  /** Sends new entries as far as the window allows. */
  maybeSendAppends(to: NodeId, progress: Progress): void {
    this.#sendAll(to, progress);
  }

  /**
   * Handles the answer to a heartbeat. Unconfirmed entries may be lost, or still on their way,
   * because heartbeats overtake them. So they are not repeated. An empty append follows them
   * instead, and its answer shows what the follower lacks.
   */
  handleHeartbeatResponse({ from, idle: isIdle, stalled = false }: HeartbeatResponse): void {
    const progress = this.progress.get(from);
    if (!progress) return;
    if (!isIdle) this.markActive(from);
    progress.isIdle = isIdle;
    progress.isStalled = stalled;
    progress.silentTicks = 0;
    if (this.#hasDelayedEntries(progress) || progress.state === "snapshot") return;
    const { lastIndex } = this.#leader.log;
    if (progress.match >= lastIndex && progress.state === "replicate") return;
    if (!progress.isPaused && progress.next <= lastIndex) return this.#sendOne(from, progress);
    // Each round of reads brings an answer, and so many appends would fill the queue of a slow link.
    if (progress.isAsked) return;
    progress.isAsked = true;
    this.#sendAppend(from, progress, { isEmpty: true });
  }

  /**
   * Returns the highest index that may be committed by counting replicas. A majority must have the
   * entry, and the entry must be from our own term.
   */
  committableIndex(): LogIndex | undefined {
    const { log, term, configuration } = this.#leader;
    const index = configuration.quorumIndex(this.#matchOf);
    // Only entries of our own term are counted. Earlier entries are committed with them (§5.4.2).
    return index > log.committed && log.termAt(index) === term ? index : undefined;
  }

  /**
   * Returns a voter's match index. For the leader itself, this is the last index on its disk
   * (thesis §10.2.1).
   */
  readonly #matchOf = (voter: NodeId): LogIndex =>
    voter === this.#leader.id ? this.#leader.log.stable : (this.progress.get(voter)?.match ?? 0);

  /** Whether a follower could be sent a newer commit index. */
  get hasUnsentCommit(): boolean {
    for (const progress of this.progress.values())
      if (this.#lacksCommit(progress) && !this.#hasDelayedEntries(progress)) return true;
    return false;
  }

  /** Whether a newer commit index could be sent to a follower that has clients. */
  get hasUnsentCommitForClients(): boolean {
    for (const progress of this.progress.values())
      if (!progress.isIdle && this.#lacksCommit(progress)) return true;
    return false;
  }

  /** Whether the follower was sent entries that are committed, and was not told so. */
  #lacksCommit({ state, sentCommit, next }: Progress): boolean {
    return state === "replicate" && sentCommit < Math.min(this.#leader.log.committed, next - 1);
  }

  /** Sends the commit index to the followers that have not received it with an append. */
  announceCommit(): void {
    for (const [to, progress] of this.progress) this.#sendCommitTo(to, progress);
  }

  #sendCommitTo(to: NodeId, progress: Progress): void {
    const { id: from, term, log } = this.#leader;
    const commit = log.committed;
    if (!this.#lacksCommit(progress)) return;
    if (this.#hasDelayedEntries(progress)) return; // The entries that are held back will carry it.
    const index = progress.next - 1;
    const logTerm = log.termAt(index);
    if (logTerm === undefined) return;
    progress.sentCommit = commit;
    this.#leader.send({ from, to, term, kind: "commit", index, logTerm, commit });
  }

  /** Called after the owner has sent a snapshot to a follower, or has failed to. */
  reportSnapshot(to: NodeId, sent: boolean): void {
    const progress = this.progress.get(to);
    if (progress?.state !== "snapshot") return;
    if (!sent) {
      progress.pendingSnapshot = 0;
      progress.isCatchingUp = false;
    }
    progress.becomeProbe();
    // Wait for the follower's next answer before sending more, so that a failed peer is not
    // flooded.
    progress.probing = true;
  }

  reportUnreachable(to: NodeId): void {
    const progress = this.progress.get(to);
    if (progress?.state === "replicate") progress.becomeProbe();
  }

  /** Sends as many appends as the window allows; none if there are no new entries. */
  #sendAll(to: NodeId, progress: Progress): void {
    if (progress.isDelayed && !this.#isDelayLimitReached(progress)) return;
    while (!progress.isPaused && progress.next <= this.#leader.log.lastIndex) {
      this.#sendOne(to, progress);
    }
  }

  #sendOne(to: NodeId, progress: Progress): void {
    if (!progress.isPaused) this.#sendAppend(to, progress, { isEmpty: false });
  }

  #sendAppend(to: NodeId, progress: Progress, { isEmpty }: { readonly isEmpty: boolean }): void {
    const { id: from, term, log, config } = this.#leader;
    const prevIndex = progress.next - 1;
    const prevTerm = log.termAt(prevIndex);
    if (prevTerm === undefined) {
      // The next entry that the follower needs is compacted: only a snapshot helps (§7).
      progress.becomeSnapshot(log.snapshot.index);
      this.#leader.send({ kind: "snapshot", from, to, term, metadata: log.snapshot });
      return;
    }
    const entries = isEmpty ? [] : log.slice(progress.next, config.maxAppendBytes);
    const last = prevIndex + entries.length;
    if (entries.length > 0) progress.onSent(last, log.bytesIn(prevIndex, last));
    else if (progress.state === "probe") progress.probing = true;
    const commit = log.committed;
    progress.sentCommit = commit;
    this.#leader.send({ kind: "append", from, to, term, prevIndex, prevTerm, entries, commit });
  }
}
