/**
 * The liveness phase: all faults are over, every machine has power, and the store must make
 * progress in bounded time. Each bound is generous compared with the product's own timeouts: an
 * election takes one to two seconds, a channel reconnects within one, and a silent connection is
 * given up after 15 s.
 *
 * Verified: every member serves and knows a leader; a write on each member is acknowledged; the
 * members' applied states become identical to the last byte.
 * Not verified: members that refuse data that a fault has damaged, because they must refuse it.
 */
import { errorText } from "@sagong/base";
import type { Outcome, Violation } from "../history/history.ts";
import type { HistoryRecorder } from "../history/recording.ts";
import type { Cluster } from "../member/cluster.ts";
import type { Machine } from "../member/machine.ts";

/** Maximum time until all members know a leader. */
const LEADER_MS = 40_000;
/** Maximum time until a write on each member is acknowledged. */
const WRITE_MS = 40_000;
const WRITE_TIMEOUT_MS = 5_000;
const WRITE_PAUSE_MS = 200;
/** Maximum time until the applied states are equal, including transfers of snapshots. */
const EQUAL_MS = 60_000;
const EQUAL_LOOK_MS = 250;

/** The client's name in the history. */
const CLIENT = "liveness";

export interface LivenessOptions {
  /**
   * Whether a fault has damaged the member's data, so that it may refuse to serve permanently.
   * Never true for a majority.
   */
  readonly isLeftOut: (member: Machine) => boolean;
  readonly start: (member: Machine) => void;
}

export class LivenessChecker {
  readonly #cluster: Cluster;
  readonly #options: LivenessOptions;

  constructor(cluster: Cluster, options: LivenessOptions) {
    this.#cluster = cluster;
    this.#options = options;
  }

  get members(): readonly Machine[] {
    return this.#cluster.members.filter((member) => !this.#options.isLeftOut(member));
  }

  /** Starts all stopped members, and waits until all know a leader. */
  async recover(): Promise<Violation | undefined> {
    const { world, members } = this.#cluster;
    for (const member of members) {
      if (!member.isRunning && !this.#options.isLeftOut(member)) this.#options.start(member);
    }
    const knowsLeader = (member: Machine): boolean => member.raftStatus()?.leaderId !== undefined;
    const isDone = (): boolean => this.members.every(knowsLeader);
    if (await world.runUntilTrue(isDone, world.nowMs + LEADER_MS)) return undefined;
    const states = members
      .map((member) => `${member.name} ${describeMemberState(member)}`)
      .join(", ");
    return this.#violation(`no leader that all know within ${LEADER_MS} ms: ${states}`);
  }

  async writeToEveryMember(recorder: HistoryRecorder): Promise<Violation | undefined> {
    const { world } = this.#cluster;
    let writes = 0;
    for (const member of this.members) {
      const untilMs = world.nowMs + WRITE_MS;
      for (;;) {
        const value = `${CLIENT}.${++writes}`;
        const call = write(member, recorder, value);
        const outcome = await world.settle(call, 2 * WRITE_TIMEOUT_MS);
        if (outcome.kind === "answered") break;
        await world.runUntil(world.nowMs + WRITE_PAUSE_MS);
        if (world.nowMs < untilMs) continue;
        return this.#violation(
          `a write on ${member.name} was not acknowledged within ${WRITE_MS} ms: ${outcome.error}`,
        );
      }
    }
    return undefined;
  }

  async awaitEqualState(): Promise<Violation | undefined> {
    const { world } = this.#cluster;
    // One member is damaged and all others were emptied, so no member is required to recover.
    if (this.members.length === 0) return undefined;
    const untilMs = world.nowMs + EQUAL_MS;
    let states: string[] = [];
    while (world.nowMs < untilMs) {
      const digests = this.members.map((member) => member.appliedDigest());
      const [first] = digests;
      if (first && digests.every((other) => other?.index === first.index)) {
        if (digests.every((other) => other?.digest === first.digest)) return undefined;
        return {
          guarantee: "members-equal",
          atMs: world.nowMs,
          text:
            `the applied states of index ${first.index} differ: ` +
            this.members.map(({ name }, i) => `${name} ${digests[i]?.digest}`).join(", "),
        };
      }
      states = this.members.map(({ name }, i) => `${name} at ${digests[i]?.index}`);
      await world.runUntil(world.nowMs + EQUAL_LOOK_MS);
    }
    return this.#violation(
      `members have not applied the same within ${EQUAL_MS} ms: ${states.join(", ")}`,
    );
  }

  #violation(text: string): Violation {
    return { guarantee: "liveness", text, atMs: this.#cluster.world.nowMs };
  }
}

/** Makes a write. It is recorded in the history, because the checkers must know every write. */
async function write(member: Machine, recorder: HistoryRecorder, value: string): Promise<Outcome> {
  const channel = member.channel(CLIENT);
  try {
    const key = `${CLIENT}/${member.name}`;
    return await recorder.perform(
      { client: CLIENT, member: member.name, channel },
      { kind: "put", key, value },
      { timeoutMs: WRITE_TIMEOUT_MS },
    );
  } finally {
    await channel.close();
  }
}

function describeMemberState(member: Machine): string {
  const status = member.raftStatus();
  if (status) return `${status.role} in term ${status.term}`;
  const why = member.failure === undefined ? "" : ` (${errorText(member.failure)})`;
  return member.isRunning ? "starting" : `not running${why}`;
}
