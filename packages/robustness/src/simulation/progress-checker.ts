/**
 * Checks progress while the faults last: a member of a healthy majority (member-health.ts) answers a
 * put and then a linearizable read within three election timeouts. The checker knows no fault by
 * name. It sends its requests after each change of the machines, and regularly while one has trouble.
 *
 * The time counts from the latest of: the first unanswered request, the start of the majority's
 * health, and a new trouble of the leader. Each trouble counts once per term.
 *
 * Excused:
 * E1 a member whose link to the leader is cut, while that leader commits with other members. Members
 *    do not relay for each other, and a member that misses the leader must not depose it.
 * E2 a leader whose links are slow or lossy, but not cut. It keeps its office as long as it is heard.
 * E3 the answer "database space exceeded", after a member has run with a small quota, or was short
 *    of disk space while it reached no healthy majority. That alarm is for the whole cluster.
 *    The excuse ends when no member has had trouble for a while.
 * E4 a member that needs a snapshot from a leader whose disk is slow or hangs.
 * E5 a majority with a member that needs a snapshot, while that member waits for a slow job thread.
 *    The thread verifies the snapshot. The time counts from the thread's last call.
 * E6 a leader that returns from its trouble in the middle of an election. Its messages restart the
 *    voters' timeouts, and then the candidate deposes it. The time counts from that moment.
 *
 * Drawn conditions add their own delays to the limit.
 */
import { isEtcdError } from "@sagong/kv/client";
import type { Outcome, Violation } from "../history/history.ts";
import type { HistoryRecorder } from "../history/recording.ts";
import type { Cluster } from "../member/cluster.ts";
import type { Machine } from "../member/machine.ts";
import type { MemberHealth } from "./member-health.ts";
import type { ClusterLook } from "./steady-tracker.ts";

const ELECTION_TIMEOUTS = 3;
/** Check interval. No fault is shorter than this. */
const LOOK_MS = 50;
/** A request to a former leader may be lost, so a client repeats it. */
const RETRY_MS = 200;
/** Minimum pause after an answer. The pause is shorter if the machines have changed. */
const PAUSE_MS = { changed: 400, same: 2_000 } as const;
/** Members measure their space every second, and then clear their alarms. */
const ALARM_MS = 5_000;
const CALL_TIMEOUT_MS = 3_000;
/** The client's name in the history. */
const CLIENT = "progress";

export interface ProgressCheckerOptions {
  readonly cluster: Cluster;
  readonly health: MemberHealth;
  readonly recorder: HistoryRecorder;
  /** The time that the conditions add to an answer of this majority. */
  readonly delayMsOf: (majority: readonly Machine[]) => number;
  readonly onViolation: (violation: Violation) => void;
  readonly onLook: (look: ClusterLook) => void;
}

/** The requests to one member. */
interface Probe {
  readonly member: Machine;
  /** Set from the first request of a round until any request is answered. */
  waitingSinceMs: number | undefined;
  /** The highest delay by the conditions during this round. */
  delayMs: number;
  askedMs: number;
  answeredMs: number;
  lastError: string;
}

export class ProgressChecker {
  readonly #options: ProgressCheckerOptions;
  readonly #probes: readonly Probe[];
  /** The time since which each majority has been healthy, keyed by its members' names. */
  #healthySinceMs = new Map<string, number>();
  /** The troubles that leaders have had, with their terms. */
  readonly #leaderTroubles = new Set<string>();
  #leader: { readonly member: Machine; readonly term: number } | undefined;
  #leaderStruckMs = 0;
  #troubles = "";
  #changedMs = 0;
  #mayBeFullUntilMs = 0;
  #writes = 0;
  #isStopped = false;

