/** Generates the client load for faults in the "service" group: many, large or slow requests. */
import { encodeUtf8 } from "@sagong/base";
import { WatchCreateRequest } from "@sagong/kv/testing";
import { randomBetween, randomChance } from "./random-choices.ts";
import { KV_PREFIX, KV_PREFIX_END, kvKey } from "./kv-request.ts";
import { TrafficClient } from "./traffic-client.ts";
import type { TrafficRun } from "./traffic-run.ts";
import { WatchStream } from "./watch-stream.ts";

/** Number of watches per stream. etcd's own clients share a connection in the same way. */
const WATCHES_PER_STREAM = 250;
const PROGRESS_MS = 5_000;
const KEYS = 20;
const KIB = 1024;
/**
 * Sizes of large values. Most need a few packets. Some are close to etcd's limit of 1.5 MiB, and
 * may be refused.
 */
const LARGE_KIB: readonly [number, number] = [50, 300];
const HUGE_KIB: readonly [number, number] = [1_300, 1_700];
const HUGE_SHARE = 0.25;
const TOO_LARGE_KIB = 1_700;
const LARGE_PAUSE_MS = 700;

/** Sends `operations` puts at once, to all members. Then deletes their keys in one request. */
export async function sendBurst(
  run: TrafficRun,
  { name, operations }: { readonly name: string; readonly operations: number },
): Promise<void> {
  const clients = run.surroundings.members.map(
    (_, i) => new TrafficClient(`${name}.${i + 1}`, run),
  );
  await Promise.all(
    Array.from({ length: operations }, async (_, i) => {
      const client = clients[i % clients.length] as TrafficClient; // There is at least one member.
      const value = run.uniqueValue(client.name);
      await client.perform({ kind: "put", key: `burst/${i % KEYS}`, value });
    }),
  );
  await clients[0]?.perform({ kind: "delete", key: "burst/", rangeEnd: "burst0" });
  await Promise.all(clients.map((client) => client.close()));
}

/** Sends `operations` puts to one member, one every `everyMs`, without waiting for answers. */
export async function sendPacedWrites(
  run: TrafficRun,
  options: {
    readonly name: string;
    readonly member: string;
    readonly operations: number;
    readonly everyMs: number;
  },
): Promise<void> {
  const { name, member, operations, everyMs } = options;
  const client = new TrafficClient(name, run);
  const asking = { client: name, member, channel: client.channel(member) };
  const puts: Promise<unknown>[] = [];
  for (let i = 0; i < operations && !run.isStopping; i++) {
    const value = run.uniqueValue(name);
    const put = { kind: "put", key: `burst/${i % KEYS}`, value } as const;
    puts.push(run.recorder.perform(asking, put, { timeoutMs: client.timeoutMs() }));
    await run.sleep(everyMs);
  }
  await Promise.all(puts);
  await client.close();
}

/** Writes large values one after the other for `durationMs`. The first one exceeds the limit of a request. */
export async function sendLargeRequests(
  run: TrafficRun,
  { name, durationMs }: { readonly name: string; readonly durationMs: number },
): Promise<void> {
  const client = new TrafficClient(name, run);
  const untilMs = run.nowMs + durationMs;
  for (let i = 0; run.nowMs < untilMs && !run.isStopping; i++) {
    const sizeBytes = (i === 0 ? TOO_LARGE_KIB : randomLargeSizeKib(client)) * KIB;
    const value = run.uniqueValue(name, sizeBytes);
    await client.perform({ kind: "put", key: `large/${i % 2}`, value });
    await client.pause(LARGE_PAUSE_MS);
  }
  // Delete the large values, or they would enlarge every later snapshot and read in the run.
  await client.perform({ kind: "delete", key: "large/", rangeEnd: "large0" });
  await client.close();
}

function randomLargeSizeKib({ random }: TrafficClient): number {
  return randomBetween(random, randomChance(random, HUGE_SHARE) ? HUGE_KIB : LARGE_KIB);
}

/**
 * Opens `count` watches at once, and closes them after `durationMs`. One watch in ten covers many
 * keys.
 */
export async function openManyWatches(
  run: TrafficRun,
  options: { readonly name: string; readonly count: number; readonly durationMs: number },
): Promise<void> {
  const { name, count, durationMs } = options;
  const client = new TrafficClient(name, run);
  const streams: WatchStream[] = [];
  for (let left = count; left > 0; left -= WATCHES_PER_STREAM) {
    const requests = Array.from({ length: Math.min(left, WATCHES_PER_STREAM) }, () =>
      randomWatchRequest(client),
    );
    streams.push(new WatchStream({ client, requests, progressMs: PROGRESS_MS }));
    client.switchMember();
  }
  const timer = run.surroundings.clock.schedule(durationMs, () => {
    for (const stream of streams) stream.end();
  });
  await Promise.all(streams.map((stream) => stream.read()));
  timer.cancel();
  await client.close();
}

function randomWatchRequest({ random }: TrafficClient): WatchCreateRequest {
  const isWide = randomChance(random, 0.1);
  return WatchCreateRequest.create({
    key: encodeUtf8(isWide ? KV_PREFIX : kvKey(randomBetween(random, [0, KEYS]))),
    rangeEnd: encodeUtf8(isWide ? KV_PREFIX_END : ""),
  });
}
