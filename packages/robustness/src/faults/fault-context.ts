/**
 * The context of the faults: the cluster, its clients, and the state that several faults share. It
 * decides which members may be started again and when, and which disks are no longer reliable.
 *
 * F1 A member loses confirmed data (minority-limit.ts), and comes back, only at a moment at which the
 * others do not need this data: a majority without the member has a single leader, and everything
 * that the leader has. Then no election and no commit needs the member's vote or its old log: a
 * candidate needs a vote of this majority, which is complete and in a term that is at least as
 * high. Raft guarantees nothing beyond this (§5.2, §5.4: votes and logs are on stable storage). A
 * member whose folder is emptied needs no such moment: the store decides when it takes part again,
 * and that is the subject of the test.
 * F2 A disk that lies, or that failed a sync, does not lose power at other times: "power loss" then
 * only kills the process.
 */
import { assertDefined, type Random, randomBelow } from "@sagong/base";
import { MemberRemovedError } from "@sagong/kv/parts";
import { majorityOf, readChange } from "@sagong/raft";
import type {
  Loss,
  MemberFlags,
  SimulatedCluster,
  SimulatedMember,
} from "../member/simulated-member.ts";
import type { SimulatedNetwork } from "../network/simulated-network.ts";
import { replaceMember } from "./replace-member.ts";
import { hasAllEntries } from "./has-all-entries.ts";
import type { TrafficSurges } from "../traffic/traffic.ts";
import type { World } from "../world/world.ts";

export type Undo = () => void;

export interface FaultClients extends TrafficSurges {
  /** The names of clients with connections, for the network. */
  readonly clientNames: readonly string[];
}

export interface FaultContextOptions {
  readonly cluster: SimulatedCluster;
  /** By default there are no clients, and client faults do nothing. */
  readonly clients?: FaultClients | undefined;
  /** Called before a member loses data that its disk had confirmed. */
  readonly onForget: (member: SimulatedMember) => void;
}

/**
 * `disturbed`: the member may stop itself, but must start again after the faults end. `damaged`:
 * the member may refuse to start.
 */
export type DiskHealth = "sound" | "disturbed" | "damaged";

export interface DamageKind {
  /** Whether every reader notices the damage. */
  readonly isNoticed?: boolean;
}

export interface ReplacementOptions {
  /** Whether the new member is a learner first, and gets its vote later. */
  readonly learnsFirst: boolean;
  /** Whether the old member is left running, so that it must notice its removal by itself. */
  readonly leavesByItself?: boolean;
}

/** The state of a member's removal, as its operator knows it. `refused` is final. */
type Removal = "asked" | "done" | "refused";

/** A member that has not started this long after the last fault counts as refusing to start. */
const RETURN_MS = 20_000;
/** Interval for checking whether a member may lose data. */
const FORGET_CHECK_MS = 50;
/** A supervisor waits half a second before it restarts a member that has stopped itself. */
const LEFT_CHECK_MS = 100;
/** This interval is shorter than the time that a disk needs to write the removal entry. */
const REMOVAL_CHECK_MS = 0.2;

export class FaultContext {
  readonly world: World;
  readonly network: SimulatedNetwork;
  readonly members: readonly SimulatedMember[];
  readonly clients: FaultClients | undefined;
  /**
   * Random numbers for details that a plan leaves open, such as which follower or the exact time.
   */
  readonly random: Random;
  readonly #options: FaultContextOptions;
  readonly #standings = new Map<SimulatedMember, DiskHealth>();
  readonly #held = new Map<SimulatedMember, number>();
  readonly #emptied = new Set<SimulatedMember>();
  /** Members that are being replaced. */
  readonly #replaced = new Set<SimulatedMember>();
  /** Members whose disks confirm writes that are not durable (F2). */
  readonly #liars = new Set<SimulatedMember>();
  #healedMs = Number.POSITIVE_INFINITY;
  /** Number of orderly restarts that are planned or in progress. */
  #restarts = 0;

