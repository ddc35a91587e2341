/**
 * Writes more keys than V8's heap can hold. The members refuse writes in time, and everything else
 * still works.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { encodeUtf8 } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { AlarmType, createEtcdClient, type EtcdClient, findShortage } from "@sagong/kv/client";
import { PutRequest } from "@sagong/kv/testing";
import { afterEach, expect, it } from "vitest";
import { storeCluster, StoreProcess } from "../support/store-process.js";
import { retryUntil } from "../support/until.js";

const LIMIT_MS = 60_000;
const SMALL_HEAP = {
  prefix: ["env", "NODE_OPTIONS=--max-old-space-size=64"],
  onOutput: () => {},
};
/** A member that misses 20 entries needs a snapshot. */
const SHORT_LOG = { "snapshot-count": 10, "snapshot-catchup-entries": 10 };
const ALL_KEYS = { key: encodeUtf8("k"), rangeEnd: encodeUtf8("l") };
const PUTS_PER_TXN = 128;

let dir = "";
let members: readonly StoreProcess[] = [];
let clients: readonly EtcdClient[] = [];

afterEach(async () => {
  await Promise.all(clients.map((client) => client.close()));
  await Promise.all(members.map((member) => member.end("SIGKILL")));
  rmSync(dir, { recursive: true, force: true });
});

it("rejects long keys before the heap is full, and raises no alarm for collectable garbage", async () => {
  await start(1);
  const [client] = clients as [EtcdClient];
  // Together, the rounds write nine times the limit.
  for (let round = 0; round < 16; round++) {
    for (let txn = 0; txn < 3; txn++) await putKeys(client, txn, 8_000);
    await deleteAll(client);
  }
  expect(members[0]?.output).not.toContain("no space");

  await fill(client, 8_000);
  const metrics = await (await fetch(`http://${members[0]?.endpoint}/metrics`)).text();
  const valueOf = (name: string): number =>
    Number(new RegExp(`^sagong_store_${name} (.*)$`, "m").exec(metrics)?.[1]);
  expect(valueOf("heap_limit_bytes")).toBe(Math.floor((16 * 1024 * 1024) / 3));
  expect(valueOf("heap_bytes")).toBeGreaterThan(valueOf("heap_limit_bytes"));
});

it("a member at its heap limit can restart, receive a snapshot and delete all keys", async () => {
  await start(3);
  const [first, , third] = clients as [EtcdClient, EtcdClient, EtcdClient];
  const behind = members[2] as StoreProcess;
  await fill(first, 16);
  const count = await retryUntil("the third has all keys", LIMIT_MS, () => countKeys(third));
  expect(count).toBeGreaterThan(25_000);

  await behind.end("SIGTERM");
  for (let i = 0; i < 60; i++) {
    await retryUntil("a deletion", LIMIT_MS, () => first.deleteRange({ key: encodeUtf8("none") }));
  }
  await behind.start();
  expect(await retryUntil("the third answers", LIMIT_MS, () => countKeys(third))).toBe(count);
  expect(behind.output).toContain("installing an image");

  await deleteAll(first);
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
}

/** Adds keys until the store refuses them because its heap is nearly full. */
async function fill(client: EtcdClient, keyBytes: number): Promise<void> {
  let txn = 0;
  const write = async (): Promise<void> => {
    for (;;) await putKeys(client, txn++, keyBytes);
  };
  // Repeated, because a busy machine may not answer in time.
  await retryUntil("writes are refused", LIMIT_MS, async () => {
    await Promise.allSettled([write(), write(), write(), write()]);
    const { alarms } = await client.alarms();
    expect(alarms[0]?.alarm).toBe(AlarmType.NOSPACE);
  });
  await expect(putKeys(client, txn, keyBytes)).rejects.toThrow("database space exceeded");
  expect(findShortage(await client.status())).toBe("heap");
}

function putKeys(client: EtcdClient, txn: number, keyBytes: number): Promise<unknown> {
  const success = Array.from({ length: PUTS_PER_TXN }, (_, i) => {
    const key = encodeUtf8(`k${txn}-${i}`.padEnd(keyBytes, "."));
    return { request: { kind: "requestPut" as const, value: PutRequest.create({ key }) } };
  });
  return client.txn({ success });
}

async function countKeys(client: EtcdClient): Promise<number> {
  return (await client.range({ ...ALL_KEYS, countOnly: true })).count;
}

async function deleteAll(client: EtcdClient): Promise<void> {
  const { header } = await client.deleteRange(ALL_KEYS);
  await client.compact({ revision: header?.revision ?? 0, physical: true });
}
