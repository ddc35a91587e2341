/** Clients without a certificate cannot harm the owners of guarded keys, and websites cannot use the store. */
import { once } from "node:events";
import { type IncomingMessage, request } from "node:http";
import { Readable } from "node:stream";
import { encodeUtf8 as bytes, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { memoryMemberDisk, startStore, type StoreConfig } from "@sagong/kv";
import {
  createEtcdClient,
  type EtcdClient,
  MaintenanceService,
  MoveLeaderRequest,
} from "@sagong/kv/client";
import { createChannel, StatusCode } from "@sagong/rpc";
import { describe, expect, it, onTestFinished } from "vitest";
import {
  KvService,
  LeaseService,
  RangeRequest,
  WatchCreateRequest,
  type WatchResponse,
  WatchService,
} from "../src/gen/rpc.ts";
import { WebAccess } from "../src/http/cors-and-host-whitelist.ts";
import { clusterConfigs } from "./member-cluster.ts";

const MIB = 1024 * 1024;
const SECRET = bytes("/registry/secrets/default/a");
const OWN = bytes("own");
const ALL = { key: Uint8Array.of(0), rangeEnd: Uint8Array.of(0) };
const FULL = "etcdserver: mvcc: database space exceeded";

async function setup(overrides: Partial<StoreConfig> = {}, heapBytes = 1024 * MIB) {
  const clock = realClock();
  const guarded = { guardedPrefix: "/registry/", listenPeerUrls: [], ...overrides };
  const [config] = await clusterConfigs("unused", 1, guarded);
  if (!config) throw new Error("no config");
  const around = { clock, logger: silentLogger, randomSeed: 1, heapBytes };
  const store = await startStore(config, { ...around, disk: memoryMemberDisk() });
  const [url = ""] = store.clientUrls;
  const plain = createEtcdClient({ endpoints: [url] }, { clock });
  const known = createEtcdClient({ channels: [store.memoryChannel()] }, { clock });
  onTestFinished(async () => {
    await Promise.all([plain.close(), known.close()]);
    await store.close();
  });
  return { url, plain, known, metricsUrl: store.metricsUrls[0] ?? "" };
}

/** Repeats a write until it is refused. Resolves with the number of accepted ones. */
async function writeUntilRefused(write: (index: number) => Promise<unknown>): Promise<number> {
  for (let index = 0; ; index++) {
    const error: unknown = await write(index).then(
      () => undefined,
      (thrown: unknown) => thrown,
    );
    if (error === undefined) continue;
    expect(error).toMatchObject({ message: FULL });
    return index;
  }
}

async function expectRoomFor(known: EtcdClient): Promise<void> {
  await known.put({ key: SECRET, value: new Uint8Array(MIB / 2) });
  expect((await known.alarms()).alarms).toEqual([]);
}

describe("a client without a certificate", () => {
  it("can compact history, but privileged clients can still read the old revisions", async () => {
    const { plain, known } = await setup();
    const old = (await known.put({ key: SECRET, value: bytes("old") })).header?.revision ?? 0;
    await known.put({ key: SECRET, value: bytes("new") });
    const revision = (await plain.put({ key: OWN })).header?.revision ?? 0;
    await plain.compact({ revision, physical: true });

    expect((await known.range({ key: SECRET, revision: old })).kvs).toHaveLength(1);
    await expect(plain.range({ key: OWN, revision: old })).rejects.toThrow("has been compacted");
    const watch = plain.watch({ key: OWN, startRevision: old })[Symbol.asyncIterator]();
    await expect(watch.next()).rejects.toMatchObject({ compactRevision: revision });
    expect((await plain.range({ ...ALL, revision })).kvs).toHaveLength(1);
    await expect(plain.compact({ revision })).rejects.toThrow("has been compacted");
    await expect(plain.compact({ revision: revision + 9 })).rejects.toThrow("future revision");

    await known.compact({ revision });
    await expect(known.range({ key: SECRET, revision: old })).rejects.toThrow("has been compacted");
  });

  it("cannot move the leader", async () => {
    const { plain, known } = await setup();
    const move = MoveLeaderRequest.create({ targetId: (await plain.status()).leader });
    const { moveLeader } = MaintenanceService.methods;
    await expect(plain.call(moveLeader, move)).rejects.toThrow("permission denied");
    await known.call(moveLeader, move);
  });

  it.each([
    ["values", (i: number) => ({ key: bytes(`k${i}`), value: new Uint8Array(16_000) })],
    ["keys", (i: number) => ({ key: bytes(`${i}`.padEnd(16_000, "k")) })],
  ])("cannot fill the quota by writing large %s or by deleting them", async (_what, putOf) => {
    const { plain, known } = await setup({ quotaBackendBytes: 4 * MIB });
    expect(await writeUntilRefused((i) => plain.put(putOf(i)))).toBeGreaterThan(10);
    const { header } = await plain.deleteRange(ALL);
    await plain.compact({ revision: header?.revision ?? 0 });
    await expectRoomFor(known);
  });

  it("cannot fill the heap with leases", async () => {
    const { plain, known } = await setup({}, 2 * MIB);
    expect(await writeUntilRefused(() => plain.leaseGrant({ ttl: 600 }))).toBeGreaterThan(9);
    await expectRoomFor(known);
  });

  it("cannot fill the heap with watches, and gets its quota back when watches close", async () => {
    const { plain, known } = await setup({}, 2 * MIB);
    const key = bytes("k".repeat(50_000));
    const startRevision = (await known.put({ key })).header?.revision ?? 0;
    const firstEvent = (client: EtcdClient, signal: AbortSignal) =>
      client.watch({ key, startRevision, signal })[Symbol.asyncIterator]().next();
    const [first, later] = [new AbortController(), new AbortController()];
    await firstEvent(plain, first.signal);
    await expect(firstEvent(plain, later.signal)).rejects.toThrow("too many watches");
    expect((await firstEvent(known, later.signal)).done).toBe(false);
    first.abort();
    await expect.poll(() => firstEvent(plain, later.signal)).toMatchObject({ done: false });
    later.abort();
  });
});

describe("a store whose heap is full of watches", () => {
  it("refuses watches and streams, still renews leases, and recovers", async () => {
    const { url, plain } = await setup({ guardedPrefix: undefined }, 8 * MIB);
    const channel = createChannel({ endpoint: url });
    onTestFinished(() => channel.close());
    const value = WatchCreateRequest.create({ key: OWN });
    const fill = async (): Promise<{ count: number; cancel: () => void }> => {
      const stream = channel.duplex(WatchService.methods.watch);
      const responses = stream.responses[Symbol.asyncIterator]();
      for (let count = 0; count < 2_000; count++) {
        await stream.send({ requestUnion: { kind: "createRequest", value } });
        const { cancelReason } = (await responses.next()).value as WatchResponse;
        if (cancelReason === "") continue;
        expect(cancelReason).toMatch(/^too many watches.*--max-old-space-size/);
        return { count, cancel: () => stream.cancel() };
      }
      throw new Error("no watch was refused");
    };
    const first = await fill();
    expect(first.count).toBeGreaterThan(500);
    const whole = () =>
      Readable.from(
        channel.serverStream(KvService.methods.rangeStream, RangeRequest.create(ALL)),
      ).toArray();
    await expect(whole()).rejects.toMatchObject({ code: StatusCode.resourceExhausted });
    const { id } = await plain.leaseGrant({ ttl: 60 });
    const renewals = channel.duplex(LeaseService.methods.leaseKeepAlive);
    await renewals.send({ id });
    renewals.end();
    expect(await Readable.from(renewals.responses).toArray()).toMatchObject([{ id, ttl: 60 }]);
    await plain.put({ key: SECRET });

    first.cancel();
    await whole();
    expect((await fill()).count).toBe(first.count);
  });
});

describe("HTTP on the client port", () => {
  async function statusOf(url: string, headers: Record<string, string>): Promise<number> {
    const isWrite = url.includes("/v3/");
    const sent = request(url, { method: isWrite ? "POST" : "GET", headers, agent: false });
    sent.end(isWrite ? JSON.stringify({ key: "b3du" }) : undefined);
    const [response] = (await once(sent, "response")) as [IncomingMessage]; // Node emits the event with this type.
    return response.resume().statusCode ?? 0;
  }
  const FOREIGN: readonly Record<string, string>[] = [
    { origin: "https://example.com" },
    { origin: "null" },
    { host: "example.com:2379" },
    { host: "example.com:2379", origin: "http://example.com:2379" },
    { origin: "https://example.com", connection: "upgrade", upgrade: "websocket" },
  ];

  it("rejects requests from websites and requests for profiles or the load if keys are guarded", async () => {
    const { url, plain } = await setup({ enablePprof: true });
    for (const path of ["/v3/kv/put", "/metrics", "/version", "/debug/vars", "/health"]) {
      for (const headers of FOREIGN) expect(await statusOf(url + path, headers)).toBe(403);
    }
    expect((await plain.range(ALL)).kvs).toEqual([]);
    expect(await statusOf(`${url}/debug/pprof/heap`, {})).toBe(403);
    expect(await statusOf(`${url}/debug/load`, {})).toBe(403);
    expect(await statusOf(`${url}/v3/kv/put`, {})).toBe(200);
    expect(await statusOf(`${url}/v3/kv/put`, { origin: "http://localhost:3000" })).toBe(200);
  });

  it.each(["/registry/", undefined])(
    "the metrics port refuses a website if the guarded prefix is %s",
    async (guardedPrefix) => {
      const listenMetricsUrls = [{ text: "http://127.0.0.1:0", host: "127.0.0.1", port: 0 }];
      const { metricsUrl } = await setup({ guardedPrefix, listenMetricsUrls });
      for (const path of ["/metrics", "/health"]) {
        for (const headers of FOREIGN) {
          const browser = { ...headers, "user-agent": "Mozilla/5.0 Gecko/20100101" };
          expect(await statusOf(metricsUrl + path, browser)).toBe(403);
        }
        expect(await statusOf(metricsUrl + path, {})).toBe(200);
      }
    },
  );

  it("lets a remote Prometheus reach the metrics port under any host name", () => {
    const access = new WebAccess({ guardedPrefix: "/registry/" });
    const refusalOf = (peer: string): string | undefined =>
      access.checkWebsiteRequest({
        method: "GET",
        peer,
        isSecure: false,
        headers: { host: "one.example.com:2381" },
      });
    expect(refusalOf("10.0.0.9:40000")).toBeUndefined();
    expect(refusalOf("::1:40000")).toContain("Host is");
  });

  it.each([
    { cors: ["https://example.com"], hostWhitelist: ["example.com"] },
    { guardedPrefix: undefined, cors: ["*"], hostWhitelist: ["*"] },
  ])("accepts a website with %j, as etcd does", async (overrides) => {
    const { url } = await setup(overrides);
    const headers = { origin: "https://example.com", host: "example.com" };
    expect(await statusOf(`${url}/v3/kv/put`, headers)).toBe(200);
  });
});
