/** Measures how long members acknowledge no write while a fault lasts. */
import { setTimeout as delay } from "node:timers/promises";
import type { KvRequest, Traffic } from "@sagong/robustness";
import type { ChaosCluster } from "./cluster.ts";
import type { ChaosMember } from "./member.ts";

export interface OutageOptions extends Pick<Traffic, "recorder"> {
  readonly cluster: ChaosCluster;
  /** Minimum time of the measurement. A leader may resign after the first writes have succeeded. */
  readonly leastMs: number;
  /** The measurement ends when an outage has lasted this long. */
  readonly limitMs: number;
}

/** A write does not wait for the previous write, which may be lost together with the leader. */
const WRITE_EVERY_MS = 100;
const WRITE_TIMEOUT_MS = 5_000;

/** The longest time without an acknowledged write on any of the members. */
export async function measureOutage(
  members: readonly ChaosMember[],
  options: OutageOptions,
): Promise<number> {
  return Math.max(...(await Promise.all(members.map((member) => outageOf(member, options)))));
}

async function outageOf(
  member: ChaosMember,
  { cluster, recorder, leastMs, limitMs }: OutageOptions,
): Promise<number> {
  const channel = cluster.channel(member);
  const asking = { client: `progress-${member.name}`, member: member.name, channel };
  const startedMs = performance.now();
  const seen = { lastMs: startedMs, longestMs: 0 };
  const write = async (): Promise<void> => {
    const value = `progress.${member.name}.${performance.now()}`;
    const request: KvRequest = { kind: "put", key: `progress/${member.name}`, value };
    const outcome = await recorder.perform(asking, request, { timeoutMs: WRITE_TIMEOUT_MS });
    if (outcome.kind !== "answered") return;
    const nowMs = performance.now();
    seen.longestMs = Math.max(seen.longestMs, nowMs - seen.lastMs);
    seen.lastMs = nowMs;
  };
  const writes: Promise<void>[] = [];
  try {
    while (seen.lastMs - startedMs < leastMs) {
      if (performance.now() - seen.lastMs >= limitMs) return limitMs;
      writes.push(write());
      await delay(WRITE_EVERY_MS);
    }
    return seen.longestMs;
  } finally {
    await channel.close();
    await Promise.all(writes);
  }
}
