/**
 * One simulation: a cluster of real members in its own world, with clients, and with faults from a
 * schedule that follows from the seed. The seed also draws the conditions: network, disks and data.
 *
 *     safety    faults and traffic; raft's invariants after every event; progress of healthy majorities
 *     liveness  all faults are over: progress within bounded time, states equal
 *     judgement the clients' history, by the checkers
 *
 * An error that is thrown in an event, or an unhandled rejection, would have ended a real daemon.
 * So it is a violation, too.
 */
import { assert, errorText, type Random } from "@sagong/base";
import type { FinalState } from "../check/check-context.ts";
import { checkHistory } from "../check/check-history.ts";
import type { SteadyTime } from "../check/client/steady-times.ts";
import { checkHashes } from "../check/compare-members.ts";
import { checkNoFailures } from "../check/no-failures.ts";
import { RaftInvariants } from "../check/raft-invariants.ts";
import { FaultInjector } from "../faults/fault-injector.ts";
import type { ScheduledFault } from "../faults/fault.ts";
import { planSchedule } from "../faults/plan-schedule.ts";
import type { History, Outcome, Violation } from "../history/history.ts";
import { MOSTLY_IN_FILES, MOSTLY_IN_LEVELDB } from "../disk/block-places.ts";
import { Cluster } from "../member/cluster.ts";
import type { Machine } from "../member/machine.ts";
import type { MemberFlags } from "../member/simulated-member.ts";
import type { Digest } from "../trace/digest.ts";
import { planBusyPeriods } from "../traffic/busy-periods.ts";
import { type Conditions, drawConditions } from "../traffic/conditions.ts";
import { dataSetSizes } from "../traffic/data-set-client.ts";
import { oneOf, pickWeighted } from "../traffic/random-choices.ts";
import { createTraffic } from "../traffic/simulated-traffic.ts";
import type { Traffic } from "../traffic/traffic.ts";
import { SimulatedWorld } from "../world/simulated-world.ts";
import { CatchUpChecker } from "./catch-up-checker.ts";
import { writeMs } from "./condition-delays.ts";
import { countNoticedFaults } from "./count-noticed-faults.ts";
import { finalStatesOf, LeaderlessTimes } from "./leaderless-times.ts";
import { LivenessChecker } from "./liveness.ts";
import { MemberHealth } from "./member-health.ts";
import { MemberMonitor } from "./member-monitor.ts";
import { MemberRestarter } from "./member-restarter.ts";
import { ProgressChecker } from "./progress-checker.ts";
import type { RunConditions, SimulateOptions, SimulationResult } from "./simulation.ts";
import { SteadyTracker } from "./steady-tracker.ts";

/** Most of this time is quiet: see traffic/busy-periods.ts. */
const SAFETY_MS = 240_000;
const START_MS = 10_000;
/** Plain runs are the cheapest, and their tiny limits reach the most code. */
const RUN_WEIGHTS: Readonly<Record<RunConditions, number>> = { plain: 6, drawn: 2, calm: 2 };
/** An election and the two requests of the progress checker take about as long as three writes. */
const PROGRESS_WRITES = 3;
/** Cluster sizes to pick from. Most runs get three members. */
const SIZES = [1, 3, 3, 3, 3, 3, 3, 3, 3, 5] as const;
/** Some runs need blocks in LevelDB, because a damaged file would hide the loss of a batch. */
const BLOCK_PLACES = [
  MOSTLY_IN_FILES,
  MOSTLY_IN_FILES,
  MOSTLY_IN_FILES,
  MOSTLY_IN_LEVELDB,
] as const;
/**
 * Time for the restarts that end faults. Members restart one after the other, each within ten
 * seconds.
 */
const REST_MS = 60_000;
/** Time for the clients to finish and to receive everything. */
const FINISH_MS = 40_000;

export async function simulate(options: SimulateOptions): Promise<SimulationResult> {
  const run = new SimulationRun(options);
  const onRejection = (error: unknown): void => run.recordCrash(error);
  process.on("unhandledRejection", onRejection);
  try {
    await run.run();
  } catch (error) {
    run.recordCrash(error);
  } finally {
    process.off("unhandledRejection", onRejection);
  }
  return run.result();
}

