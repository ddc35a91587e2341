import { createSocket } from "node:dgram";
import { once } from "node:events";
import { type AddressInfo, connect, createServer, type Server, type Socket } from "node:net";
import { seededRandom, silentLogger } from "@sagong/base";
import { IS_LINUX, realClock } from "@sagong/base/real";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { OnDemandTraffic } from "../on-demand-traffic.ts";
import { type Endpoint, ruleKey, type ServiceRule } from "../service-rule.ts";
import { UserspaceProxy } from "./userspace-proxy.ts";

/**
 * Returns a loopback address that only this process uses, so that no other process can take a port
 * between two steps.
 */
const privateLoopbackAddress = (octet: number): string =>
  `127.${octet}.${(process.pid >> 8) & 255}.${(process.pid & 127) + 1}`;
const HOST = privateLoopbackAddress(3);
const BALANCER = privateLoopbackAddress(4);
/** This port is below the range from which systems assign ports. */
const NODE_PORT = 20_000 + (process.pid % 10_000);
const node = { addresses: [HOST], podRanges: ["127.64.0.0/16"] };
const OPTIONS = { nodePortAddresses: ["127.0.0.0/8"], ownRanges: [], tableName: "unused" };
const clean: (() => Promise<unknown> | void)[] = [];
let proxy: UserspaceProxy;

beforeEach(() => {
  const clock = realClock();
  const traffic = new OnDemandTraffic(clock);
  const dependencies = { clock, traffic, random: seededRandom(1), logger: silentLogger };
  proxy = new UserspaceProxy(OPTIONS, dependencies);
  clean.push(() => proxy.close());
});
afterEach(async () => {
  for (const end of clean.splice(0).toReversed()) await end();
});

/** A server that responds to each connection with its name, or calls `serve`. */
async function startEndpoint(name: string, serve?: (socket: Socket) => void): Promise<Endpoint> {
  const server = createServer({ allowHalfOpen: true }, serve ?? ((socket) => socket.end(name)));
  server.listen({ host: HOST, port: 0 });
  await once(server, "listening");
  clean.push(() => void server.close());
  return { address: HOST, port: portOf(server), isLocal: true };
}

function portOf(server: Server): number {
  return (server.address() as AddressInfo).port; // A listening TCP server always has such an address.
}

/** A free port. */
async function freePort(): Promise<number> {
  const server = createServer().listen({ host: HOST, port: 0 });
  await once(server, "listening");
  const port = portOf(server);
  server.close();
  await once(server, "close");
  return port;
}

async function ruleOf(
  endpoints: readonly Endpoint[],
  more: Partial<ServiceRule> = {},
): Promise<ServiceRule> {
  return {
    service: { namespace: "default", name: "web" },
    portName: undefined,
    protocol: "TCP",
    family: "IPv4",
    isOnlyFamily: true,
    port: await freePort(),
    clusterIp: HOST,
    externalIps: [],
    loadBalancerIps: [],
    sourceRanges: [],
    nodePort: undefined,
    affinitySeconds: undefined,
    endpoints,
    external: { endpoints, near: endpoints, keepsSource: false },
    hasEndpoints: endpoints.length > 0,
    isOnDemand: false,
    ...more,
  };
}

const apply = (...rules: readonly ServiceRule[]): Promise<ReadonlyMap<string, string>> =>
  proxy.apply({ set: new Map(rules.map((rule) => [ruleKey(rule), rule])), removed: [], node });

/** The complete response of the service, or the error. */
async function requestService(port: number, { host = HOST, text = "" } = {}): Promise<string> {
  const socket = connect({ host, port, allowHalfOpen: true });
  const parts: Buffer[] = [];
  socket.on("data", (part: Buffer) => parts.push(part));
  socket.end(text);
  try {
    await once(socket, "close");
  } catch (error) {
    return (error as NodeJS.ErrnoException).code ?? "";
  }
  return Buffer.concat(parts).toString();
}

