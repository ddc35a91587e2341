import { encodeUtf8 } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { createEtcdClient, type EtcdClient } from "../src/client/index.ts";
import { KvService, RangeRequest, type RangeResponse, SortOrder } from "../src/gen/rpc.ts";
import {
  clusterConfigs,
  startMember,
  stopMember,
  temporaryDir,
  type TestMember,
} from "./member-cluster.ts";

const ALL = { key: encodeUtf8("k"), rangeEnd: encodeUtf8("l") };
const COUNT = 12;
let dir: Awaited<ReturnType<typeof temporaryDir>>;
let member: TestMember;
let client: EtcdClient;

beforeAll(async () => {
  dir = await temporaryDir();
  const [config] = await clusterConfigs(dir.path, 1);
  if (!config) throw new Error("no member");
  member = await startMember(config);
  client = createEtcdClient({ channels: [member.channel] }, { clock: realClock() });
  for (let i = 0; i < COUNT; i++) {
    await client.put({ key: encodeUtf8(`k${i}`), value: new Uint8Array(300_000).fill(i) });
  }
});

afterAll(async () => {
  await stopMember(member);
  await dir.remove();
});

async function collect<T>(parts: AsyncIterable<T>): Promise<T[]> {
  const all: T[] = [];
  for await (const part of parts) all.push(part);
  return all;
}

const openStream = (request: Partial<RangeRequest>) =>
  member.channel.serverStream(KvService.methods.rangeStream, RangeRequest.create(request));
const pairsOf = ({ kvs }: RangeResponse) =>
  kvs.map(({ value, ...rest }) => ({ ...rest, bytes: value.length, last: value.at(-1) }));

describe("RangeStream", () => {
  it.each([{}, { limit: 5 }, { countOnly: true }, { keysOnly: true }, { revision: 6 }])(
    "adds up to the answer of Range, with totals only in the last message: %j",
    async (fields) => {
      const whole = await client.range({ ...ALL, ...fields });
      const messages = await collect(openStream({ ...ALL, ...fields }));
      const parts = messages.flatMap(({ rangeResponse }) => rangeResponse ?? []);
      expect(parts.flatMap(pairsOf)).toEqual(pairsOf(whole));
      expect({ ...parts.pop(), kvs: [] }).toEqual({ ...whole, kvs: [] });
      for (const part of parts) {
        expect(part).toMatchObject({ header: undefined, count: 0, more: false });
      }
    },
  );

  it.each([{ limit: 4 }, { revision: 5 }, { revision: 12, limit: 8 }])(
    "sends the totals with the last keys, even if these fill their message: %j",
    async (fields) => {
      const messages = await collect(openStream({ ...ALL, ...fields }));
      expect(messages.at(-1)?.rangeResponse?.kvs.length).toBe(4);
    },
  );

  it("refuses other orders and filters, which the client then reads with Range", async () => {
    const descending = { ...ALL, keysOnly: true, sortOrder: SortOrder.DESCEND };
    await expect(collect(openStream(descending))).rejects.toThrow("custom sort orders");
    await expect(collect(openStream({ ...ALL, minModRevision: 1 }))).rejects.toThrow("filters");
    expect(await collect(client.rangeStream(descending))).toEqual([await client.range(descending)]);
  });

  it("does not show a write that happens between two messages", async () => {
    const before = await client.range(ALL);
    const parts: RangeResponse[] = [];
    for await (const part of client.rangeStream(ALL)) {
      parts.push(part);
      await client.put({ key: encodeUtf8("k9"), value: new Uint8Array(300_000).fill(99) });
    }
    expect(parts.length).toBeGreaterThan(2);
    expect(parts.flatMap(pairsOf)).toEqual(pairsOf(before));
    expect(parts.at(-1)?.header?.revision).toBe(before.header?.revision);
  });

  it("lets a compaction finish while the client does not read, and fails afterwards", async () => {
    // The answer must exceed the stream's window, or the server could finish before the compaction.
    for (let i = 0; i < 16; i++)
      await client.put({ key: encodeUtf8(`k-large-${i}`), value: new Uint8Array(1_000_000) });
    const stream = client.rangeStream(ALL)[Symbol.asyncIterator]();
    await stream.next();
    const { header } = await client.put({ key: encodeUtf8("k0") });
    await client.compact({ revision: header?.revision ?? 0, physical: true });
    const rest = collect({ [Symbol.asyncIterator]: () => stream });
    await expect(rest).rejects.toThrow("has been compacted");
  });
});