/**
 * Picks flags for all members. The flags limit how much the log keeps, so that members need
 * snapshots in many runs.
 */
function chooseFlags(random: Random): MemberFlags {
  const snapshotCount = oneOf(random, [20, 100, 500, 10_000]);
  return {
    snapshotCount,
    snapshotCatchUpEntries: Math.ceil(snapshotCount / oneOf(random, [2, 10])),
    watchProgressNotifyIntervalMs: oneOf(random, [300, 3_000, 600_000]),
  };
}

class SimulationRun {
  readonly #options: SimulateOptions;
  readonly #world: SimulatedWorld;
  readonly #kind: RunConditions;
  readonly #conditions: Conditions | undefined;
  readonly #cluster: Cluster;
  readonly #invariants: RaftInvariants;
  readonly #restarter: MemberRestarter;
  readonly #violations: Violation[] = [];
  readonly #unsettled = new LeaderlessTimes();
  #finalStates: readonly FinalState[] = [];
  #steady: readonly SteadyTime[] = [];
  #schedule: readonly ScheduledFault[] = [];
  #traffic: Traffic | undefined;
  #injector: FaultInjector | undefined;

  constructor(options: SimulateOptions) {
    this.#options = options;
    const { seed, keepEvents = 0 } = options;
    this.#world = new SimulatedWorld(seed, { keepEvents });
    const { members = oneOf(this.#world.chance("size"), SIZES) } = options;
    this.#kind = options.conditions ?? pickWeighted(this.#world.chance("kind of run"), RUN_WEIGHTS);
    if (this.#kind !== "plain") this.#conditions = drawConditions(this.#world.chance("conditions"));
    this.#cluster = new Cluster({
      world: this.#world,
      members,
      conditions: this.#conditions,
      flags: { ...chooseFlags(this.#world.chance("flags")), ...options.flags },
      blockBytesMin: options.blockBytesMin ?? oneOf(this.#world.chance("blocks"), BLOCK_PLACES),
      aroundLog: (log, nodeId) => this.#invariants.watch(nodeId, log),
    });
    const machines = this.#cluster.members;
    this.#invariants = new RaftInvariants({
      nameOf: (id) => machines.find(({ nodeId }) => nodeId === id)?.name ?? id.toString(16),
      founders: machines.map(({ nodeId }) => nodeId),
    });
    this.#restarter = new MemberRestarter(this.#world, this.#cluster.members);
  }

  async run(): Promise<void> {
    const world = this.#world;
    const { members } = this.#cluster;
    const { safetyMs = SAFETY_MS } = this.#options;
    const watch = new MemberMonitor(members, this.#invariants, world.trace);
    watch.onLeader(() => this.#unsettled.add(world.nowMs));
    world.onSettled(() => {
      const violation = watch.checkMembers(world.nowMs);
      if (violation) this.#recordViolation(violation);
    });
    await world.settle(this.#cluster.start(), START_MS);
    const { faults, profile, schedule } = this.#options;
    const conditions = this.#conditions;
    if (conditions && this.#isCalm) {
      const knowsLeader = (member: Machine): boolean => member.raftStatus()?.leaderId !== undefined;
      const isElected = await world.runUntilTrue(() => members.every(knowsLeader), 2 * START_MS);
      assert(isElected, `the members have no leader ${2 * START_MS} ms after their start`);
      watch.expectCalm(dataSetSizes(conditions).bytes);
    }
    const rhythm = planBusyPeriods(world.chance("rhythm"), {
      fromMs: world.nowMs,
      untilMs: safetyMs,
    });
    this.#traffic = createTraffic(this.#cluster, {
      rhythm,
      conditions,
      isPatient: this.#isCalm,
      ...(profile && { profile }),
    });
    this.#injector = new FaultInjector({
      cluster: this.#cluster,
      clients: this.#traffic,
      onForget: ({ nodeId }) => this.#invariants.allowDataLoss(nodeId),
    });
    this.#schedule =
      (this.#isCalm ? [] : schedule) ??
      planSchedule(world.chance("schedule"), {
        members: members.length,
        untilMs: safetyMs,
        busy: rhythm.times,
        faults,
      });
    for (const { atMs, durationMs } of this.#schedule) this.#unsettled.add(atMs, atMs + durationMs);
    this.#traffic.start();
    this.#injector.start(this.#schedule);
    const progress = this.#checkProgress(this.#traffic, this.#injector);
    await world.runUntilTrue(() => this.#violations.length > 0, safetyMs);
    progress.stop();
    if (this.#violations.length === 0) await this.#checkLiveness(this.#traffic, this.#injector);
    if (this.#violations.length === 0) this.#runCheckers(this.#traffic, this.#injector);
  }

  recordCrash(error: unknown): void {
    const text = error instanceof Error ? (error.stack ?? error.message) : errorText(error);
    this.#recordViolation({ guarantee: "no-crash", text, atMs: this.#world.nowMs });
  }

  result(): SimulationResult {
    const world = this.#world;
    const history = this.#traffic?.history;
    if (history) digestHistory(world.digest, history);
    return {
      seed: this.#options.seed,
      conditions: this.#conditions,
      violations: this.#violations,
      digest: world.digestValue(),
      simulatedMs: world.nowMs,
      operations: history?.operations.length ?? 0,
      earlyCommits: this.#invariants.earlyCommits,
      faultsByKind: this.#injector?.struck ?? {},
      faultsMet: countNoticedFaults(this.#schedule, history?.operations ?? []),
      schedule: this.#schedule,
      members: this.#cluster.members.map(({ name }) => name),
      events: world.trace.events,
      ...(history && this.#options.keepEvents ? { history } : {}),
    };
  }

  /** Whether the run has no faults. A caller that names faults gets them. */
  get #isCalm(): boolean {
    return this.#kind === "calm" && !this.#options.faults && !this.#options.schedule?.length;
  }

  /** The time that the conditions add to a write. */
  get #writeMs(): number {
    return this.#conditions ? writeMs(this.#conditions, this.#cluster.members.length - 1) : 0;
  }

  #checkProgress(
    { recorder, clientNames: clients }: Traffic,
    injector: FaultInjector,
  ): ProgressChecker {
    const cluster = this.#cluster;
    const health = new MemberHealth(cluster, (member) => injector.standingOf(member) === "damaged");
    const onViolation = (violation: Violation): void => void this.#recordViolation(violation);
    const conditions = this.#conditions;
    const catchUp = conditions && new CatchUpChecker({ cluster, health, conditions, onViolation });
    catchUp?.start();
    const delayMsOf = (majority: readonly Machine[]): number =>
      PROGRESS_WRITES * this.#writeMs +
      Math.max(...majority.map((member) => catchUp?.transferMsOf(member) ?? 0));
    const steady = new SteadyTracker({ cluster, health, clients, delayMsOf });
    this.#steady = steady.times;
    const onLook = steady.look.bind(steady);
    const checker = new ProgressChecker({
      cluster,
      health,
      recorder,
      delayMsOf,
      onViolation,
      onLook,
    });
    checker.start();
    return checker;
  }

  async #checkLiveness(traffic: Traffic, injector: FaultInjector): Promise<void> {
    const healedMs = this.#world.nowMs;
    injector.heal();
    // The end of a fault may need a member that is stopping just now.
    for (const member of this.#cluster.members) {
      if (member.isRunning) this.#restarter.forget(member);
    }
    const isAtRest = await this.#world.runUntilTrue(() => injector.isAtRest, healedMs + REST_MS);
    assert(isAtRest, `faults are not over ${REST_MS} ms after their end`);
    // Writes that a disk refused because of a fault must succeed now.
    for (const member of this.#cluster.members) {
      if (injector.standingOf(member) !== "damaged") this.#restarter.forget(member);
    }
    const isDamaged = (member: Machine): boolean => injector.standingOf(member) === "damaged";
    const liveness = new LivenessChecker(this.#cluster, {
      // A member that lost all data needs every other member, and one of them may not come back.
      isLeftOut: (member) =>
        isDamaged(member) ||
        (injector.wasEmptied(member) &&
          this.#cluster.members.some((other) => isDamaged(other) && !other.isServing)),
      start: (member) => this.#restarter.start(member),
    });
    const isRecovered = this.#recordViolation(await liveness.recover());
    this.#unsettled.add(healedMs, this.#world.nowMs);
    if (!isRecovered) return;
    if (!this.#recordViolation(await liveness.writeToEveryMember(traffic.recorder))) return;
    const late = traffic.finish({ withinMs: FINISH_MS });
    for (const violation of await this.#world.settle(late, 3 * FINISH_MS))
      this.#recordViolation(violation);
    if (!this.#recordViolation(await liveness.awaitEqualState())) return;
    const members = this.#cluster.members
      // A member that is still waiting for its data has none, and reports that.
      .filter((member) => !injector.wasEmptied(member) || liveness.members.includes(member))
      // A damaged member may be in the middle of a start that it is going to refuse.
      .filter((member) => member.isServing || !isDamaged(member));
    this.#finalStates = await this.#world.settle(finalStatesOf(members), FINISH_MS);
  }

  #runCheckers(traffic: Traffic, injector: FaultInjector): void {
    for (const violation of traffic.violations) this.#recordViolation(violation);
    const context = {
      finalStates: this.#finalStates,
      leaseBounds: this.#unsettled.leaseBounds(this.#writeMs),
      steady: this.#steady,
      damagedMembers: this.#cluster.members
        .filter((member) => injector.standingOf(member) === "damaged")
        .map(({ name }) => name),
    };
    for (const violation of checkHistory(traffic.history, context))
      this.#recordViolation(violation);
    for (const violation of this.#isCalm ? checkNoFailures(traffic.history) : [])
      this.#recordViolation(violation);
    for (const violation of checkHashes(traffic.hashes)) this.#recordViolation(violation);
    for (const { name, disk } of this.#cluster.members) {
      if (disk.writesAfterFailure === 0) continue;
      const text = `${name} wrote to its log ${disk.writesAfterFailure} times after a write of it had failed`;
      this.#recordViolation({ guarantee: "failed-write-is-last", text });
    }
    for (const member of this.#cluster.members) {
      if (!this.#restarter.hasGivenUp(member) || injector.standingOf(member) === "damaged")
        continue;
      const text = `${member.name} does not start, and its data is whole: ${errorText(member.failure)}`;
      this.#recordViolation({ guarantee: "no-crash", text });
    }
    for (const { member, atMs, error } of this.#restarter.stopped) {
      if (injector.standingOf(member) !== "sound") continue;
      const text = `${member.name} stopped itself, and nothing was done to its disk: ${errorText(error)}`;
      this.#recordViolation({ guarantee: "no-crash", text, atMs });
    }
  }

  /** Records the violation. Returns true if there was none. */
  #recordViolation(violation: Violation | undefined): boolean {
    if (!violation) return true;
    this.#violations.push(violation);
    this.#world.trace.add({ kind: "violation", text: `${violation.guarantee}: ${violation.text}` });
    return false;
  }
}

/**
 * Adds the order of calls and answers, and their outcomes, to the run's digest. The messages are
 * already in the digest (network/network.ts). Formatting them all again took 5 % of a run's time.
 */
function digestHistory(digest: Digest, { operations, watches, leases }: History): void {
  for (const { calledAt, returnedAt = 0, returnedMs = 0, outcome } of operations) {
    digest.addUint32(calledAt);
    digest.addUint32(returnedAt);
    digest.number(returnedMs);
    digest.text(describeOutcome(outcome));
  }
  for (const { createdAt = 0, responses, reachedEnd } of watches) {
    digest.addUint32(createdAt);
    digest.addUint32(reachedEnd ? 1 : 0);
    for (const { at, headerRevision, events } of responses) {
      digest.addUint32(at);
      digest.addUint32(headerRevision);
      digest.addUint32(events.length);
    }
  }
  for (const { id, ttlMs, renewals, keys } of leases) {
    digest.text(id);
    digest.number(ttlMs);
    digest.addUint32(renewals.length);
    digest.addUint32(keys.length);
  }
}

function describeOutcome(outcome: Outcome): string {
  return outcome.kind === "answered" ? outcome.kind : `${outcome.kind} ${outcome.error}`;
}
