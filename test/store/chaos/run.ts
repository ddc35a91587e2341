/**
 * One run: members start, clients work, and faults strike one after another, sometimes two at once.
 * Each fault is healed, and the members must make progress afterwards. At the end, everything that
 * the clients saw is checked.
 *
 * R1 the seed determines the faults and their order, but not their effect.
 * R2 after each heal all members serve, and each acknowledges a write within `PROGRESS_LIMIT_MS`.
 * R3 during a fault of the group `progress`, the other members acknowledge writes again within three
 *    election timeouts.
 * R4 the first violation ends the run, because everything after it would be meaningless.
 * R5 drawn conditions last for the whole run, which then begins without a fault (calm.ts). They
 *    extend the limit of R3 by the time of an election and a write.
 */
import { randomBelow, seededRandom, sleep } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import {
  chaosProfile,
  ChaosRun,
  type Conditions,
  ETCD_MODEL,
  type History,
  RunLog,
  type TraceEvent,
  type Violation,
  writeMs,
} from "@sagong/robustness";
import { checkCalm } from "./calm.ts";
import { ChaosCluster } from "./cluster.ts";
import type { EtcdReport } from "./etcd-report.ts";
import { adaptToEtcd, makeFirstWrite } from "./etcd-traffic.ts";
import { Deck } from "./faults/deck.ts";
import { type ChaosFault, faultName, type FaultContext } from "./faults/fault.ts";
import type { ChaosMember } from "./member.ts";
import type { Progress } from "./progress.ts";

/** Much longer than necessary, for busy machines. The longest measured time is reported. */
const PROGRESS_LIMIT_MS = 30_000;
const OUTAGE_ELECTION_TIMEOUTS = 3;
/** An election and the first write after it take about as long as this number of writes. */
const OUTAGE_WRITES = 2;
const DEFAULT_ELECTION_MS = 1_000;
const END_LIMIT_MS = 60_000;
/** Time without faults between a heal and the next fault. */
const CALM_MS = [300, 1_500] as const;
/** Runs for etcd's validator are short, and their members must still need snapshots. */
const SHORT_LOG_FLAGS = { "snapshot-count": 30, "snapshot-catchup-entries": 10 };
/** A run for etcd's validator goes on until this revision, so that a busy machine cannot empty it. */
const REPORTED_REVISIONS_MIN = 100;

export interface ChaosOptions {
  readonly seed: number;
  readonly memberCount: number;
  /**
   * The time for which faults keep striking once the members serve. The last fault runs to
   * completion, and at least one fault strikes.
   */
  readonly durationMs: number;
  /** Alternative to the duration: runs until each fault has struck this number of times. */
  readonly rounds: number | undefined;
  readonly faults: readonly ChaosFault[];
  readonly operationsPerSecond: number;
  /** Undefined for fast links and disks, and little data. */
  readonly conditions: Conditions | undefined;
  /**
   * Whether an outage must end within three election timeouts. If false, the outage only has to end
   * while the fault lasts, and the run has no calm part.
   */
  readonly isTimed: boolean;
  /** Folder for the members' logs and disks. */
  readonly folder: string;
  /** Whether the members' data stays in the folder even without a violation. */
  readonly keepsData: boolean;
  /** Receives the members' logs. If it is set, the clients stay within etcd's model. */
  readonly etcdReport: EtcdReport | undefined;
  readonly signal: AbortSignal;
  readonly progress: Progress;
}

export interface ChaosResult {
  readonly seed: number;
  readonly members: readonly string[];
  readonly durationMs: number;
  /** Number of strikes by `group/name`. */
  readonly faultsByKind: Readonly<Record<string, number>>;
  /** Longest time from a heal until every member had acknowledged a write, by fault. */
  readonly waitsMsByKind: Readonly<Record<string, number>>;
  /** Longest time without an acknowledged write on a healthy member while the fault lasted, by fault. */
  readonly outagesMsByKind: Readonly<Record<string, number>>;
  readonly violations: readonly Violation[];
  readonly trace: readonly TraceEvent[];
  readonly history: History;
}

/** Rejects if the run cannot be performed. Errors of the store are part of the result. */
export async function runChaos(options: ChaosOptions): Promise<ChaosResult> {
  const run = new FaultMatrixRun(options);
  try {
    return await run.run();
  } finally {
    await run.close();
  }
}

class FaultMatrixRun {
  readonly #options: ChaosOptions;
  readonly #log: RunLog;
  readonly #faultsByKind: Record<string, number> = {};
  readonly #waitsMsByKind: Record<string, number> = {};
  readonly #outagesMsByKind: Record<string, number> = {};
  /** The name of the fault that has struck last. */
  #striking = "";
  readonly #cluster: ChaosCluster;
  #hasPassed = false;

