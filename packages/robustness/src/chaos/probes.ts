/**
 * Writes that test whether members make progress. They are part of the history. Each probe opens a
 * connection of its own, because a client's connection may be broken.
 */
import { type Clock, sleep } from "@sagong/base";
import type { Channel } from "@sagong/rpc";
import type { KvRequest } from "../history/history.ts";
import type { HistoryRecorder } from "../history/recording.ts";
import type { ChaosTarget } from "./chaos-target.ts";

export interface OutageLimits {
  /** Minimum time of the measurement. A leader may resign after the first writes have succeeded. */
  readonly leastMs: number;
  /** The measurement ends when an outage has lasted this long. */
  readonly limitMs: number;
}

const WRITE_TIMEOUT_MS = 2_000;
const RETRY_MS = 50;
/** A write does not wait for the previous write, which may be lost together with the leader. */
const WRITE_EVERY_MS = 50;

export class Probes {
  readonly #target: ChaosTarget;
  readonly #recorder: HistoryRecorder;
  readonly #clock: Clock;
  #writes = 0;

  constructor(target: ChaosTarget, recorder: HistoryRecorder, clock: Clock) {
    this.#target = target;
    this.#recorder = recorder;
    this.#clock = clock;
  }

  /** The time until every member has acknowledged a new write; undefined if it exceeds the limit. */
  async measureRecovery(limitMs: number): Promise<number | undefined> {
    const clock = this.#clock;
    const sinceMs = clock.monotonicMs();
    const answers = await this.#onEach(this.#target.members, async (write) => {
      while (clock.monotonicMs() < sinceMs + limitMs) {
        if (await write()) return true;
        await sleep(clock, RETRY_MS);
      }
      return false;
    });
    return answers.every(Boolean) ? clock.monotonicMs() - sinceMs : undefined;
  }

  /** The longest time without an acknowledged write on any of these members. */
  async measureOutage(members: readonly string[], limits: OutageLimits): Promise<number> {
    const clock = this.#clock;
    const outages = await this.#onEach(members, async (write) => {
      const startedMs = clock.monotonicMs();
      const seen = { lastMs: startedMs, longestMs: 0 };
      const note = (isAcknowledged: boolean): void => {
        if (!isAcknowledged) return;
        const nowMs = clock.monotonicMs();
        seen.longestMs = Math.max(seen.longestMs, nowMs - seen.lastMs);
        seen.lastMs = nowMs;
      };
      while (seen.lastMs - startedMs <= limits.leastMs) {
        if (clock.monotonicMs() - seen.lastMs >= limits.limitMs) return limits.limitMs;
        void write().then(note);
        await sleep(clock, WRITE_EVERY_MS);
      }
      return seen.longestMs;
    });
    return Math.max(...outages);
  }

  #onEach<T>(
    members: readonly string[],
    probe: (write: () => Promise<boolean>) => Promise<T>,
  ): Promise<T[]> {
    return Promise.all(
      members.map(async (member) => {
        const channel = this.#target.connect(member);
        try {
          return await probe(() => this.#write(member, channel));
        } finally {
          await channel.close();
        }
      }),
    );
  }

  async #write(member: string, channel: Channel): Promise<boolean> {
    const value = `probe.${++this.#writes}`;
    const request: KvRequest = { kind: "put", key: `probe/${member}`, value };
    const asking = { client: `probe-${member}`, member, channel };
    const outcome = await this.#recorder.perform(asking, request, { timeoutMs: WRITE_TIMEOUT_MS });
    return outcome.kind === "answered";
  }
}