  constructor(options: FaultContextOptions) {
    const { cluster, clients } = options;
    this.#options = options;
    this.world = cluster.world;
    this.network = cluster.network;
    this.members = cluster.members;
    this.clients = clients;
    this.random = cluster.world.chance("faults");
  }

  // ── Members ──────────────────────────────────────────────────────────────────────────────────

  /** The member with this number, starting at 0. Higher numbers wrap around, so that plans fit any cluster. */
  member(number: number): SimulatedMember {
    return assertDefined(this.members[number % this.members.length], "a cluster has members");
  }

  /** The running member that claims to lead with the highest term. */
  get leader(): SimulatedMember | undefined {
    let leader: { readonly member: SimulatedMember; readonly term: number } | undefined;
    for (const member of this.members) {
      const status = member.raftStatus();
      if (status?.role !== "leader" || status.term <= (leader?.term ?? -1)) continue;
      leader = { member, term: status.term };
    }
    return leader?.member;
  }

  /** A random running member that does not lead; the last member if there is none. */
  get follower(): SimulatedMember {
    const { leader } = this;
    const followers = this.members.filter((member) => member.isRunning && member !== leader);
    const chosen = followers[randomBelow(this.random, Math.max(1, followers.length))];
    return chosen ?? this.member(this.members.length - 1);
  }

  membersExcept(member: SimulatedMember): readonly SimulatedMember[] {
    return this.members.filter((other) => other !== member);
  }

  // ── Time ─────────────────────────────────────────────────────────────────────────────────────

  /** Runs `action` now, and again after each pause. `pauseMs` is called for each pause. */
  repeat(pauseMs: () => number, action: () => void): Undo {
    let isOver = false;
    const step = (): void => {
      if (isOver) return;
      action();
      this.world.after(pauseMs(), step);
    };
    step();
    return () => {
      isOver = true;
    };
  }

  after(ms: number, action: () => void): Undo {
    const timer = this.world.after(ms, action);
    return () => timer.cancel();
  }

  // ── Processes ────────────────────────────────────────────────────────────────────────────────

