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
import { askBadly, askBadlyInJson } from "./port/ask-badly.js";
import { type DescribedPort, describePort } from "./port/described-methods.js";
import { Flood } from "./port/flood.js";
import { FRAME_FLOODS, floodWithFrames } from "./port/frame-floods.js";
import { sendLargeJson } from "./port/large-json.js";
import { type StoreProcess, storeCluster } from "../support/store-process.js";
import { until } from "../support/until.js";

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

it("answers bad messages to every method with a specific error", async () => {
  expect(port.methods.length).toBeGreaterThan(50);
  expect(await askBadly({ endpoint, port, seed: SEED, count: MESSAGES_OF_METHOD })).toEqual([]);
});

it("answers bad JSON to every gateway method with a specific error", async () => {
  expect(await askBadlyInJson({ endpoint, port })).toEqual([]);
});

it("rejects a gigabyte of JSON with a specific error after the first megabytes", async () => {
  const { status, sentBytes } = await sendLargeJson(endpoint, LARGE_BYTES);
  expect(status).toBe(429);
  expect(sentBytes).toBeLessThan(LARGE_BYTES / 10);
});

it("closes a connection that floods it with frames, and accepts the next client", async () => {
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

it("has the same data as its peers afterwards, and logs no unexpected error", async () => {
  await until("all members hold the same", SAME_DATA_MS, async () => {
    const { hashKv } = MaintenanceService.methods;
    const answers = channels.map((channel) => channel.unary(hashKv, HashKVRequest.create()));
    const hashes = await Promise.all(answers);
    expect(new Set(hashes.map(({ hash, header }) => `${header?.revision} ${hash}`)).size).toBe(1);
  });
  const lines = members.flatMap(({ output }) => output.split("\n"));
  expect(lines.filter((line) => line.includes("unexpectedly"))).toEqual([]);
});
