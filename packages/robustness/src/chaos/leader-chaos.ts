/**
 * The run of `sagong chaos`: kills, pauses and cuts off one leader after another. Each fault lasts
 * until the other members acknowledge writes again. The seed determines the order of the faults and
 * the clients' requests, but not their timing.
 *
 * The clients keep below `CHAOS_PREFIX`. Beside another program they never compact.
 */
import { type Clock, encodeUtf8, type Random, seededRandom, sleep } from "@sagong/base";
import { type Channel, createChannel } from "@sagong/rpc";
import { randomBetween, shuffle } from "../traffic/random-choices.ts";
import { chaosProfile, ChaosRun } from "./chaos-run.ts";
import { prefixedChannel } from "./prefixed-channel.ts";
import { RunLog } from "./run-log.ts";
import type { LeaderFault, LeaderFaultKind, LeaderRun } from "./verdict.ts";

export interface FaultyMember {
  readonly name: string;
  readonly endpoint: string;
  kill(): Promise<void>;
  pause(): Promise<void>;
  isolate(): Promise<void>;
}

export interface FaultyStores {
  readonly members: readonly FaultyMember[];
  heal(): Promise<void>;
}

export interface LeaderChaosOptions {
  readonly seed: number;
  readonly kinds: readonly LeaderFaultKind[];
  /** Whether another program uses the store, too. */
  readonly isShared: boolean;
  readonly clock: Clock;
  /** Called when a fault has struck, and again when its outage has ended. */
  readonly onFault: (fault: LeaderFault) => void;
}

const CHAOS_PREFIX = "sagong-chaos/";
const OPERATIONS_PER_SECOND = 100;
/** Shorter than usual, so that a client soon leaves a struck member and the run ends quickly. */
const CLIENT_WAIT_MS_MAX = 1_000;
/** Much longer than necessary, for busy machines. */
const PROGRESS_LIMIT_MS = 30_000;
/** Time for which a fault goes on beside the new leader. */
const HOLD_MS = [100, 500] as const;
const CALM_MS = [200, 600] as const;
/** A fault and its calm need about this long, so none begins later before the end. */
const FAULT_MS = 2_000;

export class LeaderChaos {
  readonly #stores: FaultyStores;
  readonly #options: LeaderChaosOptions;
  readonly #names: readonly string[];
  readonly #log: RunLog;
  readonly #run: ChaosRun;
  readonly #random: Random;
  readonly #faults: LeaderFault[] = [];
  readonly #channels = new Set<Channel>();
  #struck: LeaderFault | undefined;
  #isFinished = false;

