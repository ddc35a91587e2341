/** Tests the effects of flags on a running member from a client's point of view. */
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import { request } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { createLogger, encodeUtf8 } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { createChannel } from "@sagong/rpc";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { loadStoreConfig, memoryMemberDisk, type RunningStore, startStore } from "../src/index.ts";
import { KvService, PutRequest } from "../src/testing/index.ts";

let folder: string;
let messages: string[];
let store: RunningStore | undefined;
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), "sagong-flags-"));
});
afterEach(async () => {
  await store?.close();
  await rm(folder, { recursive: true });
});

async function start(...args: string[]): Promise<void> {
  const fixed = ["--listen-peer-urls=http://127.0.0.1:0", "--advertise-client-urls=http://h:1"];
  const clients = `--listen-client-urls=unix://${folder}/client.sock`;
  const loaded = loadStoreConfig([...fixed, clients, ...args], {});
  if (loaded.kind !== "config") throw new Error(JSON.stringify(loaded));
  messages = [];
  const logger = createLogger("warn", ({ message }) => messages.push(message));
  const surroundings = { clock: realClock(), logger, randomSeed: 1 };
  store = await startStore(loaded.config, { ...surroundings, disk: memoryMemberDisk() });
}

/** Status and text of an HTTP request to that socket. */
async function requestOverSocket(
  socket: string,
  path: string,
  body = "",
): Promise<readonly [number, string]> {
  return await new Promise((resolve, reject) => {
    const method = body === "" ? "GET" : "POST";
    const sent = request({ socketPath: join(folder, socket), path, method }, (response) => {
      let text = "";
      response.setEncoding("utf8").on("data", (part: string) => (text += part));
      response.on("end", () => resolve([response.statusCode ?? 0, text]));
    });
    sent.on("error", reject).end(body);
  });
}

describe("a member with flags", () => {
  it("serves gRPC and HTTP on a Unix socket, and reports call latencies only if they are enabled", async () => {
    await start("--metrics=basic");
    const channel = createChannel({ endpoint: `unix:${folder}/client.sock` });
    const key = encodeUtf8("a");
    const put = await channel.unary(KvService.methods.put, PutRequest.create({ key }));
    expect(put.header?.revision).toBe(2);
    await channel.close();
    const [, metrics] = await requestOverSocket("client.sock", "/metrics");
    expect(metrics).toContain("grpc_server_handled_total");
    expect(metrics).not.toContain("grpc_server_handling_seconds");
  });

  it("serves HTTP on the HTTP-only sockets", async () => {
    await start(`--listen-client-http-urls=unix://${folder}/http.sock`, "--enable-pprof");
    expect(await requestOverSocket("http.sock", "/health")).toEqual([
      200,
      '{"health":"true","reason":""}',
    ]);
    expect((await requestOverSocket("client.sock", "/health"))[0]).toBe(404);
    expect((await requestOverSocket("http.sock", "/v3/kv/range", '{"key":"YQ=="}'))[0]).toBe(200);
    const [status, profile] = await requestOverSocket(
      "http.sock",
      "/debug/pprof/profile?seconds=0.1",
    );
    expect([status, Object.keys(JSON.parse(profile))]).toEqual([
      200,
      expect.arrayContaining(["nodes", "samples"]),
    ]);
    expect((await requestOverSocket("http.sock", "/debug/pprof/profile?seconds=301"))[0]).toBe(400);
  });

  it("makes a gateway call wait while its address has --max-concurrent-streams open calls", async () => {
    await start("--max-concurrent-streams=1");
    const events: string[] = [];
    const socketPath = join(folder, "client.sock");
    const watch = request({ socketPath, path: "/v3/watch", method: "POST" });
    const [response] = await once(watch.end('{"create_request":{"key":"YQ=="}}'), "response");
    const defragmented = requestOverSocket("client.sock", "/v3/maintenance/defragment", "{}");
    void defragmented.then(() => events.push("answered"));
    // Other routes are not limited. Without the limit, the earlier call would end before this one.
    await requestOverSocket("client.sock", "/health");
    events.push("watch ended");
    response.destroy();
    expect(await defragmented).toEqual([200, "{}"]);
    expect(events).toEqual(["watch ended", "answered"]);
  });

  it("logs every call with a tiny --warning-unary-request-duration", async () => {
    await start("--warning-unary-request-duration=1ns");
    await requestOverSocket("client.sock", "/v3/kv/put", '{"key":"YQ=="}');
    expect(messages).toContain("request stats: request took too long");
  });

  it("serves neither the gateway nor profiles if they are disabled", async () => {
    await start("--enable-grpc-gateway=false");
    expect((await requestOverSocket("client.sock", "/v3/kv/range", "{}"))[0]).toBe(404);
    expect((await requestOverSocket("client.sock", "/debug/pprof/"))[0]).toBe(404);
    expect((await requestOverSocket("client.sock", "/version"))[0]).toBe(200);
  });
});
