/**
 * Tests with Kubernetes' own kubelets in their default configuration. They have self-signed
 * certificates, and support the newer kinds of streams only over SPDY.
 */
import { once } from "node:events";
import { mkdtemp, rm } from "node:fs/promises";
import type { IncomingMessage } from "node:http";
import { createServer, request, type Server } from "node:https";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Duplex, PassThrough } from "node:stream";
import { silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { openPki } from "@sagong/client/pki";
import {
  openChannels,
  openForwardedPort,
  SpdyConnection,
  TUNNEL_PROTOCOL,
} from "@sagong/client/streaming";
import { StreamServer } from "@sagong/node";
import type { ContainerRuntime } from "@sagong/node/runtime";
import { afterAll, beforeAll, expect, it } from "vitest";
import { WebSocket } from "ws";
import { openServer, type ServerFixture } from "./fixture.ts";
import { PODS, pod } from "./objects.ts";
import { makeObject } from "./vulnerabilities/make-object.ts";

let server: ServerFixture;
let folder: string;
let kubelet: Server;
let streams: StreamServer;
/** Protocols of the streams that the kubelet was asked for. */
let upgrades: (string | undefined)[] = [];

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), "sagong-kubelets-"));
  const own = await openPki(folder, { clock: realClock() });
  server = await openServer();
  kubelet = createServer(own.apiServer, (_request, response) => response.end("a line\n"));
  streams = new StreamServer({
    clock: realClock(),
    logger: silentLogger,
    runtime: RUNTIME,
    pods: () => [{ metadata: { namespace: "default", name: "web", uid: "u" } }],
  });
  kubelet.on("upgrade", (asked: IncomingMessage, socket: Duplex, head: Buffer) => {
    upgrades.push(asked.headers.upgrade);
    void streams.handle({ request: asked, socket, head });
  });
  await once(kubelet.listen(0, "127.0.0.1"), "listening");
  const { port } = kubelet.address() as AddressInfo; // A listening TCP server has such an address.
  await makeObject(server, "/api/v1/nodes", { metadata: { name: "old" } });
  const status = {
    addresses: [{ type: "InternalIP", address: "127.0.0.1" }],
    daemonEndpoints: { kubeletEndpoint: { Port: port } },
    nodeInfo: { kubeletVersion: "v1.34.3" },
  };
  const patched = await server.send({
    method: "PATCH",
    path: "/api/v1/nodes/old/status",
    headers: { "content-type": "application/merge-patch+json" },
    body: JSON.stringify({ status }),
  });
  if (patched.status !== 200) throw new Error(patched.text);
  const spec = { nodeName: "old", containers: [{ name: "main", image: "a" }] };
  await makeObject(server, PODS, { ...pod("web"), spec });
});
afterAll(async () => {
  streams.close();
  kubelet.closeAllConnections();
  kubelet.close();
  await server.close();
  await rm(folder, { recursive: true });
});

/** Commands echo their input and exit with code 3. Ports echo the data that they receive. */
const RUNTIME = {
  listPodSandboxes: async () => [{ id: "s", config: { uid: "u" } }],
  listContainers: async () => [{ id: "c", sandboxId: "s", name: "main", phase: "running" }],
  portForward: async () => new PassThrough(),
  exec: async () => {
    const [echo, stderr] = [new PassThrough(), new PassThrough().end("wrong")];
    const exited = once(echo, "end").then(() => 3);
    return { stdin: echo, stdout: echo, stderr, exited, resize: () => {}, close: () => {} };
  },
} as unknown as ContainerRuntime; // The methods that streams need.

it("logs come from a kubelet with a self-signed certificate", async () => {
  expect((await server.send({ path: `${PODS}/web/log` })).text).toBe("a line\n");
});

it("exec over a WebSocket reaches the kubelet over SPDY, with stdin EOF and exit code", async () => {
  upgrades = [];
  const query = "command=cat&stdin=true&stdout=true&stderr=true";
  const url = `wss://127.0.0.1:${server.port}${PODS}/web/exec?${query}`;
  const socket = new WebSocket(url, "v5.channel.k8s.io", server.tls);
  const channels = openChannels(socket, { count: 5, encoding: "binary", tellsEnds: true });
  const texts = channels.map(() => "");
  for (const [number, channel] of channels.entries())
    channel.on("data", (part: Buffer) => (texts[number] += part.toString("utf8")));
  await once(socket, "open");
  channels[0]?.end("x".repeat(100_000));
  await once(socket, "close");
  expect(texts.slice(0, 3)).toEqual(["", "x".repeat(100_000), "wrong"]);
  expect(JSON.parse(texts[3] ?? "")).toMatchObject({
    reason: "NonZeroExitCode",
    details: { causes: [{ reason: "ExitCode", message: "3" }] },
  });
  expect(upgrades).toEqual(["SPDY/3.1"]);
});

it("port-forward over a WebSocket reaches the kubelet over SPDY", async () => {
  upgrades = [];
  const call = request({
    host: "127.0.0.1",
    port: server.port,
    path: `${PODS}/web/portforward`,
    ...server.tls,
    agent: false,
    headers: {
      connection: "Upgrade",
      upgrade: "websocket",
      "sec-websocket-version": "13",
      "sec-websocket-key": "dGhlIHNhbXBsZSBub25jZQ==",
      "sec-websocket-protocol": TUNNEL_PROTOCOL,
    },
  }).end();
  const [answer, socket] = (await once(call, "upgrade")) as [IncomingMessage, Duplex]; // Node emits the event with this type.
  expect(answer.headers["sec-websocket-protocol"]).toBe(TUNNEL_PROTOCOL);
  const ports = new SpdyConnection(wrapInWebSocketFrames(socket), { role: "client" });
  const { data } = openForwardedPort(ports, { port: 80, id: 0 });
  data.end("hello");
  let text = "";
  for await (const part of data) text += String(part);
  expect([text, upgrades]).toEqual(["hello", ["SPDY/3.1"]]);
  socket.destroy();
});

/**
 * The client's side of a WebSocket with short messages. `ws` cannot be used, because it refuses
 * this protocol's name.
 */
function wrapInWebSocketFrames(socket: Duplex): Duplex {
  let received = Buffer.alloc(0);
  const stream = new Duplex({
    read: () => {},
    write: (chunk: Buffer, _encoding, done) => {
      const head = Buffer.from([
        0x82,
        0x80 | 126,
        chunk.length >> 8,
        chunk.length & 0xff,
        0,
        0,
        0,
        0,
      ]);
      socket.write(Buffer.concat([head, chunk]), () => done());
    },
  });
  socket.on("data", (part: Buffer) => {
    received = Buffer.concat([received, part]);
    for (;;) {
      const isLong = received[1] === 126;
      const start = isLong ? 4 : 2;
      if (received.length < start) return;
      const end = start + (isLong ? received.readUInt16BE(2) : (received[1] ?? 0));
      if (received.length < end) return;
      stream.push(received.subarray(start, end));
      received = received.subarray(end);
    }
  });
  return stream;
}
