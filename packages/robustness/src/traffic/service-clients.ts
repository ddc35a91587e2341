/**
 * Programs that use the shipped client as services do. Each has its own client, so that no other
 * call moves it away from a bad member. They record what they see in `ServiceHistory`.
 */
import { assertDefined, errorText } from "@sagong/base";
import {
  type Change,
  ConflictError,
  type Entry,
  type Mirror,
  type StoreClient,
} from "@sagong/kv/public-client";
import { RpcError } from "@sagong/rpc";
import type { KvPair, WatchEvent } from "../history/history.ts";
import type { Feed, FeedStep, ServiceWrite } from "../history/service-history.ts";
import { KV_PREFIX } from "./kv-request.ts";
import { keepLeading, oust } from "./lock-client.ts";
import { oneOf, pickWeighted, randomBetween, randomChance } from "./random-choices.ts";
import { ShippedClient, throwIfBug, unlessFailed } from "./shipped-client.ts";
import { TrafficClient } from "./traffic-client.ts";
import type { Service } from "./traffic-profile.ts";
import type { TrafficRun } from "./traffic-run.ts";

/** The progress checker writes during faults, when most key-value clients wait for an answer. */
const FOLLOWED = [KV_PREFIX, "progress/"] as const;
const WRITE_PAUSE_MS = 400;
const WRITTEN_KEYS = ["service/a", "service/b"] as const;
/** Number of `transact()` calls that one program makes at once. */
const RIVALS: readonly [number, number] = [1, 3];
/** Time between a listing and the start of its watch. A compaction may fall into it. */
const LATE_MS: readonly [number, number] = [0, 3_000];
/** Mean time until a feed is replaced by a new one. */
const FEED_MS = 6_000;
const RETRY_MS = 200;
const LOOK_MS = 200;
const REGISTERED_TTL = 4;

type Round = (client: TrafficClient, shipped: ShippedClient) => Promise<void>;

const ROUNDS: Readonly<Record<Service, Round>> = {
  writer: (client, { store }) => write(client, store),
  watch: (client, { store }) => follow(client, store, "watch"),
  cache: (client, { store }) => follow(client, store, "cache"),
  mirror: (client, { store }) => keepMirror(client, store),
  registration: keepRegistered,
  leader: keepLeading,
};

export async function runServiceClient(
  run: TrafficRun,
  { name, service }: { readonly name: string; readonly service: Service },
): Promise<void> {
  const client = new TrafficClient(name, run);
  const shipped = new ShippedClient(client);
  while (!run.isStopping) await ROUNDS[service](client, shipped);
  await shipped.store.close();
}

async function write(client: TrafficClient, store: StoreClient): Promise<void> {
  const { random } = client;
  const key = oneOf(random, WRITTEN_KEYS);
  const options = { timeoutMs: client.timeoutMs() };
  switch (pickWeighted(random, { get: 3, delete: 1, put: 3, txn: 1, transact: 3 })) {
    case "get":
      await unlessFailed(store.get(key, options));
      break;
    case "delete":
      await unlessFailed(store.delete(key, options));
      break;
    case "put":
      await recordWrite(client, "put", (value) => store.put(key, value, options));
      break;
    case "txn":
      await recordWrite(client, "txn", (value) =>
        store.txn({ do: [{ put: key, value }] }, options),
      );
      break;
    case "transact": {
      const count = (): Promise<void> =>
        recordWrite(client, "transact", (v) => increment(store, v));
      await Promise.all(Array.from({ length: randomBetween(random, RIVALS) }, count));
    }
  }
  await client.pauseBetweenActions(WRITE_PAUSE_MS);
}

function increment(store: StoreClient, value: string): Promise<void> {
  return store.transact(async (transaction) => {
    const count = Number.parseInt((await transaction.get("service/counter")) ?? "0", 10);
    transaction.put("service/counter", `${count + 1} ${value}`);
  });
}

async function recordWrite(
  { run, name: client }: TrafficClient,
  kind: ServiceWrite["kind"],
  call: (value: string) => Promise<unknown>,
): Promise<void> {
  const value = run.uniqueValue(client);
  const times = { calledMs: run.nowMs, settledMs: Infinity };
  const record: ServiceWrite = { client, kind, value, verdict: "may have happened", ...times };
  run.recorder.services.writes.push(record);
  try {
    await call(value);
    record.verdict = "happened";
  } catch (error) {
    throwIfBug(error);
    record.error = errorText(error);
    const isUndone = error instanceof RpcError && !error.mayHaveHappened;
    if (isUndone || error instanceof ConflictError) record.verdict = "did not happen";
  }
  record.settledMs = run.nowMs;
}

