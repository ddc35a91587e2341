/** Tests small requests that produce very large responses. */
import { encodeUtf8 } from "@sagong/base";
import { StatusCode } from "@sagong/rpc";
import { afterAll, beforeAll, expect, it } from "vitest";
import {
  DeleteRangeRequest,
  KvService,
  PutRequest,
  RangeRequest,
  type RequestOp,
  TxnRequest,
} from "../src/gen/rpc.ts";
import {
  clusterConfigs,
  startMember,
  stopMember,
  temporaryDir,
  type TestMember,
} from "./member-cluster.ts";

const kv = KvService.methods;
const COUNT = 10;
const VALUE_BYTES = 400_000;
const ALL = { key: encodeUtf8("k"), rangeEnd: encodeUtf8("l") };
/** Together, these ranges read 480 MB. */
const RANGES = Array.from({ length: 120 }, (): RequestOp => ({
  request: { kind: "requestRange", value: RangeRequest.create(ALL) },
}));
let dir: Awaited<ReturnType<typeof temporaryDir>>;
let member: TestMember;

beforeAll(async () => {
  dir = await temporaryDir();
  const [config] = await clusterConfigs(dir.path, 1);
  if (!config) throw new Error("no member");
  member = await startMember(config);
  for (let i = 0; i < COUNT; i++) {
    const put = PutRequest.create({ key: encodeUtf8(`k${i}`), value: new Uint8Array(VALUE_BYTES) });
    await member.channel.unary(kv.put, put);
  }
});

afterAll(async () => {
  await stopMember(member);
  await dir.remove();
});

it("rejects a response that is much larger than the store, even if its transaction also writes", async () => {
  const refusal = {
    code: StatusCode.resourceExhausted,
    message: expect.stringMatching(/^Cannot send the answer: it has more than \d+ bytes/),
  };
  const txn = (success: readonly RequestOp[]) =>
    member.channel.unary(kv.txn, TxnRequest.create({ success }));
  await expect(txn(RANGES)).rejects.toMatchObject(refusal);
  const key = encodeUtf8("written");
  const put: RequestOp = { request: { kind: "requestPut", value: PutRequest.create({ key }) } };
  await expect(txn([put, ...RANGES])).rejects.toMatchObject(refusal);
  expect(await member.channel.unary(kv.range, RangeRequest.create({ key }))).toMatchObject({
    count: 1,
  });
});

it("returns the previous key-value pairs of a deletion that spans several event loop turns", async () => {
  const request = DeleteRangeRequest.create({ ...ALL, prevKv: true });
  const { deleted, prevKvs, header } = await member.channel.unary(kv.deleteRange, request);
  expect(deleted).toBe(COUNT);
  expect(prevKvs.map(({ value }) => value.length)).toEqual(
    Array.from({ length: COUNT }, () => VALUE_BYTES),
  );
  // A revision that is still pinned would hold up the clean-up for ever.
  await member.channel.unary(kv.compact, { revision: header?.revision ?? 0, physical: true });
});
