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
import { errorText, randomBelow, seededRandom } from "@sagong/base";
import {
  type Conditions,
  type FinalState,
  type History,
  type TraceEvent,
  type Traffic,
  type Violation,
  writeMs,
} from "@sagong/robustness";
import { checkCalm } from "./calm.ts";
import { chaosTraffic, makeFirstWrite, probeMembers } from "./chaos-traffic.ts";
import { checkChaosHistory, readFinalStates } from "./checks.ts";
import { ChaosCluster } from "./cluster.ts";
import type { EtcdReport } from "./etcd-report.ts";
import { Deck } from "./faults/deck.ts";
import { type ChaosFault, faultName, type FaultContext } from "./faults/fault.ts";
import { interruptibleWait } from "./interruptible-wait.ts";
import { measureOutage } from "./measure-outage.ts";
import type { ChaosMember } from "./member.ts";
import { Monitor } from "./monitor.ts";
import type { Progress } from "./progress.ts";
import { RunLog } from "./run-log.ts";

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
  const run = new ChaosRun(options);
  try {
    return await run.run();
  } finally {
    await run.close();
  }
}

class ChaosRun {
  readonly #options: ChaosOptions;
  readonly #log: RunLog;
  readonly #faultsByKind: Record<string, number> = {};
  readonly #waitsMsByKind: Record<string, number> = {};
  readonly #outagesMsByKind: Record<string, number> = {};
  /** The name of the fault that has struck last. */
  #striking = "";
  readonly #cluster: ChaosCluster;
  /** The periods use the same clock as the history. */
  readonly #unsettled: { readonly fromMs: number; readonly toMs: number }[] = [];
  #hasPassed = false;

  constructor(options: ChaosOptions) {
    const log = new RunLog(options.progress);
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
    const monitor = new Monitor(cluster, this.#log);
    const traffic = chaosTraffic(cluster, { seed, operationsPerSecond, isForEtcd, conditions });
    if (isForEtcd) await makeFirstWrite(cluster, traffic);
    traffic.start();
    let finalStates: readonly FinalState[] = [];
    const stopCollecting = etcdReport?.keepCollecting(cluster);
    try {
      await this.#injectFaultsUntilDone(traffic);
      finalStates = await this.#finishTraffic(traffic);
      await etcdReport?.collectLogs(cluster, { isLast: true });
    } finally {
      stopCollecting?.();
      await monitor.stop();
    }
    this.#log.say("judging what clients were told");
    const { history } = traffic;
    const unsettled = this.#unsettled;
    for (const violation of traffic.violations) this.#log.recordViolation(violation);
    for (const violation of checkChaosHistory(history, { finalStates, unsettled }))
      this.#log.recordViolation(violation);
    this.#hasPassed = this.#isWell;
    return {
      seed,
      members: cluster.members.map(({ name }) => name),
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

  async #injectFaultsUntilDone(traffic: Traffic): Promise<void> {
    const { seed, durationMs, rounds, signal, faults, conditions, isTimed } = this.#options;
    const possible = faults.filter((fault) => this.#isPossible(fault));
    if (possible.length === 0)
      throw new Error("Cannot strike: none of the faults is possible here");
    const deck = new Deck(seededRandom(seed), possible);
    const scene = this.#createFaultContext(traffic);
    await this.#waitForProgress(traffic, []);
    if (conditions && isTimed) {
      this.#options.progress.status("no fault");
      for (const violation of await checkCalm(this.#cluster, traffic, signal))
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
      await this.#injectAndHeal(deck.draw(), scene, traffic);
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
    traffic: Traffic,
  ): Promise<void> {
    const { progress } = this.#options;
    const names = struck.map(faultName).join(" + ");
    const fromMs = performance.now();
    progress.status(names);
    await Promise.all(struck.map((fault) => this.#injectFault(fault, scene)));
    const healedMs = performance.now();
    progress.status(`${names}: is being healed`);
    await this.#heal();
    if (this.#isWell) await this.#waitForProgress(traffic, struck);
    const toMs = performance.now();
    this.#unsettled.push({ fromMs, toMs });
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
    await Promise.all(members.map((member) => this.#waitUntilReady(member)));
    this.#log.add({ kind: "process", text: "healed" });
  }

  async #waitUntilReady(member: ChaosMember): Promise<void> {
    try {
      await member.ready();
    } catch (error) {
      this.#log.recordViolation({ guarantee: "progress-after-heal", text: errorText(error) });
    }
  }

  /** Resolves when every member acknowledges writes again after these faults. */
  async #waitForProgress(traffic: Traffic, faults: readonly ChaosFault[]): Promise<void> {
    const limits = faults.map(({ progressLimitMs = PROGRESS_LIMIT_MS }) => progressLimitMs);
    const limitMs = Math.max(PROGRESS_LIMIT_MS, ...limits);
    const tookMs = await probeMembers(this.#cluster, traffic, limitMs);
    if (tookMs === undefined) {
      const text = `not every member acknowledged a write within ${limitMs} ms of a heal`;
      this.#log.recordViolation({ guarantee: "progress-after-heal", text });
      return;
    }
    for (const name of faults.map(faultName)) {
      this.#waitsMsByKind[name] = Math.max(this.#waitsMsByKind[name] ?? 0, Math.round(tookMs));
    }
  }

  /**
   * Checks rule R3 of the file comment: the other members must acknowledge writes again in time.
   */
  async #checkOutage(struck: ChaosMember, { recorder }: Traffic): Promise<void> {
    const cluster = this.#cluster;
    const electionMs = Math.max(
      ...cluster.members.map(({ flags }) =>
        Number(flags["election-timeout"] ?? DEFAULT_ELECTION_MS),
      ),
    );
    const others = cluster.members.filter((member) => member !== struck);
    const options = { cluster, recorder, leastMs: 2 * electionMs, limitMs: PROGRESS_LIMIT_MS };
    const outageMs = Math.round(await measureOutage(others, options));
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

  /**
   * Makes a last write, waits until all watches have seen it, and stops the clients. Then reads the
   * members' final data.
   */
  async #finishTraffic(traffic: Traffic): Promise<readonly FinalState[]> {
    const wasWell = this.#isWell;
    for (const violation of await traffic.finish({ withinMs: END_LIMIT_MS })) {
      this.#log.recordViolation(violation);
    }
    this.#log.say("clients have stopped");
    if (!wasWell) return [];
    try {
      const { states, violations } = await readFinalStates(this.#cluster, traffic.newestRevision);
      for (const violation of violations) this.#log.recordViolation(violation);
      return states;
    } catch (error) {
      this.#log.recordViolation({ guarantee: "progress-after-heal", text: errorText(error) });
      return [];
    }
  }

  #createFaultContext(clients: Traffic): FaultContext {
    const random = seededRandom(this.#options.seed + 1);
    return {
      cluster: this.#cluster,
      clients,
      random,
      hold: async (leastMs, mostMs) => {
        const ms = leastMs + randomBelow(random, mostMs - leastMs + 1);
        await interruptibleWait(ms, this.#options.signal);
      },
      everyMemberWrites: async () => {
        const tookMs = await probeMembers(this.#cluster, clients, PROGRESS_LIMIT_MS);
        if (tookMs === undefined) {
          throw new Error(`not every member took a write within ${PROGRESS_LIMIT_MS} ms`);
        }
      },
      othersWrite: (struck) => this.#checkOutage(struck, clients),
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
