/**
 * A simulated group of RawNodes, driven by one seed. The network drops, repeats, reorders, delays
 * and splits. The disks lose everything that was not synced when their member crashes. Members
 * compact their logs, and send snapshots to members that need compacted entries. A crash may happen
 * between a snapshot and its mark in the log, and takes what the state machine has not flushed. Now
 * and then a member loses its whole disk and rejoins (disk-losses.ts); late messages of its former
 * self still arrive.
 *
 * With membership changes, members also come and go (membership-changes.ts). Removed members keep
 * running and restarting until they are told that they may leave. Then they stop for good.
 *
 * Verified after every step: election safety (one leader per term), log matching, state machine
 * safety (the same entry at the same index everywhere), leader completeness (a later leader's log
 * has every applied entry), no acknowledged entry lost, commits on a majority, fresh reads. Not verified:
 * file formats, real time.
 */
import { assert, randomBelow, seededRandom } from "@sagong/base";
import { Configuration } from "../core/configuration.ts";
import { ProposalRefusedError, ReadIndexRefusedError } from "../core/errors.ts";
import type { Message } from "../core/message.ts";
import { RAFT_DEFAULTS } from "../core/raft-config.ts";
import type { ConfState, Entry, NodeId } from "../core/types.ts";
import { mayLoseDisk, mayStart } from "./disk-losses.ts";
import { LossyNetwork } from "./lossy-network.ts";
import { changeMembers, isLeaving } from "./membership-changes.ts";
import { ConfStateHistory } from "./past-groups.ts";
import { pick } from "./pick.ts";
import { SafetyChecks } from "./safety-checks.ts";
import { NOBODY, type SimulatedGroup, SimulatedMember } from "./simulated-member.ts";

export interface SimulationOptions {
  readonly seed: number;
  readonly members: number;
  readonly steps: number;
  /** Whether members are added and removed. */
  readonly changes?: boolean;
}

export interface SimulationReport {
  readonly elections: number;
  readonly crashes: number;
  readonly committed: number;
  /** Commits that a follower made before its leader. */
  readonly earlyCommits: number;
  readonly confirmedReads: number;
  readonly compactions: number;
  readonly snapshots: number;
  readonly lostDisks: number;
  readonly changes: number;
}

/** Average number of steps between two membership changes. Many attempts are refused. */
const STEPS_A_CHANGE = 50;

export function simulate(options: SimulationOptions): SimulationReport {
  const simulation = new Simulation(options);
  for (let i = 0; i < options.steps; i++) simulation.step();
  simulation.heal();
  return simulation.report;
}

class Simulation {
  readonly #group: SimulatedGroup;
  readonly #isChanging: boolean;
  /** In every third run, member 1 knows no tokens, like version 0.3.0. */
  readonly #hasOldMember: boolean;
  readonly #network: LossyNetwork;
  /**
   * Snapshots that members were asked to send. Each snapshot has its own stream, so the sender
   * learns when the transfer ends.
   */
  readonly #snapshots: Message[] = [];
  /** The member that will soon lose its disk. */
  #doomed: SimulatedMember | undefined;
  #isHealed = false;
  #nextRead = 0;
  #nextValue = 0;
  readonly report = {
    elections: 0,
    crashes: 0,
    committed: 0,
    earlyCommits: 0,
    confirmedReads: 0,
    compactions: 0,
    snapshots: 0,
    lostDisks: 0,
    changes: 0,
  };
  readonly #checks = new SafetyChecks(this.report);

