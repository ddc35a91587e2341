/** `sagong kv migrate` between two members in this process. */
import { encodeUtf8, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { loadStoreConfig, memoryMemberDisk, type RunningStore, startStore } from "@sagong/kv";
import { createEtcdClient, type EtcdClient } from "@sagong/kv/client";
import { afterEach, beforeEach, expect, it } from "vitest";
import { type CopyProgress, copyStore } from "../src/kv/copy-store.ts";

const clock = realClock();
const EVERYTHING = { key: new Uint8Array(1), rangeEnd: new Uint8Array(1) };
let stores: readonly RunningStore[];
let from: EtcdClient;
let to: EtcdClient;

beforeEach(async () => {
  const loaded = loadStoreConfig(
    [
      "--listen-client-urls=http://127.0.0.1:0",
      "--advertise-client-urls=http://127.0.0.1:0",
      "--listen-peer-urls=http://127.0.0.1:0",
    ],
    {},
  );
  if (loaded.kind !== "config") throw new Error(JSON.stringify(loaded));
  const start = (randomSeed: number): Promise<RunningStore> => {
    const disk = memoryMemberDisk();
    return startStore(loaded.config, { clock, logger: silentLogger, randomSeed, disk });
  };
  stores = await Promise.all([start(1), start(2)]);
  const [first, second] = stores.map(({ clientUrls }) =>
    createEtcdClient({ endpoints: clientUrls }, { clock }),
  );
  if (!first || !second) throw new Error("no stores");
  [from, to] = [first, second];
});
afterEach(async () => {
  await Promise.all([from.close(), to.close()]);
  await Promise.all(stores.map((store) => store.close()));
});

function copy(onProgress: (progress: CopyProgress) => void = () => {}): Promise<CopyProgress> {
  return copyStore({ from, to, call: { timeoutMs: 10_000 }, onProgress });
}

it("copyStore() copies every key with its lease, whatever its size", async () => {
  await from.leaseGrant({ id: 7n, ttl: 600 });
  for (let i = 0; i < 230; i++) {
    await from.put({ key: encodeUtf8(`key-${i}`), value: encodeUtf8(String(i)) });
  }
  const large = new Uint8Array(1_500_000).fill(1);
  for (const key of ["large-1", "large-2"]) {
    await from.put({ key: encodeUtf8(key), value: large, lease: 7n });
  }
  const told: number[] = [];
  const copied = await copy(({ keys }) => told.push(keys));
  expect(copied).toEqual({ keys: 232, ofKeys: 232, leases: 1, revision: 233 });
  expect(told.at(-1)).toBe(232);
  const pairs = async (store: EtcdClient): Promise<string[]> => {
    const { kvs } = await store.range(EVERYTHING);
    return kvs.map(({ key, value, lease }) => `${String(key)} ${value.length} ${lease}`);
  };
  expect(await pairs(to)).toEqual(await pairs(from));
  expect(await to.leaseTimeToLive({ id: 7n })).toMatchObject({ grantedTtl: 600 });
});

it("copyStore() refuses a store that has keys", async () => {
  await to.put({ key: encodeUtf8("a"), value: encodeUtf8("1") });
  await expect(copy()).rejects.toThrow("the target store has 1 keys, expected an empty store");
});
