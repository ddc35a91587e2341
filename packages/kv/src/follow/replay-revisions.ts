/**
 * Watches all keys of the source, and proposes each revision as one request. Many revisions are in
 * the log at once. A revision that is proposed twice or out of order has no effect
 * (apply/follow-operations.ts), so after any failure the caller simply starts again.
 */
import { setMaxListeners } from "node:events";
import { FOLLOW_STEP_BYTES_MAX } from "../apply/follow-operations.ts";
import { putCostBytes } from "../apply/space-cost.ts";
import { CompactedError } from "../client/etcd-client.ts";
import { StoreError } from "../errors/store-error.ts";
import { type Event, EventType } from "../gen/kv.ts";
import { PutRequest } from "../gen/rpc.ts";
import { type CopiedRevision, LeaseRecord } from "../gen/store.ts";
import { checkClusterId, checkRepeatedRevision } from "./check-source.ts";
import type { Copy } from "./copy.ts";
import { LostSourceError } from "./lost-source-error.ts";
import { readCompactedRevision } from "./read-compacted-revision.ts";
import { SHORTENED_EVENTS_MIN, shortenDeletion } from "./shorten-deletion.ts";

/** Limits of the watch responses that have arrived but are not applied yet. */
const PENDING_BATCHES_MAX = 500;
const PENDING_BYTES_MAX = 16 * 1024 * 1024;
/** The TTL of a lease that has ended at the source before the store could ask for it. */
const ENDED_LEASE_TTL_SECONDS = 2;

/** Rejects when `stop` is aborted, with its reason. Aborts it if a revision cannot be applied. */
export async function replayRevisions(copy: Copy, stop: AbortController): Promise<void> {
  for (;;) {
    try {
      return await replayWatch(copy, stop);
    } catch (error) {
      stop.signal.throwIfAborted();
      if (!(error instanceof CompactedError)) throw error;
      await replayCompactedRevision(copy, error.compactRevision, stop);
    }
  }
}

/** Throws `LostSourceError` unless the source still has all changes that the store lacks. */
async function replayCompactedRevision(
  copy: Copy,
  revision: number,
  stop: AbortController,
): Promise<void> {
  const { signal } = stop;
  const own = copy.store.revision;
  // Entries of a former leader may have been applied since the watch began.
  if (revision <= own) return;
  if (!copy.store.isCurrentRevision(own)) return copy.waitForRevision(own + 1);
  const events = revision === own + 1 ? await readCompactedRevision(copy, signal) : undefined;
  if (!events) {
    throw new LostSourceError(
      `etcd has compacted its history up to revision ${revision}, and the store has only reached ${own}`,
    );
  }
  copy.quota.admit(costBytesOf(events));
  const revisions = groupByRevision(events, await readLeases(copy, events, signal));
  await Promise.all(await proposeInOrder(copy, revisions, (error) => stop.abort(error)));
  signal.throwIfAborted();
}

async function replayWatch(copy: Copy, stop: AbortController): Promise<void> {
  const { store, source } = copy;
  const { signal } = stop;
  // Each request for the TTL of a lease adds a listener.
  setMaxListeners(0, signal);
  await copy.sourceRevision(signal);
  const fail = (error: unknown): void => stop.abort(error);
  let last = store.revision;
  /** Resolves when all batches so far are proposed. They ask for their leases side by side. */
  let proposed: Promise<unknown> = Promise.resolve();
  let applied: Promise<unknown>[] = [];
  let pendingBytes = 0;
  try {
    for await (const batch of source.watchFrom(last, signal)) {
      if (batch.header) checkClusterId(copy, batch.header);
      const known = last;
      // Each new connection begins with the last revision of the one before.
      const repeated = batch.events.filter((event) => revisionOf(event) === known);
      if (repeated.length > 0) {
        await Promise.all(applied);
        signal.throwIfAborted();
        checkRepeatedRevision(copy, known, repeated);
      }
      const events = batch.events.filter((event) => revisionOf(event) > known);
      last = checkSequence(events, last);
      const costBytes = costBytesOf(events);
      copy.quota.admit(costBytes);
      const proposals = Promise.all([readLeases(copy, events, signal), proposed]).then(([leases]) =>
        proposeInOrder(copy, groupByRevision(events, leases), fail),
      );
      proposed = proposals;
      applied.push(proposals.then((all) => Promise.all(all)).catch(fail));
      pendingBytes += costBytes;
      if (applied.length < PENDING_BATCHES_MAX && pendingBytes < PENDING_BYTES_MAX) continue;
      await Promise.all(applied);
      [applied, pendingBytes] = [[], 0];
    }
  } finally {
    await Promise.all(applied);
  }
  signal.throwIfAborted();
}