  constructor({ seed, members, changes = false }: SimulationOptions) {
    const random = seededRandom(seed);
    const founders = { voters: Array.from({ length: members }, (_, i) => BigInt(i + 1)) };
    const { idleFollowers } = RAFT_DEFAULTS;
    this.#group = {
      random,
      members: [],
      past: new ConfStateHistory(founders),
      // In every second run, appends are delayed wherever that is allowed.
      idleFollowers:
        seed % 2 === 0
          ? idleFollowers
          : { ...idleFollowers, appendsATick: 0, heldEntriesMax: 1 + (seed % 7) },
    };
    this.#network = new LossyNetwork(random);
    this.#isChanging = changes;
    this.#hasOldMember = seed % 3 === 0;
    for (const id of founders.voters) this.#add(id, founders);
  }

  get #members(): readonly SimulatedMember[] {
    return this.#group.members;
  }

  #add(id: NodeId, confState: ConfState): void {
    const member = new SimulatedMember(id, confState, this.#group);
    this.#group.members.push(member);
    this.#start(member);
  }

  step(): void {
    const { random } = this.#group;
    const member = this.#pickMember();
    if (this.#isChanging && randomBelow(random, STEPS_A_CHANGE) === 0) {
      const added = changeMembers(this.#group);
      if (added !== undefined) this.#add(added, NOBODY);
    }
    const dice = randomBelow(random, 1000);
    if (dice < 10 && this.#doomed) this.#loseDisk(this.#doomed);
    else if (dice < 40) member.node?.raft.replication.sendDelayedEntries();
    else if (dice < 250 && member.answers) this.#rejoin(member);
    else if (dice < 250) this.#tick(member);
    else if (dice < 700) this.#deliver();
    else if (dice < 850) this.#stepDisk(member);
    else if (dice < 930) this.#propose(member);
    else if (dice < 975) this.#read(member);
    else if (dice < 985) this.#toggleCut();
    else if (dice < 987) this.#crash(member);
    else if (dice < 988) this.#doom(member);
    else if (dice < 991) this.#start(member);
    else if (dice < 997) this.report.compactions += member.compact() ? 1 : 0;
    else if (dice < 999) member.node?.raft.transferLeadership(this.#pickMember().id);
    // A connection broke, or only seemed to. If it was the connection to the leader, the member
    // suspects that the leader has failed.
    else member.node?.raft.reportUnreachable(this.#pickMember().id);
    this.#settle();
  }

  /** Ends all faults. The group must then elect a leader and commit a new entry in bounded time. */
  heal(): void {
    this.#network.heal();
    for (const { id } of this.#members) this.#network.release(id);
    this.#isHealed = true;
    const before = this.#checks.history.length;
    for (let round = 0; round < 2_000; round++) {
      for (const member of this.#members) this.#start(member);
      for (const member of this.#members) {
        member.node?.tick();
        member.node?.raft.replication.sendDelayedEntries(); // This is the owner's duty.
        this.#stepDisk(member);
      }
      const inTransit = this.#network.size;
      for (let i = 0; i < inTransit; i++) this.#deliver({ faultless: true });
      this.#settle();
      for (const member of this.#members) if (round % 20 === 0) this.#propose(member);
      const group = new Configuration(this.#group.past.lastConfState(this.#checks.history));
      const caughtUp = this.#members.every(
        ({ id, applied }) => !group.has(id) || applied.length > before,
      );
      if (this.#checks.history.length > before && caughtUp) return;
    }
    assert(false, "no progress within 2,000 rounds after all faults ended");
  }

  #start(member: SimulatedMember): void {
    if (!member.node && !member.hasLeft && mayStart(this.#group, member)) member.start();
  }

  /** The clocks of a side that is split off stand still, so that its leader stays in office. */
  #tick({ id, node }: SimulatedMember): void {
    if (!this.#network.isSplitOff(id)) node?.tick();
  }

  #doom(member: SimulatedMember): void {
    if (this.#doomed) return;
    this.#doomed = member;
    if (randomBelow(this.#group.random, 2) === 0) this.#network.withhold(member.id);
  }

  /** The last messages of the former process arrive afterwards, and a peer may restart before. */
  #rejoin(member: SimulatedMember): void {
    this.#start(member);
    if (!member.node) return;
    const peer = this.#pickMember();
    if (this.#drawFault()) this.#crash(peer);
    this.#start(peer);
    this.#network.release(member.id);
  }

  /** Removes the member's disk, which also ends its process. */
  #loseDisk(member: SimulatedMember): void {
    const { voters } = this.#group.past.lastConfState(this.#checks.history);
    // A change in progress may leave one voter fewer.
    const left = voters.length - (this.#isChanging ? 1 : 0);
    this.#doomed = undefined;
    if (!mayLoseDisk(this.#group, { member, voters: left }))
      return this.#network.release(member.id);
    this.#crash(member);
    member.loseDisk();
    this.report.lostDisks++;
  }

  /** Decides at random whether a fault happens now. Always false once faults have ended. */
  #drawFault(): boolean {
    return !this.#isHealed && randomBelow(this.#group.random, 4) === 0;
  }

  /** Sends the leader's snapshot to the member that needs it. It arrives complete or not at all. */
  #sendSnapshot({ from, to, term }: Message): void {
    const [source, target] = [from, to].map((id) => this.#members.find((m) => m.id === id));
    const last = source?.applied.at(-1);
    if (!source?.node || !target || !last) return;
    const lost = !target.node || target.writing || this.#drawFault();
    if (!lost) this.#installSnapshot(target, { from, term, last, applied: source.applied });
    source.node?.raft.replication.reportSnapshot(to, !lost);
  }

  #installSnapshot(
    target: SimulatedMember,
    snapshot: {
      readonly from: NodeId;
      readonly term: number;
      readonly last: Entry;
      readonly applied: readonly Entry[];
    },
  ): void {
    const { node } = target;
    if (!node || snapshot.term < node.status.term) return;
    const { index, term } = snapshot.last;
    const metadata = { index, term, confState: this.#group.past.lastConfState(snapshot.applied) };
    const message = { from: snapshot.from, to: target.id, term: snapshot.term } as const;
    node.step({ ...message, kind: "snapshot", metadata });
    if (node.needsSnapshot(metadata)) {
      target.restoreSnapshot(snapshot.applied, metadata);
      this.report.snapshots++;
      if (this.#drawFault()) return this.#crash(target); // A crash before the log's mark is written.
      target.markSnapshot(metadata);
    }
    node.onSnapshotRestored(metadata, snapshot.from);
  }

  #crash(member: SimulatedMember): void {
    if (!member.node) return;
    this.report.crashes++;
    member.crash();
    this.#checks.dropReadsOf(member.id);
  }

  /** Finishes the current batch, or begins the next one. */
  #stepDisk(member: SimulatedMember): void {
    const { node, writing } = member;
    if (!node) return;
    if (writing) {
      member.write(writing);
      member.writing = undefined;
      this.#sendMessages(writing.afterPersist);
      node.advance();
      this.#checks.checkCommit(node, this.#group);
    } else if (node.hasReady) {
      const ready = node.ready();
      this.#sendMessages(ready.messages);
      this.#checks.checkCommit(node, this.#group);
      this.#apply(member, ready.committed);
      this.#checks.checkReads(node, ready);
      member.writing = ready;
    }
  }

  #sendMessages(messages: readonly Message[]): void {
    for (const message of messages) {
      const isOld = this.#hasOldMember && (message.from === 1n || message.to === 1n);
      if (message.kind === "snapshot") this.#snapshots.push(message);
      else if (isOld && "token" in message) this.#network.send({ ...message, token: undefined });
      else this.#network.send(message);
    }
  }

  #settle(): void {
    const snapshot = this.#snapshots[0];
    if (snapshot && !this.#drawFault()) {
      this.#snapshots.shift();
      this.#sendSnapshot(snapshot);
    }
    for (const member of this.#members) {
      const { node } = member;
      if (!node) continue;
      this.#sendMessages(node.takeMessages());
      this.#checks.checkLeader(member.id, node);
      this.#checks.checkReads(node, { reads: node.takeReads() });
      if (this.#isChanging && isLeaving(this.#group, member, node)) {
        this.#crash(member);
        member.hasLeft = true;
      }
    }
    this.#network.dropOldest();
  }

  #deliver(fate: { readonly faultless: boolean } = { faultless: false }): void {
    const message = this.#network.take(fate);
    const node = this.#members.find(({ id }) => id === message?.to)?.node;
    if (!message || !node) return;
    node.step(message);
    this.#checks.checkCommit(node, this.#group);
  }

  #propose({ node }: SimulatedMember): void {
    const value = ++this.#nextValue;
    if (!node) return;
    try {
      node.propose([Uint8Array.of(value >>> 24, value >>> 16, value >>> 8, value)]);
    } catch (error) {
      if (!(error instanceof ProposalRefusedError)) throw error;
    }
  }

  #read({ id, node }: SimulatedMember): void {
    const context = ++this.#nextRead;
    try {
      if (!node) return;
      this.#checks.beginRead(context, id);
      node.readIndex(context);
    } catch (error) {
      this.#checks.dropRead(context);
      if (!(error instanceof ReadIndexRefusedError)) throw error;
    }
  }

  #apply(member: SimulatedMember, entries: readonly Entry[]): void {
    for (const entry of entries) {
      this.#checks.checkApplied(member.id, entry, member.applied.length);
      member.applied.push(entry);
    }
  }

  #toggleCut(): void {
    const [a, b] = [this.#pickMember().id, this.#pickMember().id];
    const all = this.#members.map(({ id }) => id);
    if (randomBelow(this.#group.random, 10) === 0) this.#network.split([a, b], all);
    else this.#network.toggleLink(a, b);
  }

  #pickMember(): SimulatedMember {
    return pick(this.#group.random, this.#members);
  }
}
