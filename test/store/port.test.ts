/**
 * Sends every kind of input to the store's port. Each request gets an answer with a known status,
 * and the members keep running.
 */
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { encodeUtf8 } from "@sagong/base";
import { HashKVRequest, KvService, MaintenanceService, PutRequest } from "@sagong/kv/testing";
import { type Channel, createChannel } from "@sagong/rpc";
import { afterAll, beforeAll, expect, it } from "vitest";
import { sendBadRequests, sendBadJsonRequests } from "./port/ask-badly.ts";
import { type DescribedPort, describePort } from "./port/described-methods.ts";
import { Flood } from "./port/flood.ts";
import { FRAME_FLOODS, floodWithFrames } from "./port/frame-floods.ts";
import { sendLargeJson } from "./port/large-json.ts";
import { type StoreProcess, storeCluster } from "../support/store-process.ts";
import { retryUntil } from "../support/until.ts";

const SEED = 20;
const MESSAGES_OF_METHOD = 8;
const FRAMES_MAX = 1_000_000;
const HALF_OPEN = 200;
const LARGE_BYTES = 2 ** 30;
const SAME_DATA_MS = 30_000;

const dir = mkdtempSync(join(tmpdir(), "sagong-port-"));
let members: readonly StoreProcess[] = [];
let channels: readonly Channel[] = [];
let endpoint = "";
let port: DescribedPort;

beforeAll(async () => {
  members = await storeCluster(dir, { count: 3 });
  await Promise.all(members.map((member) => member.start()));
  channels = members.map((member) => createChannel({ endpoint: `http://${member.endpoint}` }));
  const [[member], [channel]] = [members, channels];
  if (!member || !channel) throw new Error("no member");
  endpoint = member.endpoint;
  port = await describePort(channel);
});
afterAll(async () => {
  await Promise.all(channels.map((channel) => channel.close()));
  await Promise.all(members.map((member) => member.end("SIGTERM")));
  rmSync(dir, { recursive: true, force: true });
});

it("the port returns a specific error for invalid messages to every method", async () => {
  expect(port.methods.length).toBeGreaterThan(50);
  expect(await sendBadRequests({ endpoint, port, seed: SEED, count: MESSAGES_OF_METHOD })).toEqual(
    [],
  );
});

it("the port returns a specific error for invalid JSON to every gateway method", async () => {
  expect(await sendBadJsonRequests({ endpoint, port })).toEqual([]);
});

it("the port rejects a gigabyte of JSON with a specific error after reading a few megabytes", async () => {
  const { status, sentBytes } = await sendLargeJson(endpoint, LARGE_BYTES);
  expect(status).toBe(429);
  expect(sentBytes).toBeLessThan(LARGE_BYTES / 10);
});

it("the port closes a connection that floods it with frames, and accepts the next client", async () => {
  const ends = Object.values(FRAME_FLOODS).map((flooding) =>
    floodWithFrames(endpoint, flooding, FRAMES_MAX),
  );
  for (const frames of await Promise.all(ends)) expect(frames).toBeLessThan(FRAMES_MAX);
  const silent = new Flood(endpoint);
  await silent.open(HALF_OPEN, "half a preface");
  const channel = createChannel({ endpoint: `http://${endpoint}` });
  await channel.unary(KvService.methods.put, PutRequest.create({ key: encodeUtf8("k") }));
  await channel.close();
  silent.close();
});

it("the member still has the same data as its peers, and logs no unexpected error", async () => {
  await retryUntil("all members hold the same", SAME_DATA_MS, async () => {
    const { hashKv } = MaintenanceService.methods;
    const answers = channels.map((channel) => channel.unary(hashKv, HashKVRequest.create()));
    const hashes = await Promise.all(answers);
    expect(new Set(hashes.map(({ hash, header }) => `${header?.revision} ${hash}`)).size).toBe(1);
  });
  const lines = members.flatMap(({ output }) => output.split("\n"));
  expect(lines.filter((line) => line.includes("unexpectedly"))).toEqual([]);
});
