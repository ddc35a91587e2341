/**
 * Writes more keys than V8's heap can hold. Keys are on disk, so they are accepted. Leases
 * are refused in time, and everything else still works.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { encodeUtf8 } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { AlarmType, createEtcdClient, type EtcdClient, findShortage } from "@sagong/kv/client";
import { DeleteRangeRequest, PutRequest } from "@sagong/kv/testing";
import { afterEach, expect, it } from "vitest";
import { storeCluster, StoreProcess } from "../support/store-process.ts";
import { retryUntil } from "../support/until.ts";

const LIMIT_MS = 60_000;
const SMALL_HEAP = {
  prefix: ["env", "NODE_OPTIONS=--max-old-space-size=64"],
};
/** A member that misses 20 entries needs a snapshot. */
const SHORT_LOG = { "snapshot-count": 10, "snapshot-catchup-entries": 10 };
const ALL_KEYS = { key: encodeUtf8("k"), rangeEnd: encodeUtf8("l") };
const PUTS_PER_TXN = 128;
const LEASE = 7n;

let dir = "";
let members: readonly StoreProcess[] = [];
let clients: readonly EtcdClient[] = [];

afterEach(async () => {
  await Promise.all(clients.map((client) => client.close()));
  await Promise.all(members.map((member) => member.end("SIGKILL")));
  rmSync(dir, { recursive: true, force: true });
});

it("accepts plain keys beyond the heap's limit, and deletes them only in parts", async () => {
  await start(1);
  const [client] = clients as [EtcdClient];
  // The keys take three times the limit.
  const txns = 16;
  for (let txn = 0; txn < txns; txn++) await putKeys(client, txn, 8_000, 0n);
  expect(await readMetric("heap_bytes")).toBeLessThan(1_000);

  const refusal = "the request would delete too many keys";
  const value = DeleteRangeRequest.create(ALL_KEYS);
  const deletion = { request: { kind: "requestDeleteRange" as const, value } };
  await expect(client.deleteRange(ALL_KEYS)).rejects.toThrow(refusal);
  await expect(client.txn({ success: [deletion] })).rejects.toThrow(refusal);
  expect(await countKeys(client)).toBe(txns * PUTS_PER_TXN);

  await client.deleteRange({ ...ALL_KEYS, rangeEnd: encodeUtf8("k2") }, { timeoutMs: LIMIT_MS });
  await deleteAll(client);
  expect(await countKeys(client)).toBe(0);
  expect(members[0]?.output).not.toContain("no space");
});

it("accepts leased keys beyond the heap's limit, but no lease that is too large to revoke", async () => {
  await start(1);
  const [client] = clients as [EtcdClient];
  const txnsPerLease = 11;
  let txn = 0;
  for (const id of [1n, LEASE]) {
    if (id !== LEASE) await client.leaseGrant({ id, ttl: 3_600 });
    for (let i = 0; i < txnsPerLease; i++) await putKeys(client, txn++, 8_000, id);
  }
  await expect(putKeys(client, txn, 8_000)).rejects.toThrow("lease: 7 has too many keys");
  await expect(client.put({ key: ALL_KEYS.key, lease: 1n })).rejects.toThrow("too many keys");

  await members[0]?.end("SIGKILL");
  await members[0]?.start();
  await retryUntil("the lease is revoked", LIMIT_MS, async () => {
    if ((await client.leaseTimeToLive({ id: LEASE })).ttl > 0) await client.leaseRevoke(LEASE);
  });
  expect(await countKeys(client)).toBe((txn - txnsPerLease) * PUTS_PER_TXN);
  expect(members[0]?.output).not.toContain("no space");
});

