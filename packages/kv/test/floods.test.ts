/** Tests a member beside a client that asks for too much, and the report of its load. */
import { once } from "node:events";
import { type ClientHttp2Stream, connect } from "node:http2";
import { encodeUtf8 } from "@sagong/base";
import { afterEach, beforeEach, expect, it, onTestFinished } from "vitest";
import {
  AuthService,
  AuthUserAddRequest,
  KvService,
  PutRequest,
  RangeRequest,
  TxnRequest,
} from "../src/gen/rpc.ts";
import type { LoadReport } from "../src/http/load-report.ts";
import {
  clusterConfigs,
  eventually,
  startMember,
  stopMember,
  temporaryDir,
  type TestMember,
} from "./member-cluster.ts";

const kv = KvService.methods;
const MIB = 1024 * 1024;
const ALL = RangeRequest.create({ key: encodeUtf8("big/"), rangeEnd: encodeUtf8("big0") });
const ALL_IN_TXN = TxnRequest.create({
  success: [{ request: { kind: "requestRange", value: ALL } }],
});
/** The size of all values. */
const ALL_BYTES = 4 * MIB;
const FLOOD_CALLS = 40;
let dir: Awaited<ReturnType<typeof temporaryDir>>;
let member: TestMember;

beforeEach(async () => {
  dir = await temporaryDir();
  const [config] = await clusterConfigs(dir.path, 1, { bcryptCost: 4 });
  if (!config) throw new Error("no member");
  member = await startMember(config);
  for (let i = 0; i < 8; i++) await put(`big/${i}`, ALL_BYTES / 8);
});

afterEach(async () => {
  await stopMember(member);
  await dir.remove();
});

function put(key: string, bytes: number, metadata = {}) {
  const request = PutRequest.create({ key: encodeUtf8(key), value: new Uint8Array(bytes) });
  return member.channel.unary(kv.put, request, { metadata });
}

function fetchLoad(headers = {}): Promise<Response> {
  return fetch(`${member.store.clientUrls[0]}/debug/load`, { headers });
}

async function readLoad(headers = {}): Promise<LoadReport> {
  return (await (await fetchLoad(headers)).json()) as LoadReport;
}

/** Opens a connection whose calls read no answer until they are told to. */
function connectSlowClient(): (path: string, message: Uint8Array) => ClientHttp2Stream {
  const session = connect(member.store.clientUrls[0] ?? "");
  onTestFinished(() => session.destroy());
  return (path, message) => {
    const headers = { ":method": "POST", ":path": path, "content-type": "application/grpc" };
    const prefix = Buffer.alloc(5);
    prefix.writeUInt32BE(message.length, 1);
    return session.request(headers).end(Buffer.concat([prefix, message]));
  };
}

async function readAnswerBytes(stream: ClientHttp2Stream): Promise<number> {
  let bytes = 0;
  stream.on("data", ({ length }: Buffer) => (bytes += length));
  await once(stream, "end");
  return bytes;
}

it.each([
  { path: kv.range.path, message: RangeRequest.encode(ALL) },
  { path: kv.txn.path, message: TxnRequest.encode(ALL_IN_TXN) },
])("reads large answers of $path only as fast as their client takes them", async (asked) => {
  const call = connectSlowClient();
  const flood = Array.from({ length: FLOOD_CALLS }, () => call(asked.path, asked.message));
  const readBytes = async (): Promise<number> => (await readLoad()).prefixes[0]?.sentBytes ?? 0;
  await eventually(async () => (await readBytes()) >= 32 * MIB || undefined, "the first answers");

  await put("small", 100);
  const get = RangeRequest.encode(RangeRequest.create({ key: encodeUtf8("small") }));
  expect(await readAnswerBytes(call(kv.range.path, get))).toBeGreaterThan(100);
  expect((await member.channel.unary(kv.range, ALL)).kvs).toHaveLength(8);
  expect(await readBytes()).toBeLessThan(48 * MIB);

  // Cancelled calls give their room back, too.
  const kept = flood.splice(-4);
  for (const stream of flood) stream.close();
  for (const bytes of await Promise.all(kept.map(readAnswerBytes))) {
    expect(bytes).toBeGreaterThan(ALL_BYTES);
  }
});

it("shows the load by user and prefix only to root, with escaped names", async () => {
  const auth = AuthService.methods;
  const logIn = async (name: string): Promise<string> =>
    (await member.channel.unary(auth.authenticate, { name, password: "p" })).token;
  const other = "a\u001b[2J";
  for (const name of ["root", other]) {
    await member.channel.unary(auth.userAdd, AuthUserAddRequest.create({ name, password: "p" }));
  }
  await member.channel.unary(auth.userGrantRole, { user: "root", role: "root" });
  await member.channel.unary(auth.authEnable, {});
  const [rootToken, token] = [await logIn("root"), await logIn(other)];
  await expect(put("\n/1", MIB, { token })).rejects.toThrow("permission denied");

  expect((await fetchLoad()).status).toBe(403);
  expect((await fetchLoad({ authorization: token })).status).toBe(403);
  expect(await readLoad({ authorization: rootToken })).toMatchObject({
    clients: [{ client: "address:127.0.0.1" }, { client: "user:a\\x1b[2J", requests: 1 }],
    prefixes: [{ prefix: "big/", requests: 8 }, { prefix: "\\x0a/" }],
  });
});
