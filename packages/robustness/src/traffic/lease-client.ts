/**
 * Owners of leases. They attach keys, renew their lease for a while, and then let it expire, revoke
 * it, renew it too late, or disappear. Watches and reads show what happens to the keys.
 */
import { randomBetween, randomChance, pickWeighted } from "./random-choices.ts";
import { OwnedLease } from "./lease-calls.ts";
import type { TrafficProfile } from "./traffic-profile.ts";
import { TrafficClient } from "./traffic-client.ts";
import type { TrafficRun } from "./traffic-run.ts";

/** The prefix of the keys with leases. Nobody else uses it. */
const LEASE_PREFIX = "lease/";
/** The store grants at least 2 s with etcd's default election timeout. */
const TTL_SECONDS_MIN = 2;
const KEYS: readonly [number, number] = [1, 4];
const KEPT_MS: readonly [number, number] = [0, 15_000];
/** Time after the end of the TTL at which a late renewal is sent. */
const LATE_MS: readonly [number, number] = [-100, 600];
const PAUSE_MS = 1_000;
const LOOK_MS = 500;

export async function runLeaseClient(
  run: TrafficRun,
  { name, profile }: { readonly name: string; readonly profile: TrafficProfile },
): Promise<void> {
  const client = new TrafficClient(name, run);
  for (let round = 0; !run.isStopping; round++) {
    const ttlSeconds = randomBetween(client.random, [TTL_SECONDS_MIN, profile.leaseSecondsMax]);
    await runLeaseLifecycle(client, `${LEASE_PREFIX}${name}/${round}`, ttlSeconds);
    await client.pauseBetweenActions(PAUSE_MS);
  }
  await client.close();
}

async function runLeaseLifecycle(
  client: TrafficClient,
  prefix: string,
  ttlSeconds: number,
): Promise<void> {
  const { random, run } = client;
  const lease = new OwnedLease(client, { ttlSeconds });
  if (!(await lease.grant())) return;
  await attachKeys(client, lease, prefix);
  // Some leases are never renewed and end after their first TTL.
  const keptMs = randomChance(random, 0.25) ? 0 : randomBetween(random, KEPT_MS);
  const kept = await lease.keepAlive(run.nowMs + keptMs);
  if (randomChance(random, 0.3)) await lease.askTimeToLive();
  if (kept === "gone") return await lease.lookUpOnAllMembers();
  switch (pickWeighted(random, { expire: 3, revoke: 4, late: 2, leave: 2 })) {
    case "late":
      return await renewLate(client, lease);
    case "revoke":
      // The owner may be in the middle of its renewals.
      if (randomChance(random, 0.5)) await lease.renew();
      return await lease.revoke();
    case "expire":
      return await pollUntilExpired(client, prefix, run.nowMs + 2 * lease.ttlMs);
    case "leave":
      // The last renewals may be answered by a member that no longer leads.
      return await lease.lookUpOnAllMembers();
  }
}

/** Renews the lease around the moment of its expiry. If it is gone then, it must stay gone. */
async function renewLate(client: TrafficClient, lease: OwnedLease): Promise<void> {
  const { random, run } = client;
  if ((await lease.renew()) !== "renewed") return;
  if (await run.waitUntil(() => run.isStopping, lease.ttlMs + randomBetween(random, LATE_MS)))
    return;
  if ((await lease.renew()) === "gone") await lease.lookUpOnAllMembers();
}

async function attachKeys(
  client: TrafficClient,
  { id, record }: OwnedLease,
  prefix: string,
): Promise<void> {
  const { random, run, name } = client;
  for (let i = randomBetween(random, KEYS); i > 0; i--) {
    const put = { kind: "put", key: `${prefix}/${i}`, value: run.uniqueValue(name) } as const;
    const outcome = await client.perform({ ...put, lease: id.toString() });
    if (outcome.kind === "answered") record.recordAttachedKey(put.key);
    // A put without a lease detaches the key, which then survives the lease (etcd's Put).
    if (randomChance(random, 0.1)) await client.perform({ ...put, value: run.uniqueValue(name) });
  }
}

/** Reads the keys until the lease has expired, and for a while after that. */
async function pollUntilExpired(
  client: TrafficClient,
  prefix: string,
  untilMs: number,
): Promise<void> {
  const { run } = client;
  while (run.nowMs < untilMs && !run.isStopping) {
    await run.sleep(LOOK_MS);
    const outcome = await client.perform({
      kind: "range",
      key: `${prefix}/`,
      rangeEnd: `${prefix}0`,
    });
    if (
      outcome.kind === "answered" &&
      "count" in outcome.response &&
      outcome.response.count === 0
    ) {
      return;
    }
  }
}
