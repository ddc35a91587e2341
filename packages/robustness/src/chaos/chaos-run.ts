/**
 * The steps of every run on real processes: the simulator's clients start, each fault is healed and
 * followed by a write on every member, the clients end, and the checkers judge the history.
 * `sagong chaos` and `npm run verify -- chaos` add their own faults.
 *
 * Every failure goes to the log. A missed time limit has the guarantee `progress-after-heal`.
 */
import { crc32c, encodeUtf8, errorText, seededRandom } from "@sagong/base";
import type { CheckContext, FinalState } from "../check/check-context.ts";
import { checkHistory } from "../check/check-history.ts";
import { checkHashes } from "../check/compare-members.ts";
import { leaseBounds } from "../check/lease-bounds.ts";
import { hasWritten } from "../check/store-sequence.ts";
import type { History } from "../history/history.ts";
import { SERVICES, STEADY, type TrafficProfile } from "../traffic/traffic-profile.ts";
import type { TrafficFilter } from "../traffic/traffic-run.ts";
import { Traffic, type TrafficOptions } from "../traffic/traffic.ts";
import type { ChaosTarget } from "./chaos-target.ts";
import { readFinalStates } from "./final-states.ts";
import { Monitor } from "./monitor.ts";
import { Probes } from "./probes.ts";
import type { RunLog } from "./run-log.ts";

export interface ChaosRunOptions extends TrafficOptions {
  readonly seed: number;
  readonly filter?: TrafficFilter;
}

const KV_CLIENTS_PER_MEMBER = 4;
const COMPACTION_MS = 10_000;
/** The seed and a checksum of a random stream's name are combined into one safe integer. */
const SEEDS = 2 ** 20;
/** The longest election timeout that any fault gives a member. */
const ELECTION_MS_MAX = 2_000;

export function chaosProfile(memberCount: number, operationsPerSecond: number): TrafficProfile {
  const kvClients = KV_CLIENTS_PER_MEMBER * memberCount;
  return {
    ...STEADY,
    name: "chaos",
    kvClients,
    services: SERVICES,
    thinkMs: (1000 * kvClients) / operationsPerSecond,
    watchClients: 2 * memberCount,
    leaseClients: memberCount,
    lockClients: memberCount,
    compactionMs: COMPACTION_MS,
  };
}

export class ChaosRun {
  readonly traffic: Traffic;
  readonly monitor: Monitor;
  readonly probes: Probes;
  readonly #target: ChaosTarget;
  readonly #log: RunLog;
  readonly #isShared: boolean;
  /** The periods from the start of a fault until all members made progress again. */
  readonly #unsettled: { readonly fromMs: number; readonly toMs: number }[] = [];
  #finalStates: readonly FinalState[] = [];

  constructor(target: ChaosTarget, log: RunLog, { seed, filter, ...options }: ChaosRunOptions) {
    const surroundings = {
      clock: log.clock,
      chance: (name: string) => seededRandom((seed % SEEDS) * 2 ** 32 + crc32c(encodeUtf8(name))),
      members: target.members,
      connect: (_client: string, member: string) => target.connect(member),
      ...(filter && { filter }),
    };
    this.traffic = new Traffic(surroundings, options);
    this.monitor = new Monitor(target, log);
    this.probes = new Probes(target, this.traffic.recorder, log.clock);
    this.#target = target;
    this.#log = log;
    this.#isShared = options.isShared ?? false;
  }

  get isWell(): boolean {
    return this.#log.violations.length === 0;
  }

  /** Returns the time from the heal until every member acknowledged a write; undefined if one did not. */
  async injectAndHeal(
    inject: () => Promise<unknown>,
    limitMs: number,
  ): Promise<number | undefined> {
    const fromMs = this.#log.nowMs();
    await inject();
    await this.#target.heal().catch((error: unknown) => this.#recordStall(errorText(error)));
    this.#log.add({ kind: "process", text: "healed" });
    const tookMs = this.isWell ? await this.waitForProgress(limitMs) : undefined;
    this.#unsettled.push({ fromMs, toMs: this.#log.nowMs() });
    return tookMs;
  }

  async waitForProgress(limitMs: number): Promise<number | undefined> {
    const tookMs = await this.probes.measureRecovery(limitMs);
    if (tookMs === undefined) {
      this.#recordStall(`not every member acknowledged a write within ${limitMs} ms of a heal`);
    }
    return tookMs;
  }

  /** Stops the clients once all watches have delivered a last write. Then reads the members' data. */
  async finish(limitMs: number): Promise<void> {
    const log = this.#log;
    const missing = await this.traffic.finish({ withinMs: limitMs });
    for (const violation of missing) log.recordViolation(violation);
    log.say("clients have stopped");
    if (!this.isWell) return;
    const revision = lastWrittenRevision(this.traffic.history);
    const read = { revision, isShared: this.#isShared, limitMs, clock: log.clock };
    try {
      const ends = await readFinalStates(this.#target, read);
      this.#finalStates = ends.map(({ state }) => state);
      const hashes = ends.flatMap(({ hash }) => hash ?? []);
      for (const violation of checkHashes(hashes)) log.recordViolation(violation);
    } catch (error) {
      this.#recordStall(errorText(error));
    }
  }

  /** Checks everything that the clients were told so far, and returns that history. */
  judge(context: CheckContext = {}): History {
    const { history, violations } = this.traffic;
    const found = checkHistory(history, {
      finalStates: this.#finalStates,
      leaseBounds: leaseBounds({ electionMs: ELECTION_MS_MAX, unsettled: this.#unsettled }),
      ...(this.#isShared && { isShared: true, toleratesGaps: true, compactsItself: true }),
      ...context,
    });
    for (const violation of [...violations, ...found]) this.#log.recordViolation(violation);
    return history;
  }

  #recordStall(text: string): void {
    this.#log.recordViolation({ guarantee: "progress-after-heal", text });
  }
}

function lastWrittenRevision({ operations }: History): number {
  let last = 0;
  for (const { outcome } of operations) {
    if (outcome.kind !== "answered" || !hasWritten(outcome.response)) continue;
    last = Math.max(last, outcome.response.revision);
  }
  return last;
}