  constructor(stores: FaultyStores, options: LeaderChaosOptions) {
    const { seed, isShared, clock } = options;
    this.#stores = stores;
    this.#options = options;
    this.#names = stores.members.map(({ name }) => name);
    this.#log = new RunLog(clock);
    this.#random = seededRandom(seed);
    const target = {
      members: this.#names,
      connect: (name: string) => this.#connect(name),
      heal: () => this.#heal(),
    };
    const profile = {
      ...chaosProfile(this.#names.length, OPERATIONS_PER_SECOND),
      // Each operation names its member. Leases would delay the end until they have expired.
      services: [],
      leaseClients: 0,
      lockClients: 0,
      unusualClients: 0,
      ...(isShared && { compactionMs: undefined }),
    };
    const traffic = { seed, profile, isShared, waitMsMax: CLIENT_WAIT_MS_MAX };
    this.#run = new ChaosRun(target, this.#log, traffic);
  }

  nowMs(): number {
    return this.#log.nowMs();
  }

  /** The fault that is in effect. */
  get struck(): LeaderFault | undefined {
    return this.#struck;
  }

  /** Undefined if the member does not answer. */
  roleOf(member: string): "leader" | "follower" | undefined {
    return this.#run.monitor.roles.get(member)?.role;
  }

  /** Strikes leaders until the time is over, `signal` is aborted or the store does not recover. */
  async injectFaults(durationMs: number, signal: AbortSignal): Promise<void> {
    const run = this.#run;
    const deck: LeaderFaultKind[] = [];
    run.traffic.start();
    await run.waitForProgress(PROGRESS_LIMIT_MS);
    do {
      await sleep(this.#log.clock, randomBetween(this.#random, CALM_MS), signal);
      const leader = await run.monitor.findLeader(this.#names);
      if (signal.aborted || !run.isWell) return;
      if (deck.length === 0) deck.push(...shuffle(this.#random, this.#options.kinds));
      const kind = leader === undefined ? undefined : deck.pop();
      if (leader === undefined || kind === undefined) continue;
      await run.injectAndHeal(() => this.#inject(kind, leader), PROGRESS_LIMIT_MS);
    } while (this.nowMs() + FAULT_MS < durationMs);
  }

  /** Ends the clients in order, and reads the members' data. */
  async finish(): Promise<void> {
    if (!this.#run.isWell) return;
    await this.#run.finish(PROGRESS_LIMIT_MS);
    this.#isFinished = this.#run.isWell;
  }

  /** Ends the run at any step, and checks the history. */
  async judge(): Promise<LeaderRun> {
    const durationMs = this.nowMs();
    this.#run.traffic.abort();
    await this.#run.monitor.stop();
    await Promise.all(this.#channels.values().map((channel) => channel.close()));
    const history = this.#run.judge({
      hasInexactCompactions: true,
      // An unfinished run has revisions that no watch has delivered yet.
      ...(!this.#isFinished && { toleratesGaps: true }),
    });
    // Steps that are still running must not change the result.
    const events = [...this.#log.trace];
    const violations = [...this.#log.violations];
    const faults = [...this.#faults];
    return { members: this.#names, durationMs, faults, history, events, violations };
  }

  async #inject(kind: LeaderFaultKind, member: string): Promise<void> {
    const log = this.#log;
    const { probes, monitor } = this.#run;
    const others = this.#names.filter((name) => name !== member);
    await this.#member(member)[kind]();
    const fault = { atMs: Math.round(log.nowMs()), kind, member };
    const place = this.#faults.push(fault) - 1;
    this.#struck = fault;
    this.#options.onFault(fault);
    const endFault = log.begin(`${kind} ${member}`);
    if (kind === "kill") log.add({ kind: "process", who: member, text: "killed", phase: "end" });
    const endOutage = log.begin("no writes");
    const outageMs = await probes.measureOutage(others, { leastMs: 0, limitMs: PROGRESS_LIMIT_MS });
    endOutage();
    if (outageMs < PROGRESS_LIMIT_MS) {
      await monitor.findLeader(others);
      this.#struck = { ...fault, outageMs: Math.round(outageMs) };
      this.#faults[place] = this.#struck;
      this.#options.onFault(this.#struck);
      await sleep(log.clock, randomBetween(this.#random, HOLD_MS));
    } else {
      const text = `${others.join(" and ")} did not resume writes within ${PROGRESS_LIMIT_MS} ms`;
      log.recordViolation({ guarantee: "progress-during-faults", text });
    }
    endFault();
  }

  async #heal(): Promise<void> {
    const struck = this.#struck;
    this.#struck = undefined;
    if (struck?.kind === "kill") {
      this.#log.add({ kind: "process", who: struck.member, text: "starts", phase: "begin" });
    }
    await this.#stores.heal();
  }

  #connect(name: string): Channel {
    const channel = createChannel({ endpoint: this.#member(name).endpoint });
    this.#channels.add(channel);
    return prefixedChannel(channel, encodeUtf8(CHAOS_PREFIX));
  }

  #member(name: string): FaultyMember {
    const member = this.#stores.members.find((one) => one.name === name);
    if (!member) throw new Error(`Cannot find the member ${name}`);
    return member;
  }
}