// Services and pods have addresses of their own, but macOS answers only at 127.0.0.1.
describe.runIf(IS_LINUX)("a service over TCP", () => {
  it("forwards connections from its address and its node port to its endpoints", async () => {
    const rule = await ruleOf([await startEndpoint("a"), await startEndpoint("b")], {
      nodePort: NODE_PORT,
    });
    expect((await apply(rule)).size).toBe(0);
    const answers = new Set<string>();
    for (let i = 0; i < 20; i++)
      answers.add(
        await (i % 2
          ? requestService(rule.port)
          : requestService(NODE_PORT, { host: "127.0.0.1" })),
      );
    expect([...answers].toSorted()).toEqual(["a", "b"]);
  });

  it("skips endpoints that refuse connections, and refuses clients if no endpoint is left", async () => {
    const gone = { address: HOST, port: await freePort(), isLocal: true };
    const rule = await ruleOf([gone, await startEndpoint("b")]);
    await apply(rule);
    for (let i = 0; i < 10; i++) expect(await requestService(rule.port)).toBe("b");
    await apply({ ...rule, endpoints: [gone] });
    expect(await requestService(rule.port)).toBe("ECONNRESET");
    await apply({ ...rule, endpoints: [], hasEndpoints: false });
    expect(await requestService(rule.port)).toBe("ECONNREFUSED");
    await apply(rule);
    expect(await requestService(rule.port)).toBe("b");
  });

  it("lets clients of an on-demand service wait for its first endpoint", async () => {
    const rule = { ...(await ruleOf([])), isOnDemand: true };
    await apply(rule);
    const waiting = Promise.all([requestService(rule.port), requestService(rule.port)]);
    expect(await Promise.race([waiting, waitBriefly()])).toBe("nothing");
    const starting = { address: HOST, port: await freePort(), isLocal: true };
    await apply({ ...rule, endpoints: [starting], hasEndpoints: true });
    expect(await Promise.race([waiting, waitBriefly()])).toBe("nothing");
    await apply({ ...rule, endpoints: [await startEndpoint("a")], hasEndpoints: true });
    expect(await waiting).toEqual(["a", "a"]);
  });

  it("supports half-close, and transfers large data in both directions", async () => {
    const echo = await startEndpoint("", (socket) => void socket.pipe(socket));
    const rule = await ruleOf([echo]);
    await apply(rule);
    const text = "0123456789".repeat(1_000_000);
    expect((await requestService(rule.port, { text })) === text).toBe(true);
  });

  it("applies backpressure", async () => {
    let taken = 0;
    const slow = await startEndpoint("", (socket) => {
      clean.push(() => void socket.destroy());
      socket.pause();
    });
    const rule = await ruleOf([slow]);
    await apply(rule);
    const socket = connect({ host: HOST, port: rule.port });
    clean.push(() => void socket.destroy());
    socket.on("error", () => {});
    const part = Buffer.alloc(1_000_000);
    // The buffers of the system and the proxy hold a few megabytes.
    while (taken < 200 && (await tryWrite(socket, part))) taken++;
    expect(taken).toBeLessThan(100);
  });

  it("keeps its connections when endpoints are added and removed", async () => {
    const [first, second] = [
      await startEndpoint("", (socket) => void socket.pipe(socket)),
      await startEndpoint("b"),
    ];
    const rule = await ruleOf([first]);
    await apply(rule);
    const socket = connect({ host: HOST, port: rule.port });
    socket.write("one");
    expect(String(await readNextChunk(socket))).toBe("one");
    await apply({ ...rule, endpoints: [second] });
    expect(await requestService(rule.port)).toBe("b");
    await proxy.apply({ set: new Map(), removed: [ruleKey(rule)], node });
    expect(await requestService(rule.port)).toBe("ECONNREFUSED");
    socket.write("two");
    expect(String(await readNextChunk(socket))).toBe("two");
    socket.destroy();
  });

  it("keeps session affinity until its timeout", async () => {
    const endpoints = await Promise.all(["a", "b", "c", "d"].map((name) => startEndpoint(name)));
    const rule = await ruleOf(endpoints, { affinitySeconds: 60 });
    await apply(rule);
    const atOnce = await Promise.all(Array.from({ length: 10 }, () => requestService(rule.port)));
    const [first] = atOnce;
    expect(new Set(atOnce).size).toBe(1);
    for (let i = 0; i < 10; i++) expect(await requestService(rule.port)).toBe(first);
    const others = endpoints.filter((_, i) => "abcd"[i] !== first);
    await apply({ ...rule, endpoints: others });
    const second = await requestService(rule.port);
    expect(second).not.toBe(first);
    for (let i = 0; i < 10; i++) expect(await requestService(rule.port)).toBe(second);
  });

  it("accepts only allowed sources at a load balancer's address", async () => {
    const rule = await ruleOf([await startEndpoint("a")], { loadBalancerIps: [BALANCER] });
    await apply({ ...rule, sourceRanges: ["127.0.0.1/32"] });
    expect(await requestService(rule.port, { host: BALANCER })).toBe("a");
    await apply({ ...rule, sourceRanges: ["10.0.0.0/8"] });
    expect(await Promise.race([requestService(rule.port, { host: BALANCER }), waitBriefly()])).toBe(
      "nothing",
    );
    expect(await requestService(rule.port)).toBe("a");
  });
});

