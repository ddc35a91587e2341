/**
 * A client with a name, its own random numbers, and a current member. It switches to another member
 * if there is no answer, and sometimes without a reason.
 */
import type { Random } from "@sagong/base";
import type { Channel } from "@sagong/rpc";
import type { KvRequest, Outcome } from "../history/history.ts";
import type { CallOrigin } from "../history/recording.ts";
import { randomPauseMs, randomChance, oneOf } from "./random-choices.ts";
import type { TrafficRun } from "./traffic-run.ts";

/** Longer than a member's own timeout (5 s and two election timeouts), so that the member can report the reason. */
const PATIENT_TIMEOUT_MS = 9_000;
/** This timeout is shorter than an election. */
const HASTY_TIMEOUT_MS = 800;
const HASTY_SHARE = 0.15;
const WANDER_SHARE = 0.05;
/** Maximum time until a pausing client notices that the run is stopping. */
const PAUSE_STEP_MS = 2_000;

export class TrafficClient {
  readonly name: string;
  readonly random: Random;
  readonly run: TrafficRun;
  readonly #channels = new Map<string, Channel>();
  #member: string;

  constructor(name: string, run: TrafficRun) {
    this.name = name;
    this.run = run;
    run.clientNames.add(name);
    this.random = run.surroundings.chance(`client ${name}`);
    this.#member = oneOf(this.random, run.surroundings.members);
  }

  get member(): string {
    return this.#member;
  }

  get asking(): CallOrigin {
    return { client: this.name, member: this.#member };
  }

  channel(member: string = this.#member): Channel {
    return this.#channels.getOrInsertComputed(member, () =>
      this.run.surroundings.connect(this.name, member),
    );
  }

  /** Switches to another member, if there is one. */
  switchMember(): void {
    const others = this.run.surroundings.members.filter((member) => member !== this.#member);
    if (others.length > 0) this.#member = oneOf(this.random, others);
  }

  /** Sends `request` to the current member, and records it. */
  async perform(request: KvRequest): Promise<Outcome> {
    const { recorder } = this.run;
    const timeoutMs = this.timeoutMs();
    const asking = { client: this.name, member: this.#member, channel: this.channel() };
    const outcome = await recorder.perform(asking, request, { timeoutMs });
    if (outcome.kind === "answered") this.run.trackRevisions(outcome.response);
    if (outcome.kind === "unknown" || randomChance(this.random, WANDER_SHARE)) this.switchMember();
    return outcome;
  }

  timeoutMs(): number {
    if (this.run.isPatient) return PATIENT_TIMEOUT_MS;
    const isHasty = randomChance(this.random, HASTY_SHARE);
    return Math.min(isHasty ? HASTY_TIMEOUT_MS : PATIENT_TIMEOUT_MS, this.run.waitMsMax);
  }

  /** Waits for a random time with this mean, or until the run is stopping. */
  async pause(meanMs: number): Promise<void> {
    const { run } = this;
    const untilMs = run.nowMs + randomPauseMs(this.random, meanMs);
    while (run.nowMs < untilMs && !run.isStopping) {
      // A real clock has advanced since the loop's condition.
      const leftMs = Math.max(0, untilMs - run.nowMs);
      await run.sleep(Math.min(PAUSE_STEP_MS, run.waitMsMax / 4, leftMs));
    }
  }

  /**
   * Waits between two actions that the client starts by itself. Also waits out the quiet periods
   * that all clients share.
   */
  async pauseBetweenActions(meanMs: number): Promise<void> {
    await this.pause(meanMs);
    const { quietMs } = this.run;
    if (quietMs === 0) return;
    await this.run.sleep(quietMs);
    // Clients must not all continue at the same moment.
    await this.pause(meanMs);
  }

  async close(): Promise<void> {
    await Promise.all([...this.#channels.values()].map((channel) => channel.close()));
  }
}
