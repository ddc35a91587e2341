/**
 * A running member of a raft group: one loop that feeds the pure core and carries out its effects,
 * in the order given in core/ready.ts. Everything that happens in one turn of the event loop goes
 * into one pass. While the disk works, proposals collect for the next batch (group commit). A batch
 * is one entry: the proposals of a turn are encoded, sent, checksummed and written together.
 *
 * The only await point of the loop is the log's append. Messages, ticks, reads and the application
 * of committed entries are handled in parallel. Responses that depend on the disk wait for the next
 * append. The order within a pass keeps network and disk busy while this thread computes:
 *
 *   pass        send appends ─▶ begin to write ─▶ end of turn: both are on their way
 *   next turn   apply what was committed ─▶ answer ─▶ pass
 *
 * Owns the log storage, the transport and the ticks. Drives the state machine, but does not own it.
 */
import { errorText, randomBelow, TaskGroup } from "@sagong/base";
import { ProposalRefusedError, ReadIndexRefusedError } from "../core/errors.ts";
import type { MemberChange } from "../core/configuration-change.ts";
import { isLogSlow } from "../core/disk-waits.ts";
import type { Message, Propose } from "../core/message.ts";
import { RawNode, type RestoredState } from "../core/raw-node.ts";
import type { Ready } from "../core/ready.ts";
import type { LogIndex, LogPosition, NodeId } from "../core/types.ts";
import { CommitNotices } from "./commit-notices.ts";
import { DelayedAppends } from "./delayed-appends.ts";
import { DelayedApplies } from "./delayed-applies.ts";
import { DelayedHeartbeats } from "./delayed-heartbeats.ts";
import { DiskWatch } from "./disk-watch.ts";
import { FirstElection } from "./first-election.ts";
import { SnapshotTransfers } from "./snapshot-traffic.ts";
import { LeaderTracker } from "./leader-watch.ts";
import { LogCompaction } from "./log-compaction.ts";
import { LogDisk } from "./log-disk.ts";
import type { MemberHost } from "./member-host.ts";
import { PendingApplies } from "./pending-applies.ts";
import {
  EARLY_COMMIT_WRITES,
  raftConfig,
  type RaftNodeDependencies,
  type RaftNodeOptions,
} from "./raft-node-options.ts";
import type { RaftNode, RaftStatus } from "./raft-node.ts";
import type { RaftView } from "./raft-view.ts";
import { ReadWaiters } from "./read-waiters.ts";
import { matchLogWithState } from "./match-log-with-state.ts";
import { PassScheduler } from "./pass-scheduler.ts";
import { Ticker } from "./ticker.ts";
import { WaitingProposals } from "./waiting-proposals.ts";

/**
 * With fewer bytes in flight than this (a dozen small requests), waiting for a larger batch is not
 * worthwhile.
 */
const LITTLE_BYTES = 4_096;
/** The handshakes of TCP, TLS, HTTP/2 and the stream, and the way of the first message. */
const RECONNECT_ROUND_TRIPS = 4.5;

export async function startRaftNode(
  options: RaftNodeOptions,
  dependencies: RaftNodeDependencies,
): Promise<RaftNode> {
  const node = new Node(options, dependencies, await matchLogWithState(dependencies));
  node.start();
  return node;
}

class Node implements RaftNode, MemberHost {
  readonly options: RaftNodeOptions;
  readonly dependencies: RaftNodeDependencies;
  readonly raw: RawNode;
  readonly disk: LogDisk;
  readonly applies: PendingApplies;
  readonly tasks: TaskGroup;
  readonly #passes: PassScheduler;
  readonly #notices: CommitNotices;
  readonly #held: DelayedAppends;
  readonly #delayedApplies: DelayedApplies;
  readonly #heartbeats: DelayedHeartbeats;
  readonly #snapshots: SnapshotTransfers;
  readonly #compaction: LogCompaction;
  readonly #firstElection = new FirstElection(this);
  readonly #diskWatch = new DiskWatch(this);
  readonly #leaderWatch = new LeaderTracker();
  readonly #fatalListeners = new Set<(error: unknown) => void>();
  readonly #removalListeners = new Set<() => void>();
  readonly #reads: ReadWaiters;
  readonly #proposals: WaitingProposals;
  readonly #closing = new AbortController();
  /** The last message of each peer, kept while this member does not take part yet. */
  #earlyMessages: Map<NodeId, Message> | undefined;
  readonly #ticker = new Ticker(this, this.#diskWatch, () => this.#runPass());
  #lastWriteMs = 0;
  #isStopped = false;