describe.runIf(IS_LINUX)("a service with the same port as its pods", () => {
  it("leaves the port free for a server that listens on all addresses, even while it starts", async () => {
    const server = createServer((socket) => socket.end("pod"));
    const port = await freePort();
    const rule = await ruleOf([{ address: "127.0.0.1", port, isLocal: true }], { port });
    expect((await apply(rule)).size).toBe(0);
    server.listen({ host: "0.0.0.0", port });
    await once(server, "listening");
    clean.push(() => void server.close());
    expect(await requestService(port)).toBe("pod");
    expect((await apply(rule)).size).toBe(0);
    expect(await requestService(port)).toBe("pod");
  });

  it("releases the port to a server that restarts and now listens on all addresses", async () => {
    const pod = createServer().listen({ host: HOST, port: 0 });
    await once(pod, "listening");
    const port = portOf(pod);
    const endpoints = [{ address: HOST, port, isLocal: true }];
    const rule = await ruleOf(endpoints, { port, clusterIp: BALANCER });
    await apply(rule);
    expect(await requestService(port, { host: BALANCER })).toBe("");
    pod.close();
    await once(pod, "close");
    await apply(rule);
    const server = createServer((socket) => socket.end("pod"));
    server.listen({ host: "0.0.0.0", port });
    await once(server, "listening");
    clean.push(() => void server.close());
    expect(await requestService(port, { host: BALANCER })).toBe("pod");
  });

  it("frees the port for an on-demand service's first pod, and keeps the client waiting", async () => {
    const port = await freePort();
    const serve = async (): Promise<Server> => {
      const server = createServer((socket) => socket.end("pod"));
      server.listen({ host: "0.0.0.0", port });
      await once(server, "listening");
      clean.push(() => void server.close());
      return server;
    };
    const endpoints = [{ address: HOST, port, isLocal: true }];
    const more = { port, clusterIp: BALANCER, isOnDemand: true };
    const running = await ruleOf(endpoints, more);
    const stopped = await ruleOf([], more);
    const first = await serve();
    await apply(running);
    expect(await requestService(port, { host: BALANCER })).toBe("pod");
    first.close();
    await once(first, "close");
    await apply(stopped);
    const waiting = requestService(port, { host: BALANCER });
    await expect.poll(() => requestService(port, { host: BALANCER })).toBe("ECONNREFUSED");
    await serve();
    await apply(running);
    expect(await waiting).toBe("pod");
  });

  it("serves the port once the pod listens on its own address", async () => {
    const pod = await startEndpoint("pod");
    await apply(await ruleOf([pod], { port: pod.port, clusterIp: BALANCER }));
    expect(await requestService(pod.port, { host: BALANCER })).toBe("pod");
  });
});

