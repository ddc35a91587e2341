/**
 * A watch client. It opens one to three watches of any kind on a stream, and replaces them after a
 * while. If the stream breaks, the client resumes on another member, either after the last event or
 * after the last bookmark. Both ways must work. Sometimes the client reads slowly.
 */
import { encodeUtf8 } from "@sagong/base";
import { FilterType, WatchCreateRequest } from "@sagong/kv/testing";
import { randomBetween, randomChance, oneOf, pickWeighted } from "./random-choices.ts";
import { KV_PREFIX, KV_PREFIX_END, kvKey } from "./kv-request.ts";
import { TrafficClient } from "./traffic-client.ts";
import type { TrafficRun } from "./traffic-run.ts";
import { TO_THE_END, UNUSUAL_PREFIX } from "./unusual-request.ts";
import { type OpenWatch, WatchStream } from "./watch-stream.ts";

export interface WatchClientOptions {
  readonly name: string;
  readonly run: TrafficRun;
  readonly keys: number;
  readonly isSlow: boolean;
  /** Returns the client's next watch. Default: one to three watches of any kind. */
  readonly nextWatch?: (client: TrafficClient) => WatchCreateRequest;
}

/** All keys (in etcd: from the first key on). */
const ALL_KEYS = "\0";
const RETRY_MS: readonly [number, number] = [50, 500];
/** Mean pause before the client opens other watches. */
const NEW_WATCH_MS = 200;
/** Time for which the client keeps its watches. */
const WANTED_MS: readonly [number, number] = [4_000, 40_000];
const PROGRESS_MS: readonly [number, number] = [300, 3_000];
/** Time for which a slow reader waits after each response. */
const SLOW_MS: readonly [number, number] = [100, 1_500];
/** Number of revisions by which a watch may start in the future. Small enough to be reached before the end. */
const FUTURE_REVISIONS: readonly [number, number] = [1, 12];

export async function runWatchClient(options: WatchClientOptions): Promise<void> {
  const { name, run, isSlow } = options;
  const client = new TrafficClient(name, run);
  const { random } = client;
  while (!run.isStopping) {
    const wantedUntilMs = run.nowMs + randomBetween(random, WANTED_MS);
    let requests: readonly WatchCreateRequest[] = newRequests(client, options);
    while (requests.length > 0 && !run.isOver) {
      const stream = new WatchStream({
        client,
        requests,
        progressMs: Math.min(randomBetween(random, PROGRESS_MS), run.waitMsMax),
        ...(isSlow && { readDelayMs: () => randomBetween(random, SLOW_MS) }),
      });
      const over = run.surroundings.clock.schedule(Math.max(0, wantedUntilMs - run.nowMs), () => {
        if (!run.isStopping) cancelWatches(client, stream);
      });
      await stream.read();
      over.cancel();
      const isWanted = run.isStopping || run.nowMs < wantedUntilMs;
      requests = isWanted ? resumeRequests(client, stream) : [];
      client.switchMember();
      await run.sleep(randomBetween(random, RETRY_MS));
    }
    await client.pauseBetweenActions(NEW_WATCH_MS);
  }
  await client.close();
}

/** Cancels each watch, without waiting for the answers, or ends the call. */
function cancelWatches({ random }: TrafficClient, stream: WatchStream): void {
  if (randomChance(random, 0.5)) return stream.end();
  for (const watch of stream.watches) stream.cancel(watch);
}

/**
 * Builds the requests that resume the live watches. Watches that were cancelled by a compaction are
 * dropped.
 */
function resumeRequests({ random }: TrafficClient, stream: WatchStream): WatchCreateRequest[] {
  return stream.watches
    .filter(({ isCanceled }) => !isCanceled)
    .map((watch) => ({ ...watch.request, startRevision: nextRevision(watch, random) }));
}

function nextRevision(watch: OpenWatch, random: TrafficClient["random"]): number {
  const { request, record, bookmarkRevision, createdRevision } = watch;
  const seen = record.lastEventRevision;
  const byBookmark = randomChance(random, 0.5) ? bookmarkRevision : 0;
  if (Math.max(seen, byBookmark) > 0) {
    return Math.max(seen + 1, byBookmark + 1, request.startRevision);
  }
  // There were no events. A watch that started "from now" resumes from its creation revision.
  if (request.startRevision > 0 || createdRevision === undefined) return request.startRevision;
  return createdRevision + 1;
}

function newRequests(
  client: TrafficClient,
  { keys, nextWatch }: WatchClientOptions,
): WatchCreateRequest[] {
  if (nextWatch) return [nextWatch(client)];
  const { filter } = client.run.surroundings;
  const count = pickWeighted(client.random, { one: 6, two: 2, three: 1 });
  return Array.from({ length: { one: 1, two: 2, three: 3 }[count] }, () => {
    let request = newRequest(client, { keys });
    while (filter && !filter.allowsWatch(request)) request = newRequest(client, { keys });
    client.run.watchedFromRevision = Math.max(
      client.run.watchedFromRevision,
      request.startRevision,
    );
    return request;
  });
}

function newRequest(
  client: TrafficClient,
  { keys }: { readonly keys: number },
): WatchCreateRequest {
  const { random } = client;
  const [key, rangeEnd] = oneOf(random, [
    [KV_PREFIX, KV_PREFIX_END],
    [kvKey(randomBetween(random, [0, keys - 1])), ""],
    [kvKey(0), kvKey(Math.ceil(keys / 2))],
    [ALL_KEYS, ALL_KEYS],
    ["l", "m"], // The keys of leases and locks.
    [UNUSUAL_PREFIX, TO_THE_END],
    randomChance(random, 0.3) ? [KV_PREFIX_END, KV_PREFIX] : [KV_PREFIX, KV_PREFIX_END], // The reversed range is empty.
  ] as const);
  return WatchCreateRequest.create({
    key: encodeUtf8(key),
    rangeEnd: encodeUtf8(rangeEnd),
    startRevision: startRevision(client),
    prevKv: randomChance(random, 0.5),
    progressNotify: randomChance(random, 0.5),
    fragment: randomChance(random, 0.3),
    filters: randomChance(random, 0.8)
      ? []
      : [oneOf(random, [FilterType.NOPUT, FilterType.NODELETE])],
  });
}

function startRevision({ random, run }: TrafficClient): number {
  const { newestRevision, compactedRevision } = run;
  switch (pickWeighted(random, { now: 4, past: 4, compaction: 2, compacted: 1, future: 1 })) {
    case "now":
      return 0;
    case "past":
      return randomBetween(random, [Math.max(1, compactedRevision + 1), newestRevision + 1]);
    case "compaction":
      return Math.max(1, compactedRevision); // This revision is still available (etcd #19179).
    case "compacted":
      return Math.max(1, compactedRevision - randomBetween(random, [1, 5]));
    case "future":
      return newestRevision + randomBetween(random, FUTURE_REVISIONS);
  }
}