/** Returns the last revision. Throws `LostSourceError` if one is missing. */
function checkSequence(events: readonly Event[], before: number): number {
  let last = before;
  for (const revision of events.map(revisionOf)) {
    if (revision !== last && revision !== last + 1) {
      throw new LostSourceError(`etcd sent revision ${revision}, expected ${last + 1}`);
    }
    last = revision;
  }
  return last;
}

function revisionOf({ kv }: Event): number {
  return kv?.modRevision ?? 0;
}

/** Resolves when all are proposed, with a promise for each one that resolves when it has ended. */
async function proposeInOrder(
  copy: Copy,
  revisions: readonly CopiedRevision[],
  onFailure: (error: unknown) => void,
): Promise<readonly Promise<void>[]> {
  const ends: Promise<void>[] = [];
  for (const one of revisions) {
    const isLarge = one.events.length >= SHORTENED_EVENTS_MIN;
    ends.push(
      proposeRevision(copy, isLarge ? await shortenDeletion(copy, one) : one).catch(onFailure),
    );
  }
  return ends;
}

async function proposeRevision(copy: Copy, value: CopiedRevision): Promise<void> {
  const outcome = await copy.propose({ kind: "revision", value }).catch((error: unknown) => {
    if (!(error instanceof StoreError && error.code === "requestTooLarge")) throw error;
    throw new LostSourceError(
      `etcd's revision ${value.revision} has more than ${FOLLOW_STEP_BYTES_MAX} bytes of changes`,
    );
  });
  if (outcome === "stale") throw new Error(`revision ${value.revision} came out of order`);
  if (outcome === "differs") {
    throw new LostSourceError(`etcd's revision ${value.revision} does not fit the store's keys`);
  }
}

/** The leases of the events' keys. An event has only the id, so the source is asked for new ones. */
async function readLeases(
  { lessor, source }: Copy,
  events: readonly Event[],
  signal: AbortSignal,
): Promise<ReadonlyMap<bigint, LeaseRecord>> {
  const ids = [...new Set(events.map(({ kv }) => kv?.lease ?? 0n))].filter((id) => id !== 0n);
  const known = new Map(ids.map((id) => [id, lessor.get(id)?.ttlSeconds]));
  const missing = ids.filter((id) => known.get(id) === undefined);
  const asked = await source.leaseTtls(missing, signal);
  return new Map(
    ids.map((id) => {
      const ttl = known.get(id) ?? asked.get(id) ?? ENDED_LEASE_TTL_SECONDS;
      return [id, LeaseRecord.create({ id, ttl })];
    }),
  );
}

function groupByRevision(
  all: readonly Event[],
  leases: ReadonlyMap<bigint, LeaseRecord>,
): readonly CopiedRevision[] {
  return [...Map.groupBy(all, revisionOf)].map(([revision, events]) => {
    const ids = new Set(events.map(({ kv }) => kv?.lease ?? 0n));
    const used = [...ids].flatMap((id) => leases.get(id) ?? []);
    return { revision, events, leases: used, deletion: undefined };
  });
}

function costBytesOf(events: readonly Event[]): number {
  let bytes = 0;
  for (const { type, kv } of events) {
    if (type !== EventType.PUT || !kv) continue;
    bytes += putCostBytes(PutRequest.create({ key: kv.key, value: kv.value }));
  }
  return bytes;
}