describe.runIf(IS_LINUX)("a port that is in use", () => {
  it("is reported, does not block other ports, and is retried", async () => {
    const holder = createServer().listen({ host: HOST, port: 0 });
    await once(holder, "listening");
    const taken = await ruleOf([await startEndpoint("a")], { port: portOf(holder) });
    const other = { ...(await ruleOf([await startEndpoint("b")])), portName: "other" };
    const faults = await apply(taken, other);
    expect([...faults]).toEqual([
      [
        "default/web:/TCP/IPv4",
        `Cannot listen on ${HOST}:${taken.port}/TCP: another program uses the port; the service will be available when the port is free`,
      ],
    ]);
    expect(await requestService(other.port)).toBe("b");
    holder.close();
    await once(holder, "close");
    expect((await apply()).size).toBe(0);
    expect(await requestService(taken.port)).toBe("a");
  });

  it("goes to the service that requested it first, and then to the next service", async () => {
    const first = await ruleOf([await startEndpoint("a")]);
    const service = { namespace: "default", name: "late" };
    const late = { ...(await ruleOf([await startEndpoint("b")])), service, port: first.port };
    await apply(first);
    expect([...(await apply(late)).values()]).toEqual([
      `Cannot listen on ${HOST}:${first.port}/TCP: the service default/web already does`,
    ]);
    expect(await requestService(first.port)).toBe("a");
    await proxy.apply({ set: new Map(), removed: [ruleKey(first)], node });
    expect(await requestService(first.port)).toBe("b");
  });
});

describe.runIf(IS_LINUX)("a service over UDP", () => {
  it("replies from the service's address, keeps a client on one endpoint, and skips refusing endpoints", async () => {
    const gone = { address: HOST, port: await freePort(), isLocal: true };
    const endpoints = [gone, await startEchoServer("a"), await startEchoServer("b")];
    const rule = await ruleOf(endpoints, { protocol: "UDP" });
    await apply(rule);
    const seen = new Set<string>();
    for (let i = 0; i < 12; i++) {
      const client = createSocket("udp4");
      client.connect(rule.port, HOST); // A connected socket only receives datagrams from this address.
      await once(client, "connect");
      const first = await sendAndReceive(client, "x");
      expect(await sendAndReceive(client, "x")).toBe(first);
      seen.add(first);
      client.close();
    }
    expect([...seen].toSorted()).toEqual(["a:x", "b:x"]);
  });

  it("stops using a removed endpoint", async () => {
    const [a, b] = [await startEchoServer("a"), await startEchoServer("b")];
    const rule = await ruleOf([a], { protocol: "UDP" });
    await apply(rule);
    const client = createSocket("udp4");
    clean.push(() => void client.close());
    client.connect(rule.port, HOST);
    await once(client, "connect");
    expect(await sendAndReceive(client, "x")).toBe("a:x");
    await apply({ ...rule, endpoints: [b] });
    expect(await sendAndReceive(client, "x")).toBe("b:x");
  });
});

async function startEchoServer(name: string): Promise<Endpoint> {
  const socket = createSocket("udp4");
  socket.on("message", (data, { port, address }) =>
    socket.send(`${name}:${String(data)}`, port, address),
  );
  socket.bind(0, HOST);
  await once(socket, "listening");
  clean.push(() => void socket.close());
  return { address: HOST, port: socket.address().port, isLocal: true };
}

async function sendAndReceive(
  client: ReturnType<typeof createSocket>,
  text: string,
): Promise<string> {
  const answer = once(client, "message");
  client.send(text);
  return String((await answer)[0]);
}

/** Resolves after a time that is much longer than a response needs. */
function waitBriefly(): Promise<string> {
  return new Promise((resolve) => setTimeout(() => resolve("nothing"), 300));
}

async function readNextChunk(socket: Socket): Promise<unknown> {
  return (await once(socket, "data"))[0];
}

/** Whether the data is accepted within half a second. */
function tryWrite(socket: Socket, part: Buffer): Promise<boolean> {
  return new Promise((resolve) => {
    const late = setTimeout(() => resolve(false), 500);
    socket.write(part, () => {
      clearTimeout(late);
      resolve(true);
    });
  });
}