  constructor(
    options: RaftNodeOptions,
    dependencies: RaftNodeDependencies,
    restored: RestoredState,
  ) {
    const { stateMachine, random, defer, clock } = dependencies;
    const pass = (): void => this.guard(() => this.#runPass());
    this.options = options;
    this.dependencies = dependencies;
    this.tasks = new TaskGroup((error) => this.fatal(error));
    this.raw = new RawNode(raftConfig(options, random), restored);
    if (options.rejoinPoint) this.raw.raft.rejoin(options.rejoinPoint);
    this.#earlyMessages = options.awaitsAdmission ? new Map() : undefined;
    this.disk = new LogDisk(dependencies);
    this.raw.raft.diskWaits = this.#diskWatch;
    this.applies = new PendingApplies(stateMachine, defer, () => this.#applyGuarded());
    this.#passes = new PassScheduler(dependencies, pass);
    const { heldMs } = this.raw.raft.config.idleFollowers;
    this.#notices = new CommitNotices(clock, { idleMs: heldMs, onDue: pass });
    this.#held = new DelayedAppends(clock, heldMs, () => this.#releaseHeldAppends());
    this.#heartbeats = new DelayedHeartbeats(clock, (messages) =>
      this.guard(() => this.dependencies.transport.send(messages)),
    );
    this.#delayedApplies = new DelayedApplies(clock, () => this.#applyGuarded());
    this.#snapshots = new SnapshotTransfers(this);
    this.#compaction = new LogCompaction(this);
    // Late answers to a former process must not match this one's requests for votes and reads.
    const runId = randomBelow(random, 2 ** 32) * 2 ** 20 + 1;
    this.raw.raft.runId = runId;
    this.#reads = new ReadWaiters(runId);
    this.#proposals = new WaitingProposals(dependencies);
  }

  get isStopped(): boolean {
    return this.#isStopped;
  }

  get closing(): AbortSignal {
    return this.#closing.signal;
  }

  start(): void {
    this.dependencies.transport.start({
      receive: (message) => this.#receive(message),
      receiveSnapshot: (snapshot) => {
        if (this.#earlyMessages)
          return Promise.reject(new Error("this member has not joined the cluster yet"));
        return this.#snapshots.receive(snapshot);
      },
      isRemoved: (id) => this.dependencies.isRemoved?.(id) ?? false,
      mayLeave: (id) => this.dependencies.mayLeave?.(id) ?? false,
      removed: () => {
        for (const listener of this.#removalListeners) listener();
      },
      streamEnded: () => this.#ticker.stayAwake(),
      unreachable: (peer) => {
        this.#ticker.stayAwake();
        const reconnectMs = RECONNECT_ROUND_TRIPS * this.#roundTripMs(peer);
        this.raw.raft.reportUnreachable(peer, Math.floor(reconnectMs / this.options.heartbeatMs));
        // A peer still counts as reachable if a full queue has dropped a message.
        if (!this.dependencies.transport.isReachable(peer)) this.#leaderWatch.onUnreachable(peer);
      },
      // Callers that wait for a reachable leader are notified as if the leader had changed.
      reachable: (peer) => {
        if (peer === this.#leaderWatch.leader) this.#leaderWatch.notify(this.status());
      },
    });
    if (!this.#earlyMessages) this.#joinGroup();
  }

  admit(point?: LogPosition): void {
    const early = this.#earlyMessages;
    if (!early || this.#isStopped) return;
    this.#earlyMessages = undefined;
    if (point) this.raw.raft.rejoin(point);
    this.#joinGroup();
    for (const message of early.values()) this.#receive(message);
  }

  handleRejoin(id: NodeId): LogPosition {
    return this.raw.raft.handleRejoin(id);
  }

  #joinGroup(): void {
    this.dependencies.transport.reconnect?.();
    this.#ticker.start();
    // A single member has nobody to wait for.
    const { raft } = this.raw;
    if (raft.configuration.isAlone(raft.id)) raft.campaign();
    this.#firstElection.campaign();
    this.wake();
  }

  propose(data: Uint8Array): number | undefined {
    if (this.#isStopped) throw new ProposalRefusedError("closed", "this member is closed");
    const { leader, term } = this.raw.raft;
    if (leader === undefined) {
      throw new ProposalRefusedError("no-leader", "there is no leader to propose to");
    }
    const { transport } = this.dependencies;
    if (leader !== this.options.nodeId && !transport.isReachable(leader)) {
      throw new ProposalRefusedError("no-leader", "the leader cannot be reached");
    }
    this.#proposals.enterTerm(term);
    const isBound = leader === this.options.nodeId || transport.bindsProposals?.(leader);
    this.#proposals.add(data, !isBound);
    this.#wakeSoon();
    return isBound ? term : undefined;
  }

  proposeChange(change: MemberChange, context: Uint8Array): void {
    const { raft } = this.raw;
    const { appliedIndex } = this.dependencies.stateMachine;
    // The caller has checked the change against the state machine, which may lack a change that
    // raft already uses.
    if (this.#isStopped || raft.log.hasChangeIn(appliedIndex, raft.log.applied)) {
      throw new ProposalRefusedError(
        "change-under-way",
        "another change of the group is under way",
      );
    }
    this.raw.proposeChange(change, context);
    this.wake();
  }

  matchOf(id: NodeId): LogIndex | undefined {
    return this.raw.raft.replication.progress.get(id)?.match;
  }

  connectedMs(id: NodeId): number | undefined {
    const { transport, clock } = this.dependencies;
    const sinceMs = transport.reachableSinceMs(id);
    return sinceMs === undefined ? undefined : clock.monotonicMs() - sinceMs;
  }

  readIndex(): Promise<LogIndex> {
    if (this.#isStopped) return Promise.reject(new ReadIndexRefusedError("this member is closed"));
    this.#wakeSoon();
    return this.#reads.wait();
  }

  async transferLeadership(target: NodeId): Promise<void> {
    const { clock } = this.dependencies;
    const taken = this.#leaderWatch.waitForLeader(target, {
      clock,
      timeoutMs: this.options.electionMs,
    });
    this.#ticker.catchUp();
    this.raw.raft.transferLeadership(target);
    this.wake();
    await taken;
  }

  inspect(): RaftView {
    return this.raw.raft;
  }

  shrinkLog(): void {
    if (!this.#isStopped && !this.#snapshots.isInstalling) this.#compaction.shrink();
  }

  status(): RaftStatus {
    const { role, term, leader, log } = this.raw.raft;
    return {
      nodeId: this.options.nodeId,
      role,
      term,
      leaderId: leader,
      commitIndex: log.committed,
      appliedIndex: this.dependencies.stateMachine.appliedIndex,
      lastIndex: log.lastIndex,
    };
  }

  diskStalledMs(): number {
    return this.#diskWatch.stalledMs;
  }

  onLeaderChange(listener: (status: RaftStatus) => void): () => void {
    return this.#leaderWatch.add(listener);
  }

  onFatal(listener: (error: unknown) => void): () => void {
    this.#fatalListeners.add(listener);
    return () => this.#fatalListeners.delete(listener);
  }

  onRemoved(listener: () => void): () => void {
    this.#removalListeners.add(listener);
    return () => this.#removalListeners.delete(listener);
  }

  async close(): Promise<void> {
    this.#stop(new Error("this member is closed"));
    await this.dependencies.transport.close();
    await this.tasks.settled();
    await this.dependencies.storage.close();
  }

  // ── The loop ─────────────────────────────────────────────────────────────────────────────────

  wake(): void {
    if (!this.#isStopped) this.#passes.scheduleNextTurn();
  }

  #wakeSoon(): void {
    if (this.#isStopped) return;
    const { log } = this.raw.raft;
    const underWay = this.#proposals.bytes + log.bytesIn(log.committed, log.lastIndex);
    this.#passes.scheduleSoon({ isMuch: underWay > LITTLE_BYTES });
  }

  /** One pass: feeds collected proposals, sends messages, starts the disk if it is idle, and applies entries. */
  #runPass(): void {
    if (this.#isStopped) return;
    this.#ticker.catchUp();
    this.#reads.sendRequest((context) => this.raw.readIndex(context));
    this.raw.holdsCommit = this.#notices.areHeld;
    this.#feedProposals();
    let isBusy = this.#dispatch(this.raw.takeMessages());
    this.#reads.answer(this.raw.takeReads());
    if (!this.#snapshots.isInstalling) {
      if (!this.disk.isBusy && this.raw.hasReady) {
        isBusy = this.#handleReady(this.raw.ready()) || isBusy;
      }
      this.applies.add(this.raw.takeCommitted());
      // A membership change produces messages that must be sent at once.
      if (this.raw.raft.outbox.length > 0) this.wake();
    }
    const { hasUnsentCommit, hasUnsentCommitForClients, hasHeld } = this.raw.raft.replication;
    this.#notices.afterTurn(hasUnsentCommit, { hasClients: hasUnsentCommitForClients });
    this.#held.afterTurn(hasHeld);
    this.#checkLeaderChange();
    this.#apply(isBusy);
    this.#compaction.maybeCompact();
    this.#ticker.wakeIfBusy();
  }

  /**
   * Applies committed entries now or later. Network and disk writes go out at the end of this turn.
   * Entries that would delay those writes are applied in the next turn.
   */
  #apply(isBusy: boolean): void {
    const { applies } = this;
    if (applies.isEmpty) return;
    if (this.raw.raft.role === "follower" && !applies.hasChange && this.#isIdle()) {
      if (!this.#delayedApplies.tryDelay(applies.bytes)) applies.applySoon();
    } else if (isBusy && applies.bytes > LITTLE_BYTES) applies.applySoon();
    else applies.applyNow();
  }

  #releaseHeldAppends(): void {
    this.guard(() => {
      this.raw.raft.replication.sendDelayedEntries();
      this.#runPass();
    });
  }

  /** Carries out the effects. Returns true if the network or the disk got work. */
  #handleReady(ready: Ready): boolean {
    let isBusy = this.#dispatch(ready.messages);
    this.applies.add(ready.committed);
    this.#reads.answer(ready.reads);
    const { hardState, entries, afterPersist } = ready;
    if (!ready.mustSync) {
      // A commit index alone needs no sync, because the peers know it too. The index is written
      // with the next batch.
      isBusy = this.#dispatch(afterPersist) || isBusy;
      this.raw.advance();
      if (this.raw.hasReady) this.wake();
      return isBusy;
    }
    this.tasks.run("persist", async () => {
      const beganMs = this.dependencies.clock.monotonicMs();
      await this.disk.write({ hardState: hardState ?? this.raw.currentHardState, entries });
      this.#lastWriteMs = this.dependencies.clock.monotonicMs() - beganMs;
      if (this.#isStopped) return;
      this.#dispatch(afterPersist);
      this.raw.advance();
      this.guard(() => this.#runPass());
    });
    return true;
  }

  /**
   * Hands waiting proposals to the core. A leader's own proposals wait while its disk writes, and
   * form the next batch. If that write is late, the proposals stop waiting, because the followers
   * can commit them without the leader's disk. A follower forwards its proposals at once, in one
   * message per turn. Proposals also wait during a leadership transfer, or while followers are far
   * behind. A proposal always leaves the queue when it is sent, so it is in one
   * place at a time and in at most one log entry.
   */
  #feedProposals(): void {
    const { raft } = this.raw;
    this.#proposals.enterTerm(raft.term);
    const { bytes } = this.#proposals;
    if (bytes === 0) return;
    if (raft.role === "leader" && this.disk.isBusy && !isLogSlow(this.#diskWatch)) return;
    const refusal = raft.refusalOf(bytes);
    if (refusal === "no-leader") return this.#proposals.onNoLeader();
    this.#proposals.onLeader();
    // The successor of a removed leader has a later term. It gets a message, and campaigns.
    if (raft.leader === undefined) this.#proposals.dropBound();
    if (refusal !== undefined) return;
    const { earlyCommitWrites = EARLY_COMMIT_WRITES } = this.options;
    raft.earlyCommits.isWanted =
      raft.leader !== undefined &&
      this.#roundTripMs(raft.leader) > earlyCommitWrites * this.#lastWriteMs;
    const { data, isUnbound } = this.#proposals.take();
    this.raw.propose(data, isUnbound);
    if (this.#proposals.bytes > 0) this.wake();
  }

  #roundTripMs(peer: NodeId): number {
    return this.dependencies.transport.roundTripMs?.(peer) ?? 0;
  }

  /** Sends messages. Returns true if there were any. */
  #dispatch(messages: readonly Message[]): boolean {
    if (messages.length === 0) return false;
    const outgoing: Message[] = [];
    for (const message of messages) {
      if (message.kind === "snapshot") this.#snapshots.send(message);
      else if (message.kind !== "heartbeat" || !this.#heartbeats.tryDelay(message)) {
        outgoing.push(message);
      }
    }
    if (outgoing.length > 0) this.dependencies.transport.send(outgoing);
    return true;
  }

  #applyGuarded(): void {
    if (!this.#isStopped) this.guard(() => this.applies.applyNow());
  }

  #receive(message: Message): void {
    if (this.#earlyMessages) return void this.#earlyMessages.set(message.from, message);
    if (this.#isStopped || this.#snapshots.isInstalling) return;
    this.guard(() => {
      this.#ticker.catchUp();
      if (message.kind === "propose") return this.#queueForwarded(message);
      // Drop the append. The leader sends the entries again, as after a lost message.
      if (message.kind === "append" && this.#diskWatch.isStateFull) return;
      if (message.kind === "heartbeat") this.raw.raft.isIdle = this.#isIdle();
      if (message.kind === "heartbeat-response") {
        this.#heartbeats.onResponse(message, this.raw.raft.configuration);
      }
      this.raw.step(message);
    });
    this.#wakeSoon();
  }

  #isIdle(): boolean {
    return this.dependencies.isIdle?.() ?? false;
  }

  /**
   * Queues forwarded proposals. Bound ones are dropped unless this member leads the term in which
   * they were sent, and their owner proposes them again. The core sees the message without its data.
   */
  #queueForwarded(message: Propose): void {
    const { role, term } = this.raw.raft;
    this.#notices.onForwarded();
    this.raw.raft.onForwarded(message);
    this.#proposals.enterTerm(term);
    const isInTerm = role === "leader" && message.term === term;
    if (isInTerm || message.isUnbound) this.#proposals.addForwarded(message);
    const isLeading = role === "leader" && message.term <= term;
    if (!isLeading) this.raw.step({ ...message, data: [] });
  }

  #checkLeaderChange(): void {
    const { leader, term } = this.raw.raft;
    const change = this.#leaderWatch.update(leader, term);
    if (change === "nothing") return;
    if (change === "leader") {
      this.#reads.rejectSent(new ReadIndexRefusedError("the leader changed"));
    }
    const status = this.status();
    const resigned = this.raw.raft.takeResignation();
    this.dependencies.logger.info("leader changed", {
      leader: leader?.toString(16),
      term,
      role: status.role,
      ...(resigned && { resigned }),
    });
    this.#leaderWatch.notify(status);
  }

  // ── Ends ─────────────────────────────────────────────────────────────────────────────────────

  guard(action: () => void): void {
    try {
      action();
    } catch (error) {
      this.fatal(error);
    }
  }

  fatal(error: unknown): void {
    if (this.#isStopped) return;
    this.dependencies.logger.error("member stops itself", { error: errorText(error) });
    this.#stop(error);
    for (const listener of this.#fatalListeners) listener(error);
  }

  #stop(error: unknown): void {
    if (this.#isStopped) return;
    this.#isStopped = true;
    this.disk.stop();
    this.#ticker.stop();
    this.#firstElection.stop();
    this.#notices.stop();
    this.#held.stop();
    this.#delayedApplies.stop();
    this.#heartbeats.stop();
    this.#closing.abort(error);
    this.#reads.rejectAll(new ReadIndexRefusedError("this member is closed", { cause: error }));
    this.#proposals.clear();
    this.applies.clear();
  }
}