it("a member at its heap limit can restart, receive a snapshot and revoke leases", async () => {
  await start(3);
  const [first, , third] = clients as [EtcdClient, EtcdClient, EtcdClient];
  const behind = members[2] as StoreProcess;
  await retryUntil("keys are written", LIMIT_MS, () => putKeys(first, 0, 16));
  await fill(first);
  expect(await readMetric("heap_limit_bytes")).toBe(Math.floor((16 * 1024 * 1024) / 3));
  const count = await retryUntil("the third has all keys", LIMIT_MS, () => countKeys(third));
  expect(count).toBe(PUTS_PER_TXN);

  await behind.end("SIGTERM");
  for (let i = 0; i < 60; i++) {
    await retryUntil("a deletion", LIMIT_MS, () => first.deleteRange({ key: encodeUtf8("none") }));
  }
  await behind.start();
  expect(await retryUntil("the third answers", LIMIT_MS, () => countKeys(third))).toBe(count);
  expect(behind.output).toContain("installing an image");

  await retryUntil("leases are revoked", LIMIT_MS, async () => {
    const { leases } = await third.leaseLeases();
    const surplus = leases.filter(({ id }) => id !== LEASE).slice(12_000);
    while (surplus.length > 0) {
      await Promise.all(surplus.splice(0, 100).map(({ id }) => first.leaseRevoke(id)));
    }
  });
  await retryUntil("writes are accepted", LIMIT_MS, () => putKeys(third, 0, 16));
  expect(members.map(({ isRunning }) => isRunning)).toEqual([true, true, true]);
});

async function start(count: number): Promise<void> {
  dir = mkdtempSync(join(tmpdir(), "sagong-heap-"));
  members = (await storeCluster(dir, { count, flags: SHORT_LOG })).map(
    ({ name, endpoint, flags }) => new StoreProcess(name, endpoint, flags, SMALL_HEAP),
  );
  await Promise.all(members.map((member) => member.start()));
  clients = members.map(({ endpoint }) =>
    createEtcdClient({ endpoints: [`http://${endpoint}`] }, { clock: realClock() }),
  );
  const [first] = clients as [EtcdClient];
  await retryUntil("the lease is granted", LIMIT_MS, async () => {
    const { leases } = await first.leaseLeases();
    if (leases.length === 0) await first.leaseGrant({ id: LEASE, ttl: 3_600 });
  });
}

async function readMetric(name: string): Promise<number> {
  const metrics = await (await fetch(`http://${members[0]?.endpoint}/metrics`)).text();
  return Number(new RegExp(`^sagong_store_${name} (.*)$`, "m").exec(metrics)?.[1]);
}

/** Adds leases until the store refuses them because its heap is nearly full. */
async function fill(client: EtcdClient): Promise<void> {
  const write = async (): Promise<void> => {
    for (;;) await client.leaseGrant({ ttl: 3_600 });
  };
  // Repeated, because a busy machine may not answer in time.
  await retryUntil("writes are refused", LIMIT_MS, async () => {
    await Promise.allSettled(Array.from({ length: 100 }, write));
    const { alarms } = await client.alarms();
    expect(alarms[0]?.alarm).toBe(AlarmType.NOSPACE);
  });
  await expect(putKeys(client, 0, 16)).rejects.toThrow("database space exceeded");
  expect(findShortage(await client.status())).toBe("heap");
}

function putKeys(
  client: EtcdClient,
  txn: number,
  keyBytes: number,
  lease = LEASE,
): Promise<unknown> {
  const success = Array.from({ length: PUTS_PER_TXN }, (_, i) => {
    const key = encodeUtf8(`k${txn}-${i}`.padEnd(keyBytes, "."));
    return { request: { kind: "requestPut" as const, value: PutRequest.create({ key, lease }) } };
  });
  return client.txn({ success });
}

async function countKeys(client: EtcdClient): Promise<number> {
  return (await client.range({ ...ALL_KEYS, countOnly: true })).count;
}

async function deleteAll(client: EtcdClient): Promise<void> {
  const { header } = await client.deleteRange(ALL_KEYS, { timeoutMs: LIMIT_MS });
  await client.compact(
    { revision: header?.revision ?? 0, physical: true },
    { timeoutMs: LIMIT_MS },
  );
}