  /** Kills the member's process. If its disk lies, the machine keeps its power (F2). */
  kill(member: SimulatedMember, loss: Loss): void {
    member.kill(this.#liars.has(member) ? "process" : loss);
  }

  /**
   * Kills the members. The returned undo function restarts each member, unless another fault keeps
   * it down.
   */
  down(members: readonly SimulatedMember[], loss: Loss): Undo {
    for (const member of members) {
      this.#held.set(member, (this.#held.get(member) ?? 0) + 1);
      this.kill(member, loss);
    }
    return () => {
      for (const member of members) {
        this.#held.set(member, (this.#held.get(member) ?? 1) - 1);
        this.start(member);
      }
    };
  }

  /** Starts the member, unless a fault keeps it down. The supervisor notices if this fails. */
  start(member: SimulatedMember): void {
    if ((this.#held.get(member) ?? 0) > 0) return;
    member.start().catch(() => {}); // `failure` and the member's `onEnded` report the error.
  }

  /**
   * After `ms`, gracefully restarts the member with different flags. If the member is not running
   * then, its next start uses the flags. Calling the undo function earlier cancels the restart.
   */
  restartAfter(ms: number, member: SimulatedMember, flags: () => MemberFlags): Undo {
    this.#restarts++;
    let isBegun = false;
    const cancel = this.after(ms, () => {
      isBegun = true;
      member.flags = flags();
      void this.#restart(member);
    });
    return () => {
      if (isBegun) return;
      isBegun = true;
      cancel();
      this.#restarts--;
    };
  }

  async #restart(member: SimulatedMember): Promise<void> {
    if (member.isRunning) {
      await member.stop();
      this.start(member);
    }
    this.#restarts--;
  }

  /** Called when all faults are over. */
  onHealed(): void {
    this.#healedMs = this.world.nowMs;
  }

  /** Whether no restart is pending. A fault may end with a restart, which takes time. */
  get isAtRest(): boolean {
    return this.#restarts === 0;
  }

  // ── Disks ────────────────────────────────────────────────────────────────────────────────────

  standingOf(member: SimulatedMember): DiskHealth {
    return this.#standings.get(member) ?? "sound";
  }

  /** Called when a member's disk fails or refuses a write: the member may stop itself. */
  markDiskFailing(member: SimulatedMember): void {
    if (this.standingOf(member) === "sound") this.#standings.set(member, "disturbed");
  }

  /**
   * Called when a member's data was damaged. The member may then permanently refuse to start. If
   * the damage is always detectable, the member must not start with less data than before.
   */
  markDataDamaged(member: SimulatedMember, { isNoticed = false }: DamageKind = {}): void {
    this.#standings.set(member, "damaged");
    if (!isNoticed) this.#options.onForget(member);
  }

  /** Called when the member's disk confirms writes without making them durable. */
  markDiskLying(member: SimulatedMember): void {
    this.markDiskFailing(member);
    this.#liars.add(member);
  }

  /**
   * Empties the member's folder, which is allowed at any moment, and restarts the member. The
   * member may refuse to start until its operator asks to refill it from the others. The operator
   * asks either at once or later. In the end the member must serve.
   */
  emptyAndRestart(member: SimulatedMember, toldAfterMs: number): Undo {
    // A newly added member has no data either. In a group of three, the two empty members would
    // form a majority.
    if (this.#replaced.size > 0) return () => {};
    const up = this.down([member], "process");
    this.markDiskFailing(member);
    this.#emptied.add(member);
    this.#options.onForget(member);
    member.disk.wipe();
    member.initialClusterState = "new";
    const requestRefill = (): void => {
      member.initialClusterState = "existing";
      if (!member.isRunning) this.start(member);
    };
    if (toldAfterMs === 0) requestRefill();
    up();
    const cancel = this.after(toldAfterMs, requestRefill);
    return () => {
      cancel();
      requestRefill();
    };
  }

  /**
   * Replaces a member as an operator does (replace-member.ts). The new member runs on the same
   * machine, with an empty disk. The replacement continues even if the fault is over. Nothing
   * changes if the removal is refused because the others have no majority without the member.
   */
  replaceMember(member: SimulatedMember, options: ReplacementOptions): void {
    // Allow only one replacement at a time, and no removal while another member has no data yet.
    const isFilled = this.membersExcept(member).every(
      (other) => !this.#emptied.has(other) || hasData(other),
    );
    if (this.#replaced.size > 0 || !isFilled) return;
    this.#replaced.add(member);
    this.#restarts++;
    const empty = (): void => {
      this.kill(member, "process");
      this.markDiskFailing(member);
      this.#emptied.add(member);
      this.#options.onForget(member);
      member.disk.wipe();
    };
    const takeAway = (): void => {
      this.#held.set(member, (this.#held.get(member) ?? 0) + 1);
      empty();
    };
    let removal: Removal = "asked";
    // The operator follows the member's last message at once: "start it with an empty data
    // directory".
    const left = options.leavesByItself
      ? this.#waitUntilRemoved(member, () => removal).then((hasLeft) => hasLeft && takeAway())
      : undefined;
    const isHopeless = (): boolean =>
      this.world.nowMs > this.#healedMs + RETURN_MS &&
      this.members.some((one) => this.standingOf(one) === "damaged" && !one.isRunning);
    const steps = replaceMember({
      member,
      others: this.membersExcept(member),
      world: this.world,
      learnsFirst: options.learnsFirst,
      isHopeless,
      onRemoved: async () => {
        removal = "done";
        await (left ?? takeAway());
      },
      onAdded: () => {
        this.#held.set(member, (this.#held.get(member) ?? 1) - 1);
        empty(); // A supervisor may have started it again.
        member.initialClusterState = "existing";
        this.start(member);
      },
    });
    void steps.then(async () => {
      if (removal === "asked") removal = "refused";
      while (!hasData(member) && !isHopeless()) await this.#pause();
      this.#restarts--;
      this.#replaced.delete(member);
    });
  }

  /**
   * Waits until the removed member stops itself or cannot start because of its disk. Returns false
   * if the removal was refused.
   */
  async #waitUntilRemoved(member: SimulatedMember, removal: () => Removal): Promise<boolean> {
    const hasLeft = (): boolean =>
      member.failure instanceof MemberRemovedError ||
      (removal() === "done" && this.standingOf(member) === "damaged");
    while (member.isRunning || !hasLeft()) {
      if (removal() === "refused") return false;
      await this.#pause();
    }
    return true;
  }

  #pause(): Promise<void> {
    return new Promise((resolve) => void this.world.after(LEFT_CHECK_MS, resolve));
  }

  /** Whether all members run and none is being replaced. */
  get isWhole(): boolean {
    return this.#replaced.size === 0 && this.members.every(({ isRunning }) => isRunning);
  }

  /**
   * Calls `action` when another member has received the entry that removes this member, but has not
   * answered yet. From then on, the removal needs no further answers from the other members.
   */
  whenRemoving({ nodeId }: SimulatedMember, action: () => void): Undo {
    const isRemoving = (member: SimulatedMember): boolean => {
      const log = member.raftView()?.log;
      for (let index = log?.lastIndex ?? 0; log && index > log.committed; index--) {
        const entry = log.entryAt(index);
        if (entry?.kind !== "conf-change") continue;
        return !readChange(entry).confState.voters.includes(nodeId);
      }
      return false;
    };
    let isDone = false;
    return this.repeat(
      () => REMOVAL_CHECK_MS,
      () => {
        if (isDone || !this.members.some((one) => one.nodeId !== nodeId && isRemoving(one))) return;
        isDone = true;
        action();
      },
    );
  }

  /**
   * Whether the member's folder was emptied. Such a member must hear from every other member before
   * it takes part again.
   */
  wasEmptied(member: SimulatedMember): boolean {
    return this.#emptied.has(member);
  }

  /**
   * Ends the member's process, and waits until the others no longer need its data (F1). Then, in a
   * single event, calls `forget` on the member's disk and restarts the member. If the undo function
   * is called first, the member restarts without losing data.
   */
  restartWithDataLoss(member: SimulatedMember, forget: () => void, kind: DamageKind = {}): Undo {
    const up = this.down([member], "process");
    let termBefore = 0;
    let isDone = false;
    const stop = this.repeat(
      () => FORGET_CHECK_MS,
      () => {
        termBefore = Math.max(termBefore, member.raftStatus()?.term ?? 0);
        if (isDone || !this.#isDataDispensable(member, termBefore)) return;
        isDone = true;
        member.kill("process"); // A supervisor may have started it again.
        this.markDataDamaged(member, kind);
        forget();
        up();
      },
    );
    return () => {
      stop();
      if (!isDone) up();
    };
  }

  /** Checks F1. Members that have lost data through a fault do not count. */
  #isDataDispensable(member: SimulatedMember, termBefore: number): boolean {
    const { leader } = this;
    const leading = leader?.raftView();
    if (!leading || leader === member || leading.term < termBefore) return false;
    if (leading.log.committed < leading.log.lastIndex) return false;
    const { voters } = leading.configuration;
    const complete = this.membersExcept(member).filter((other) => {
      if (this.standingOf(other) === "damaged" || !voters.includes(other.nodeId)) return false;
      const view = other.raftView();
      return view?.term === leading.term && hasAllEntries(view.log, leading.log);
    });
    const isEnough = complete.length >= majorityOf(voters.length);
    return complete.includes(assertDefined(leader, "it leads")) && isEnough;
  }
}

function hasData(member: SimulatedMember): boolean {
  return (member.raftStatus()?.appliedIndex ?? 0) > 0;
}
