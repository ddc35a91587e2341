/**
 * Programs that compete for a lock and a leadership, or hold a lease, with the shipped client. A
 * holder makes guarded writes. It then releases what it holds, dies, or is ousted: its key is
 * deleted or its lease is revoked, as an operator would do it.
 */
import { assertDefined, errorText } from "@sagong/base";
import { isEtcdError } from "@sagong/kv/client";
import type { Held, StoreClient } from "@sagong/kv/public-client";
import type { Hold, Kept } from "../history/service-history.ts";
import { pickWeighted, randomBetween, randomChance, randomPauseMs } from "./random-choices.ts";
import { ShippedClient, throwIfBug, unlessFailed } from "./shipped-client.ts";
import { TrafficClient } from "./traffic-client.ts";
import type { TrafficRun } from "./traffic-run.ts";

const TTL_SECONDS: readonly [number, number] = [2, 8];
/** Number of writes of one holder, and the mean pause between them. */
const WRITES: readonly [number, number] = [1, 4];
const WRITE_PAUSE_MS = 500;
const PAUSE_MS = 1_000;
/** Time that an ousted holder goes on. It is longer than the client may need to notice. */
const OUSTED_MS = 6_000;
/** Mean time until the leader of `lead()` is ousted. */
const TERM_MS = 6_000;
const WAIT_MS = 20_000;

type Holding = Pick<Held, "lost" | "isHeld" | typeof Symbol.asyncDispose>;

export async function runLockClient(
  run: TrafficRun,
  { name }: { readonly name: string },
): Promise<void> {
  const client = new TrafficClient(name, run);
  let shipped = new ShippedClient(client);
  while (!run.isStopping) {
    if ((await holdOnce(client, shipped)) === "died") {
      await shipped.store.close();
      shipped = new ShippedClient(client);
    }
    await client.pauseBetweenActions(PAUSE_MS);
  }
  await shipped.store.close();
}

/** Leads an election without rivals, until the run stops. */
export async function keepLeading(client: TrafficClient, shipped: ShippedClient): Promise<void> {
  const { run, name } = client;
  const kind = "leadership";
  const ttl = randomBetween(client.random, TTL_SECONDS);
  const key = `held/${name}/${run.nowMs}`;
  const kept: Kept = { client: name, kind, key, ttlMs: ttl * 1_000, endedMs: Infinity };
  run.recorder.services.kept.push(kept);
  const work = async (held: Holding): Promise<void> => {
    const hold = recordHold(client, shipped, { kind, name: key, held });
    const isOver = (): boolean => held.lost.aborted || run.isStopping;
    while (!isOver()) {
      await run.waitUntil(isOver, randomPauseMs(client.random, TERM_MS));
      if (!isOver() && run.quietMs === 0) await oust(client, shipped, hold);
    }
  };
  try {
    await shipped.store.election(key).lead(run.uniqueValue(name), work, { ttl });
  } catch (error) {
    throwIfBug(error);
    if (!isEtcdError(error, "noSpace")) kept.error = errorText(error);
  }
  kept.endedMs = run.nowMs;
  await client.pause(PAUSE_MS);
}

/** Deletes the key or revokes its lease, behind the back of its owner. */
export async function oust(
  client: TrafficClient,
  { store, etcd }: ShippedClient,
  hold: Pick<Hold, "key" | "lease"> & Partial<Pick<Hold, "kind" | "oustedMs">>,
): Promise<void> {
  hold.oustedMs = Math.min(hold.oustedMs ?? Infinity, client.run.nowMs);
  const options = { timeoutMs: client.timeoutMs() };
  const deletes = hold.kind !== "lease" && randomChance(client.random, 0.6);
  if (deletes) await unlessFailed(store.delete(hold.key, options));
  else await unlessFailed(etcd.leaseRevoke(BigInt(hold.lease), options));
}

async function holdOnce(client: TrafficClient, shipped: ShippedClient): Promise<"died" | "lives"> {
  const { run, random } = client;
  const { store } = shipped;
  const kind = pickWeighted(random, { lock: 5, leadership: 3, lease: 1 });
  const name = `held/${kind}`;
  const earlier = shipped.leased;
  const held = await unlessFailed(acquire(client, store, { kind, name }));
  if (shipped.leased === earlier) return "lives";
  const hold = recordHold(client, shipped, { kind, name, held });
  if (!held) return "lives";
  const isOver = (): boolean => held.lost.aborted || run.isStopping;
  for (let writes = randomBetween(random, WRITES); writes > 0 && !isOver(); writes--) {
    const put = { put: `guarded/${kind}`, value: run.uniqueValue(client.name) };
    const options = { timeoutMs: client.timeoutMs() };
    await unlessFailed(store.txn({ if: [held.isHeld], do: [put] }, options));
    await client.pause(WRITE_PAUSE_MS);
  }
  const end = isOver() ? "release" : pickWeighted(random, { release: 6, die: 1, oust: 3 });
  if (end === "die") return "died";
  if (end === "oust") {
    await oust(client, shipped, hold);
    await run.waitUntil(isOver, OUSTED_MS);
  }
  await unlessFailed(Promise.resolve(held[Symbol.asyncDispose]()));
  return "lives";
}

/** Must be called when the call has settled. */
function recordHold(
  { run, name: client }: TrafficClient,
  shipped: ShippedClient,
  { kind, name, held }: Pick<Hold, "kind" | "name"> & { readonly held: Holding | undefined },
): Hold {
  const leased = assertDefined(shipped.leased, "the client has sent its key");
  const times = { settledMs: run.nowMs, oustedMs: Infinity, lostMs: Infinity };
  const hold: Hold = { client, kind, name, isGranted: held !== undefined, ...leased, ...times };
  run.recorder.services.holds.push(hold);
  const noteLoss = (): void => void (hold.lostMs = run.nowMs);
  if (held?.lost.aborted) noteLoss();
  held?.lost.addEventListener("abort", noteLoss);
  return hold;
}

async function acquire(
  { run, random, name: client }: TrafficClient,
  store: StoreClient,
  { kind, name }: Pick<Hold, "kind" | "name">,
): Promise<Holding> {
  const ttl = randomBetween(random, TTL_SECONDS);
  const options = { lease: ttl, timeoutMs: Math.min(WAIT_MS, run.waitMsMax) };
  if (kind === "lock") return await store.lock(name, options);
  const value = run.uniqueValue(client);
  if (kind === "leadership") return await store.election(name).campaign(value, options);
  const lease = await store.lease(ttl, { timeoutMs: options.timeoutMs });
  const key = `${name}/${client}`;
  await unlessFailed(store.put(key, value, { lease, timeoutMs: options.timeoutMs }));
  const isHeld = [key, "createRevision", ">", 0] as const;
  return { lost: lease.ended, isHeld, [Symbol.asyncDispose]: () => lease.revoke() };
}