  constructor(options: ChaosOptions) {
    const log = new RunLog(realClock(), (line) => options.progress.line(line));
    this.#options = options;
    this.#log = log;
    this.#cluster = new ChaosCluster({
      count: options.memberCount,
      folder: options.folder,
      conditions: options.conditions,
      onStart: ({ name }) => {
        log.add({ kind: "process", who: name, text: "starts", phase: "begin" });
      },
      onEnd: (member, how, why) => {
        const text = `ended: ${how} (${why ?? "by itself"})`;
        log.add({ kind: "process", who: member.name, text, phase: "end" });
        if (why === undefined) this.#onUnexpectedExit(member, how);
      },
      onDamage: ({ name }, report) => {
        const text = `the disk of ${name} has not lied, but ${report}`;
        log.recordViolation({ guarantee: "rebuilt-as-served", text });
      },
    });
  }

  async run(): Promise<ChaosResult> {
    const { seed, memberCount, operationsPerSecond, etcdReport, conditions } = this.#options;
    const isForEtcd = etcdReport !== undefined;
    const cluster = this.#cluster;
    if (isForEtcd) {
      for (const member of cluster.members) member.flags = { ...member.flags, ...SHORT_LOG_FLAGS };
    }
    await cluster.start();
    this.#log.say(`${memberCount} members serve`);
    const target = {
      members: cluster.members.map(({ name }) => name),
      connect: (name: string) => cluster.channel(cluster.member(name)),
      heal: () => this.#heal(),
    };
    const profile = chaosProfile(memberCount, operationsPerSecond);
    const clients = isForEtcd
      ? { profile: adaptToEtcd(profile), filter: ETCD_MODEL }
      : { profile, conditions, isPatient: conditions !== undefined };
    const run = new ChaosRun(target, this.#log, { seed, ...clients });
    if (isForEtcd) await makeFirstWrite(cluster, run.traffic);
    run.traffic.start();
    const stopCollecting = etcdReport?.keepCollecting(cluster);
    try {
      await this.#injectFaultsUntilDone(run);
      await run.finish(END_LIMIT_MS);
      await etcdReport?.collectLogs(cluster, { isLast: true });
    } finally {
      stopCollecting?.();
      await run.monitor.stop();
    }
    this.#log.say("judging what clients were told");
    const history = run.judge();
    this.#hasPassed = this.#isWell;
    return {
      seed,
      members: target.members,
      durationMs: this.#log.nowMs(),
      faultsByKind: this.#faultsByKind,
      waitsMsByKind: this.#waitsMsByKind,
      outagesMsByKind: this.#outagesMsByKind,
      violations: this.#log.violations,
      trace: this.#log.trace,
      history,
    };
  }

  /** Closes the cluster. After a violation the members' data is kept for analysis. */
  async close(): Promise<void> {
    await this.#cluster.close({ keepsData: this.#options.keepsData || !this.#hasPassed });
  }

  async #injectFaultsUntilDone(run: ChaosRun): Promise<void> {
    const { traffic } = run;
    const { seed, durationMs, rounds, signal, faults, conditions, isTimed } = this.#options;
    const possible = faults.filter((fault) => this.#isPossible(fault));
    if (possible.length === 0)
      throw new Error("Cannot strike: none of the faults is possible here");
    const deck = new Deck(seededRandom(seed), possible);
    const scene = this.#createFaultContext(run);
    await run.waitForProgress(PROGRESS_LIMIT_MS);
    if (conditions && isTimed) {
      this.#options.progress.status("no fault");
      for (const violation of await checkCalm(this.#cluster, traffic, this.#log.clock, signal))
        this.#log.recordViolation(violation);
      if (!this.#isWell) return;
    }
    const untilMs = this.#log.nowMs() + durationMs;
    const revisionsMin = this.#options.etcdReport ? REPORTED_REVISIONS_MIN : 0;
    const isOver = (): boolean =>
      rounds === undefined
        ? this.#log.nowMs() >= untilMs && traffic.newestRevision >= revisionsMin
        : deck.rounds >= rounds;
    do {
      await this.#options.etcdReport?.collectLogs(this.#cluster, { isLast: false });
      await this.#injectAndHeal(deck.draw(), scene, run);
      await scene.hold(...CALM_MS);
    } while (!isOver() && !signal.aborted && this.#isWell);
  }

  /** Whether the fault can run here. Prints a message if the machine lacks something. */
  #isPossible(fault: ChaosFault): boolean {
    const { membersMin = 1, needsMemoryLimits = false } = fault;
    if (membersMin > this.#options.memberCount) return false;
    if (fault.isBeyondEtcdValidator && this.#options.etcdReport) {
      this.#log.say(`skipped: ${faultName(fault)} cannot be judged by etcd's validator`);
      return false;
    }
    if (!needsMemoryLimits || this.#cluster.hasMemoryLimits) return true;
    this.#log.say(`skipped: ${faultName(fault)} needs memory cgroups`);
    return false;
  }

  async #injectAndHeal(
    struck: readonly ChaosFault[],
    scene: FaultContext,
    run: ChaosRun,
  ): Promise<void> {
    const { progress } = this.#options;
    const names = struck.map(faultName).join(" + ");
    const limits = struck.map(({ progressLimitMs = 0 }) => progressLimitMs);
    const fromMs = performance.now();
    let healedMs = fromMs;
    progress.status(names);
    const inject = async (): Promise<void> => {
      await Promise.all(struck.map((fault) => this.#injectFault(fault, scene)));
      healedMs = performance.now();
      progress.status(`${names}: is being healed`);
    };
    const tookMs = await run.injectAndHeal(inject, Math.max(PROGRESS_LIMIT_MS, ...limits));
    if (tookMs === undefined) return;
    for (const name of struck.map(faultName)) {
      this.#waitsMsByKind[name] = Math.max(this.#waitsMsByKind[name] ?? 0, Math.round(tookMs));
    }
    const toMs = performance.now();
    const seconds = (ms: number): string => `${(ms / 1000).toFixed(1)} s`;
    const healing = `${seconds(healedMs - fromMs)}, well again after ${seconds(toMs - healedMs)}`;
    if (this.#isWell) progress.line(`${this.#faultCount} ${names}: ${healing}`);
  }

  get #faultCount(): number {
    return Object.values(this.#faultsByKind).reduce((sum, count) => sum + count, 0);
  }

  get #isWell(): boolean {
    return this.#log.violations.length === 0;
  }

  async #injectFault(fault: ChaosFault, scene: FaultContext): Promise<void> {
    const name = faultName(fault);
    this.#faultsByKind[name] = (this.#faultsByKind[name] ?? 0) + 1;
    this.#striking = name;
    const end = this.#log.begin(name);
    await fault.strike(scene);
    end();
  }

  async #heal(): Promise<void> {
    const { network, proxy, members } = this.#cluster;
    network.heal();
    proxy.heal();
    for (const member of members) {
      member.heal();
      member.launch();
    }
    await Promise.all(members.map((member) => member.ready()));
  }

  /**
   * Checks rule R3 of the file comment: the other members must acknowledge writes again in time.
   */
  async #checkOutage(struck: ChaosMember, { probes }: ChaosRun): Promise<void> {
    const cluster = this.#cluster;
    const electionMs = Math.max(
      ...cluster.members.map(({ flags }) =>
        Number(flags["election-timeout"] ?? DEFAULT_ELECTION_MS),
      ),
    );
    const others = cluster.members.filter((member) => member !== struck).map(({ name }) => name);
    const options = { leastMs: 2 * electionMs, limitMs: PROGRESS_LIMIT_MS };
    const outageMs = Math.round(await probes.measureOutage(others, options));
    const name = this.#striking;
    this.#outagesMsByKind[name] = Math.max(this.#outagesMsByKind[name] ?? 0, outageMs);
    const { isTimed, conditions } = this.#options;
    const slownessMs = conditions ? OUTAGE_WRITES * writeMs(conditions, others.length) : 0;
    const limitMs = isTimed
      ? OUTAGE_ELECTION_TIMEOUTS * electionMs + slownessMs
      : PROGRESS_LIMIT_MS;
    if (outageMs < limitMs) return;
    const text = `during ${name}, a healthy member acknowledged no write for ${outageMs} ms, expected less than ${limitMs} ms`;
    this.#log.recordViolation({ guarantee: "progress-during-faults", text });
  }

  #createFaultContext(run: ChaosRun): FaultContext {
    const random = seededRandom(this.#options.seed + 1);
    return {
      cluster: this.#cluster,
      clients: run.traffic,
      random,
      hold: async (leastMs, mostMs) => {
        const ms = leastMs + randomBelow(random, mostMs - leastMs + 1);
        await sleep(this.#log.clock, ms, this.#options.signal);
      },
      everyMemberWrites: async () => {
        const tookMs = await run.probes.measureRecovery(PROGRESS_LIMIT_MS);
        if (tookMs === undefined) {
          throw new Error(`not every member took a write within ${PROGRESS_LIMIT_MS} ms`);
        }
      },
      othersWrite: (struck) => this.#checkOutage(struck, run),
      note: (text, member) => {
        this.#log.add({ kind: "fault", text, ...(member && { who: member.name }) });
      },
    };
  }

  #onUnexpectedExit({ name, output }: ChaosMember, how: number | string): void {
    const end = output.trimEnd().split("\n").slice(-3).join("\n");
    const text = `${name} ended by itself (${how}), and no fault excuses it:\n${end}`;
    this.#log.recordViolation({ guarantee: "no-crash", text });
  }
}