  constructor(options: ProgressCheckerOptions) {
    this.#options = options;
    this.#probes = options.cluster.members.map((member) => ({
      member,
      waitingSinceMs: undefined,
      delayMs: 0,
      askedMs: 0,
      answeredMs: 0,
      lastError: "",
    }));
  }

  start(): void {
    if (this.#isStopped) return;
    this.#check();
    this.#options.cluster.world.after(LOOK_MS, () => this.start());
  }

  stop(): void {
    this.#isStopped = true;
  }

  #check(): void {
    const { cluster, health } = this.#options;
    const { nowMs } = cluster.world;
    this.#recordLeaderFaults();
    const before = this.#healthySinceMs;
    const majorities = health.majorities();
    const mayBeFull = nowMs < this.#mayBeFullUntilMs;
    this.#options.onLook({ troubles: this.#troubles, majorities, mayBeFull });
    const isVerifying = (member: Machine): boolean =>
      member.waitsForSlowJob && this.#needsSnapshot(member); // Exception E5 of the file comment.
    this.#healthySinceMs = new Map(
      majorities
        .filter((majority) => !majority.some(isVerifying))
        .map(namesOf)
        .map((names) => [names, before.get(names) ?? nowMs]),
    );
    const sinceOf = (majority: readonly Machine[]): number =>
      this.#healthySinceMs.get(namesOf(majority)) ?? nowMs;
    for (const probe of this.#probes) {
      const own = majorities.filter((majority) => majority.includes(probe.member));
      const [oldest] = own.toSorted((a, b) => sinceOf(a) - sinceOf(b));
      if (!oldest || this.#isExcused(probe.member)) {
        probe.waitingSinceMs = undefined;
        continue;
      }
      const earlierMs = probe.waitingSinceMs === undefined ? 0 : probe.delayMs;
      probe.delayMs = Math.max(earlierMs, this.#options.delayMsOf(oldest));
      if (this.#isDue(probe)) void this.#probe(probe);
      const fromMs = Math.max(probe.waitingSinceMs ?? nowMs, sinceOf(oldest), this.#leaderStruckMs);
      if (nowMs - fromMs > ELECTION_TIMEOUTS * health.electionMs + probe.delayMs) {
        return this.#reportViolation(probe, { majority: oldest, fromMs });
      }
    }
  }

  #recordLeaderFaults(): void {
    const { world, members, leader } = this.#options.cluster;
    const troubles = members.flatMap((member) => this.#activeFaultsOf(member)).join(", ");
    if (troubles !== this.#troubles) this.#changedMs = world.nowMs;
    this.#troubles = troubles;
    // Use the leader of the previous check, because a killed member no longer leads.
    for (const trouble of this.#leader ? this.#activeFaultsOf(this.#leader.member) : []) {
      const key = `${trouble} in term ${this.#leader?.term}`;
      if (!this.#leaderTroubles.has(key)) this.#leaderStruckMs = world.nowMs;
      this.#leaderTroubles.add(key);
    }
    if (!leader && this.#hasReturnedDuringElection()) this.#leaderStruckMs = world.nowMs;
    this.#leader = leader && { member: leader, term: leader.raftStatus()?.term ?? 0 };
    const mayAlarm = members.some((member) => this.#mayRaiseSpaceAlarm(member));
    const isExcused = world.nowMs < this.#mayBeFullUntilMs;
    if (mayAlarm || (isExcused && troubles !== "")) this.#mayBeFullUntilMs = world.nowMs + ALARM_MS;
  }

  /** Whether the leader of the previous check has recovered, and has met a newer term (E6). */
  #hasReturnedDuringElection(): boolean {
    if (!this.#leader) return false;
    const { member, term } = this.#leader;
    const hadTrouble = [...this.#leaderTroubles].some((key) => key.endsWith(` in term ${term}`));
    const isDeposed = (member.raftStatus()?.term ?? 0) > term;
    return hadTrouble && isDeposed && this.#activeFaultsOf(member).length === 0;
  }

  /** Whether the member may have raised the space alarm for the whole cluster (E3). */
  #mayRaiseSpaceAlarm(member: Machine): boolean {
    const { health } = this.#options;
    if (member.runningFlags.quotaBackendBytes !== undefined) return true;
    if (member.disk.faults.quotaBytes === undefined) return false;
    const isReached = (other: Machine): boolean => health.linkQualityOf(member, other) === "good";
    return !health.majorities().some((majority) => majority.every(isReached));
  }

  #activeFaultsOf(member: Machine): string[] {
    const { cluster, health } = this.#options;
    const troubles = health.activeFaultsOf(member);
    for (const other of cluster.members) {
      const link = other === member ? "good" : health.linkQualityOf(member, other);
      if (link !== "good") troubles.push(`has a ${link} link to ${other.name}`);
    }
    return troubles.map((trouble) => `${member.name} ${trouble}`);
  }

  #needsSnapshot(member: Machine): boolean {
    const snapshotIndex = this.#leader?.member.raftView()?.log.snapshot.index ?? 0;
    return (member.raftStatus()?.lastIndex ?? 0) < snapshotIndex;
  }

  #isExcused(member: Machine): boolean {
    const { cluster, health } = this.#options;
    const leader = this.#leader?.member;
    if (!leader || leader === member) return false;
    const hasDiskFault = leader.disk.faults.activeFaults(cluster.world.nowMs).length > 0;
    if (hasDiskFault && this.#needsSnapshot(member)) return true; // Exception E4 of the file comment.
    const others = cluster.members.filter((other) => other !== leader);
    const isInMajority = health.majorities().some((majority) => majority.includes(leader));
    const link = health.linkQualityOf(member, leader);
    if (link === "poor") return true; // Exception E2 of the file comment.
    if (!isInMajority && others.some((other) => health.linkQualityOf(leader, other) === "poor")) {
      return true; // Exception E2 of the file comment.
    }
    // E1. A leader that is in a healthy majority is probed directly.
    const isAnswered = ({ member: other, answeredMs, waitingSinceMs }: Probe): boolean =>
      other !== member && waitingSinceMs === undefined && answeredMs > this.#leaderStruckMs;
    return link === "cut" && (isInMajority || this.#probes.some(isAnswered));
  }

  #isDue({ waitingSinceMs, askedMs, answeredMs }: Probe): boolean {
    const { nowMs } = this.#options.cluster.world;
    if (waitingSinceMs !== undefined) return nowMs - askedMs >= RETRY_MS;
    if (this.#changedMs > askedMs) return nowMs - answeredMs >= PAUSE_MS.changed;
    return this.#troubles !== "" && nowMs - answeredMs >= PAUSE_MS.same;
  }

  /** The requests are recorded in the history, because the other checkers must know every write. */
  async #probe(probe: Probe): Promise<void> {
    const { cluster, recorder } = this.#options;
    const { member } = probe;
    probe.askedMs = cluster.world.nowMs;
    probe.waitingSinceMs ??= probe.askedMs;
    const asking = { client: CLIENT, member: member.name, channel: member.channel(CLIENT) };
    const key = `${CLIENT}/${member.name}`;
    const value = `${CLIENT}.${++this.#writes}`;
    const limit = { timeoutMs: CALL_TIMEOUT_MS + probe.delayMs };
    let outcome = await recorder.perform(asking, { kind: "put", key, value }, limit);
    if (outcome.kind === "answered" || this.#isExpectedSpaceError(outcome)) {
      outcome = await recorder.perform(asking, { kind: "range", key }, limit);
    }
    if (outcome.kind === "answered") {
      probe.waitingSinceMs = undefined;
      probe.answeredMs = cluster.world.nowMs;
    } else {
      probe.lastError = outcome.error;
    }
    await asking.channel.close();
  }

  /** Whether the request failed with an excused "database space exceeded" (E3). */
  #isExpectedSpaceError({ error }: Exclude<Outcome, { readonly kind: "answered" }>): boolean {
    const isExcused = this.#options.cluster.world.nowMs < this.#mayBeFullUntilMs;
    return isExcused && isEtcdError(error, "noSpace");
  }

  #reportViolation(
    { member, lastError }: Probe,
    { majority, fromMs }: { readonly majority: readonly Machine[]; readonly fromMs: number },
  ): void {
    this.stop();
    const atMs = this.#options.cluster.world.nowMs;
    const text =
      `${member.name} has not answered a put and a read for ${Math.round(atMs - fromMs)} ms, ` +
      `although ${namesOf(majority)} are a healthy majority. ` +
      `Leader: ${this.#leader?.member.name ?? "none"}. Troubles: ${this.#troubles || "none"}. ` +
      `Last error: ${lastError || "none"}`;
    this.#options.onViolation({ guarantee: "progress-during-faults", text, atMs });
  }
}

function namesOf(members: readonly Machine[]): string {
  return members.map(({ name }) => name).join(", ");
}
