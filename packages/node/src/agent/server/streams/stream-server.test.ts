import { once } from "node:events";
import { createServer, type IncomingMessage, request } from "node:http";
import { type AddressInfo, connect, createServer as createTcpServer } from "node:net";
import { PassThrough, type Duplex } from "node:stream";
import { text as readText } from "node:stream/consumers";
import { silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { WebSocket } from "ws";
import type { RemoteProcess } from "../../runtime/model/container-streams.ts";
import type { ContainerRuntime } from "../../runtime/runtime.ts";
import { StreamServer } from "./stream-server.ts";

/** Connects to a port of the pod. Tests may replace it. */
let connectToPod: (port: number) => Promise<Duplex>;

/** Starts a command in a container. */
let startCommand: () => RemoteProcess;

/** The part of a runtime that streams need. */
const RUNTIME = {
  listPodSandboxes: async () => [
    { id: "s", config: { namespace: "a", name: "p", uid: "u" }, createdAtMs: 0, ip: "127.0.0.1" },
  ],
  listContainers: async () => [{ id: "c", sandboxId: "s", name: "main", phase: "running" }],
  portForward: (_id: string, to: number) => connectToPod(to),
  exec: async () => startCommand(),
  attach: async () => startCommand(),
} as unknown as ContainerRuntime;

const server = createServer();
let streams: StreamServer;
let port: number;
/** Resolves when a session has ended and released its resources. */
let handled: Promise<void>[];

beforeEach(async () => {
  connectToPod = async () => new PassThrough();
  handled = [];
  streams = new StreamServer({
    clock: realClock(),
    logger: silentLogger,
    runtime: RUNTIME,
    pods: () => [
      {
        metadata: { namespace: "a", name: "p", uid: "u" },
        spec: { containers: [{ name: "main", stdin: true }] },
      },
    ],
  });
  server.on("upgrade", (asked: IncomingMessage, socket: Duplex, head: Buffer) => {
    socket.on("error", () => socket.destroy());
    handled.push(streams.handle({ request: asked, socket, head }));
  });
  server.listen(0, "127.0.0.1");
  await once(server, "listening");
  // The address of a TCP server is never a string or null.
  port = (server.address() as AddressInfo).port;
});
afterEach(async () => {
  streams.close();
  server.removeAllListeners("upgrade");
  const closed = once(server, "close");
  server.close();
  await closed;
});

/** Resolves with the connection, or with the response if the upgrade is refused. */
async function requestUpgrade(
  path: string,
  protocol = "portforward.k8s.io",
): Promise<Duplex | string> {
  const headers = protocol.startsWith("SPDY")
    ? {
        connection: "Upgrade",
        upgrade: "websocket",
        "sec-websocket-version": "13",
        "sec-websocket-key": "dGhlIHNhbXBsZSBub25jZQ==",
        "sec-websocket-protocol": protocol,
      }
    : { connection: "Upgrade", upgrade: "SPDY/3.1", "x-stream-protocol-version": protocol };
  const call = request({
    host: "127.0.0.1",
    port,
    path,
    method: headers.upgrade === "websocket" ? "GET" : "POST",
    headers,
    agent: false,
  });
  call.end();
  return new Promise((resolve, reject) => {
    call.once("error", reject);
    call.once("upgrade", (_response, socket) => resolve(socket));
    call.once("response", (response) => {
      let text = `${response.statusCode} `;
      response.setEncoding("utf8").on("data", (part: string) => {
        text += part;
      });
      response.once("end", () => resolve(text));
    });
  });
}

/**
 * Sends `text` to port 80 over WebSocket channels. Returns the messages that arrive until the
 * server closes, except the initial messages with the port number.
 */
async function sendOverPortForward(text: string): Promise<readonly string[]> {
  const url = `ws://127.0.0.1:${port}/portForward/a/p?port=80`;
  const socket = new WebSocket(url, "v4.channel.k8s.io");
  const messages: string[] = [];
  socket.on("message", (data: Buffer) => messages.push(data.toString()));
  await once(socket, "open");
  socket.send(`\u0000${text}`);
  await once(socket, "close");
  return messages.slice(2);
}

/** SPDY directly, and inside a WebSocket. */
const PROTOCOLS = ["portforward.k8s.io", "SPDY/3.1+portforward.k8s.io"];

describe("StreamServer", () => {
  it("reports a missing target, and lists the supported protocols", async () => {
    expect(await requestUpgrade("/portForward/a/other")).toMatch(
      /^404 pod does not exist: "other"/,
    );
    expect(await requestUpgrade("/exec/a/p/none?command=x&output=1")).toBe(
      '500 container not found ("none")',
    );
    expect(await requestUpgrade("/exec/a/p/main?command=x")).toMatch(/^400 .*at least 1 of stdin/);
    expect(await requestUpgrade("/exec/a/p/main?output=1")).toMatch(
      /^400 you must specify a command/,
    );
    expect(await requestUpgrade("/portForward/a/p", "v9")).toMatch(
      /^403 .*client supports \[v9\], server accepts \[portforward\.k8s\.io\]/,
    );
    expect(await requestUpgrade("/run/a/p")).toMatch(/^404 /);
  });

  it.each(PROTOCOLS)(
    "limits the sessions per pod, and accepts new sessions when old sessions end: %s",
    async (protocol) => {
      const askOne = (): Promise<Duplex | string> => requestUpgrade("/portForward/a/p", protocol);
      const open = await Promise.all(Array.from({ length: 200 }, askOne));
      expect(await askOne()).toMatch(/^429 too many streams are open: 200 of this pod/);
      const [first] = open;
      if (typeof first !== "object") throw new Error(first ?? "nothing was opened");
      first.destroy();
      await expect.poll(async () => typeof (await askOne()), { timeout: 20_000 }).toBe("object");
    },
  );

  it("closes a channel WebSocket when the pod closes the connection", async () => {
    const pod = createTcpServer((socket) => socket.once("data", () => socket.end("answer")));
    pod.listen(0, "127.0.0.1");
    await once(pod, "listening");
    const { port: podPort } = pod.address() as AddressInfo; // The server listens on a port.
    connectToPod = async () => connect({ port: podPort, host: "127.0.0.1", allowHalfOpen: true });
    expect(await sendOverPortForward("question")).toEqual(["\u0000answer"]);
    pod.close();
  });

  it("closes a channel WebSocket when nothing listens on the port", async () => {
    connectToPod = async () => {
      throw new Error("connection refused");
    };
    expect(await sendOverPortForward("question")).toEqual([
      "\u0001error forwarding port 80 to pod p, uid : connection refused",
    ]);
  });

  it("delivers all input to a command even if the client disconnects immediately", async () => {
    const stdin = new PassThrough();
    const [stdout, stderr] = [new PassThrough(), new PassThrough()];
    let exit: (code: number) => void = () => {};
    const exited = new Promise<number>((resolve) => {
      exit = resolve;
    });
    const close = (): void => {
      for (const stream of [stdin, stdout, stderr]) stream.destroy();
      exit(137);
    };
    startCommand = () => ({ stdin, stdout, stderr, exited, close, resize: () => {} });
    const query = "command=tar&input=1&output=1&error=1";
    const url = `ws://127.0.0.1:${port}/exec/a/p/main?${query}`;
    const client = new WebSocket(url, "v4.channel.k8s.io");
    await once(client, "open");
    client.send("\u0000archive");
    client.close();
    await once(client, "close");
    expect(await readText(stdin)).toBe("archive");
    exit(0);
    await Promise.all(handled);
  });

  it("detaches a client after its input if the container's input stays open", async () => {
    const [stdin, stdout] = [new PassThrough(), new PassThrough()];
    stdin.pipe(stdout, { end: false });
    const exited = new Promise<number>(() => {});
    const close = (): void => void stdout.end();
    startCommand = () => ({ stdin, stdout, stderr: undefined, exited, close, resize: () => {} });
    const url = `ws://127.0.0.1:${port}/attach/a/p/main?input=1&output=1`;
    const client = new WebSocket(url, "v5.channel.k8s.io");
    const messages: string[] = [];
    client.on("message", (data: Buffer) => messages.push(data.toString()));
    await once(client, "open");
    client.send("\u0000last line");
    client.send(Buffer.of(255, 0)); // Ends channel 0.
    await once(client, "close");
    expect(messages).toContain("\u0001last line");
    expect(messages).toContain('\u0003{"metadata":{},"status":"Success"}');
  });

  it.each(PROTOCOLS)("close() ends all sessions without leaks: %s", async (protocol) => {
    const session = await requestUpgrade("/portForward/a/p", protocol);
    if (typeof session === "string") throw new Error(session);
    session.resume();
    streams.close();
    await Promise.all(handled);
  });
});