/** Lists some keys, and watches them from there for a while. */
async function follow(
  client: TrafficClient,
  store: StoreClient,
  kind: "watch" | "cache",
): Promise<void> {
  const { run, random, name } = client;
  const range = { prefix: oneOf(random, FOLLOWED) };
  const first = await unlessFailed(store.list(range));
  await run.sleep(first ? randomBetween(random, LATE_MS) : RETRY_MS);
  if (!first) return;
  const after = first.revision;
  const times = { startedMs: run.nowMs, endedMs: Infinity };
  const feed: Feed = { client: name, kind, ...range, after, steps: [], ...times };
  run.recorder.services.feeds.push(feed);
  const reload = async (): Promise<void> => {
    const { revision, entries } = await store.list(range);
    feed.steps.push({ kind: "copy", revision, kvs: entries.map(pairOf), atMs: run.nowMs });
  };
  const read = async (): Promise<void> => {
    const watch = await store.watch(range, { after, ...(kind === "cache" && { onLost: reload }) });
    void client.pauseBetweenActions(FEED_MS).then(() => watch.stop());
    for await (const change of watch) {
      feed.steps.push({ kind: "change", event: eventOf(change), atMs: run.nowMs });
    }
  };
  await unlessFailed(read());
  feed.endedMs = run.nowMs;
}

async function keepMirror({ run, name, random }: TrafficClient, store: StoreClient): Promise<void> {
  const steps: FeedStep[] = [];
  let shown = { revision: 0, isCurrent: false };
  const look = (mirror: Mirror, isChanged = false): void => {
    const { revision, isCurrent } = mirror;
    const atMs = run.nowMs;
    if (isChanged || revision !== shown.revision) {
      const entries = [...mirror].map(([key, value]) => ({
        ...assertDefined(mirror.entry(key), key),
        value,
      }));
      steps.push({ kind: "copy", revision, kvs: entries.map(pairOf), atMs });
    }
    if (isCurrent !== shown.isCurrent) steps.push({ kind: "status", isCurrent, atMs });
    shown = { revision, isCurrent };
  };
  const range = { prefix: oneOf(random, FOLLOWED) };
  using mirror = await unlessFailed(
    store.mirror(range, { onChange: (_, copy) => look(copy, true) }),
  );
  if (!mirror) return await run.sleep(RETRY_MS);
  const start = { after: mirror.revision, startedMs: run.nowMs };
  while (!run.isStopping) {
    await run.sleep(LOOK_MS);
    look(mirror);
  }
  const feed = { client: name, ...range, ...start, steps, endedMs: run.nowMs };
  run.recorder.services.feeds.push({ kind: "mirror", ...feed });
}

async function keepRegistered(client: TrafficClient, shipped: ShippedClient): Promise<void> {
  const { run, name, random } = client;
  const key = `registered/${name}/${run.nowMs}/`;
  const ttl = REGISTERED_TTL;
  const registration = await unlessFailed(
    shipped.store.register(key, run.uniqueValue(name), { ttl }),
  );
  if (!registration) return await run.sleep(RETRY_MS);
  for (
    await client.pauseBetweenActions(FEED_MS);
    !run.isStopping;
    await client.pauseBetweenActions(FEED_MS)
  ) {
    if (randomChance(random, 0.3)) await unlessFailed(registration.update(run.uniqueValue(name)));
    else if (shipped.leased) await oust(client, shipped, { ...shipped.leased });
  }
  const kept = { client: name, key, ttlMs: ttl * 1_000, endedMs: run.nowMs };
  run.recorder.services.kept.push({ kind: "registration", ...kept });
  // The end would cancel a write that brings the key back.
  await run.waitUntil(() => registration.isRegistered, Math.min(FEED_MS, run.waitMsMax));
  await unlessFailed(registration.unregister());
}

function eventOf({ key, revision, entry }: Change): WatchEvent {
  return entry
    ? { kind: "put", kv: pairOf(entry) }
    : { kind: "delete", key, modRevision: revision };
}

function pairOf({ key, value, createRevision, modRevision, version, lease }: Entry): KvPair {
  return { key, value, createRevision, modRevision, version, ...(lease && { lease: `${lease}` }) };
}
