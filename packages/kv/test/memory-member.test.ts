/** A member that keeps everything in memory, on ports that the system chooses. */
import { decodeUtf8, encodeUtf8, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { afterEach, beforeEach, expect, it } from "vitest";
import { createEtcdClient, type EtcdClient } from "../src/client/index.ts";
import { loadStoreConfig, memoryMemberDisk, type RunningStore, startStore } from "../src/index.ts";

const clock = realClock();
let store: RunningStore;
let client: EtcdClient;

beforeEach(async () => {
  const loaded = loadStoreConfig(
    [
      "--data-dir=/never/written",
      "--listen-client-urls=http://127.0.0.1:0",
      "--advertise-client-urls=http://127.0.0.1:0",
      "--listen-peer-urls=http://127.0.0.1:0",
      "--snapshot-count=50",
      "--snapshot-catchup-entries=10",
    ],
    {},
  );
  if (loaded.kind !== "config") throw new Error(JSON.stringify(loaded));
  store = await startStore(loaded.config, {
    clock,
    logger: silentLogger,
    randomSeed: 1,
    disk: memoryMemberDisk(),
  });
  client = createEtcdClient({ endpoints: store.clientUrls }, { clock });
});

afterEach(async () => {
  await client.close();
  await store.close();
});

it("advertises the port that it was given", async () => {
  await client.put({ key: encodeUtf8("a"), value: encodeUtf8("1") });
  const [member] = (await client.memberList()).members;
  expect(member?.clientUrls).toEqual(store.clientUrls);
  expect(store.clientUrls[0]).toMatch(/^http:\/\/127\.0\.0\.1:[1-9]\d+$/);
});

it("keeps every retained version through log and history compactions", async () => {
  const key = encodeUtf8("k");
  const value = "v".repeat(5_000);
  for (let i = 0; i < 300; i++) await client.put({ key, value: encodeUtf8(`${value}${i}`) });
  const at = async (revision: number): Promise<string | undefined> => {
    const { kvs } = await client.range({ key, revision });
    return kvs[0] && decodeUtf8(kvs[0].value).slice(value.length);
  };
  expect(await at(2)).toBe("0");
  await client.compact({ revision: 200 });
  expect([await at(200), await at(301)]).toEqual(["198", "299"]);
  await expect(at(199)).rejects.toThrow("compacted");
});
