import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { createServer as createHttpsServer, get } from "node:https";
import { type AddressInfo, createServer as createTcpServer } from "node:net";
import { tmpdir } from "node:os";
import type { Duplex } from "node:stream";
import { gzipSync } from "node:zlib";
import { VirtualClock } from "@sagong/base";
import { testAuthority } from "@sagong/rpc/testing";
import { afterEach, beforeEach, describe, expect, it, onTestFinished } from "vitest";
import { type WebSocket, WebSocketServer } from "ws";
import { createAgent } from "./create-agent.ts";
import type { Kubeconfig } from "./kubeconfig.ts";
import { RestConnection } from "./rest-connection.ts";

let asked: string[];
let tokens: (string | undefined)[];
let users: string[];
let config: Kubeconfig;
let connection: RestConnection;
let close: () => void;

/** Closes each connection at its second request, like a server whose idle timeout ends at that moment. */
beforeEach(async () => {
  asked = [];
  tokens = [];
  users = [];
  const served = new WeakSet<object>();
  const server = createServer((request: IncomingMessage, response: ServerResponse) => {
    asked.push(request.method ?? "");
    tokens.push(request.headers.authorization);
    users.push(Buffer.from(String(request.headers["impersonate-user"]), "latin1").toString());
    if (served.has(request.socket)) request.socket.destroy();
    else response.end("{}");
    served.add(request.socket);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo; // The address of a TCP server is never a string or null.
  config = {
    server: `http://127.0.0.1:${port}`,
    objectServer: undefined,
    namespace: "default",
    caData: undefined,
    skipTlsVerify: false,
    certData: undefined,
    keyData: undefined,
    token: undefined,
  };
  connection = new RestConnection(config);
  close = () => {
    connection.close();
    server.close();
  };
});
afterEach(() => close());

it("a read is retried if its idle connection was closed", async () => {
  for (let i = 0; i < 2; i++) {
    expect(await connection.json({ method: "GET", path: "/" })).toEqual({});
  }
  expect(asked).toEqual(["GET", "GET", "GET"]);
});

describe("a busy server", () => {
  /** Refuses the first requests, and compresses each response if the client accepts that. */
  async function connectToBusy(refusals: number, retryAfter?: string): Promise<RestConnection> {
    const server = createServer((request, response) => {
      const isRefused = asked.push(request.method ?? "") <= refusals;
      const isPacked = request.headers["accept-encoding"] === "gzip";
      const body = isRefused ? "busy" : JSON.stringify({ isPacked });
      if (isPacked) response.setHeader("content-encoding", "gzip");
      if (isRefused && retryAfter) response.setHeader("retry-after", retryAfter);
      response.writeHead(isRefused ? 429 : 200).end(isPacked ? gzipSync(body) : body);
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    const { port } = server.address() as AddressInfo; // A TCP server has such an address.
    const busy = new RestConnection({ ...config, server: `http://127.0.0.1:${port}` });
    onTestFinished(() => {
      busy.close();
      server.close();
    });
    return busy;
  }

  it.each(["GET", "POST"] as const)("gets a %s again, and may answer with gzip", async (method) => {
    const busy = await connectToBusy(10, "0");
    expect(await busy.json({ method, path: "/" })).toEqual({ isPacked: true });
  });

  it.each([
    ["after ten retries", "/", "0", 11],
    ["without Retry-After", "/", undefined, 1],
    ["if it asks for a long wait", "/", "61", 1],
    ["for an eviction", "/api/v1/namespaces/a/pods/b/eviction", "0", 1],
  ])("causes an error %s", async (_, path, retryAfter, requests) => {
    const busy = await connectToBusy(99, retryAfter);
    const refusal = { code: 429, message: "busy" };
    await expect(busy.json({ method: "POST", path })).rejects.toMatchObject(refusal);
    expect(asked).toHaveLength(requests);
  });

  it("is not awaited after an abort", async () => {
    const busy = await connectToBusy(1, "60");
    const stop = new AbortController();
    const answer = busy.json({ method: "GET", path: "/", signal: stop.signal });
    await expect.poll(() => asked).toHaveLength(1);
    stop.abort(new Error("stopped"));
    await expect(answer).rejects.toThrow("stopped");
  });
});

it("a write is not sent twice", async () => {
  await connection.json({ method: "POST", path: "/", body: {} });
  const second = connection.json({ method: "POST", path: "/", body: {} });
  await expect(second).rejects.toThrow("Cannot reach the API server");
  expect(asked).toEqual(["POST", "POST"]);
});

it("an idle connection closes before the server's timeout, but a silent watch stays open", async () => {
  const server = createServer({ keepAliveTimeout: 2_000 });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo;
  const client = new RestConnection({ ...config, server: `http://127.0.0.1:${port}` });
  onTestFinished(() => void server.close());
  onTestFinished(() => client.close());
  const send = async () => {
    const answer = client.json({ method: "POST", path: "/" });
    const [{ socket }, response] = await once(server, "request");
    return { socket, finish: () => response.end("{}") && answer };
  };
  server.on("timeout", () => {}); // With a listener, only the client closes connections.
  await (await send()).finish();
  const [silent, idle] = [await send(), await send()];
  await Promise.all([once(idle.socket, "end"), idle.finish()]);
  expect(await silent.finish()).toEqual({});
});

describe("a write on a new TLS connection", () => {
  /**
   * Closes the first connections during their handshake. Closes later connections when they request
   * `/cut`.
   */
  async function closingServer(closedHandshakes: number): Promise<RestConnection> {
    const authority = testAuthority();
    const { cert, key } = authority.issue({ addresses: ["127.0.0.1"] });
    const secure = createHttpsServer({ cert, key }, (request, response) => {
      asked.push(request.method ?? "");
      if (request.url === "/cut") request.socket.destroy();
      else response.end("{}");
    });
    let count = 0;
    const server = createTcpServer((socket) => {
      if (count++ < closedHandshakes) socket.once("data", () => socket.destroy());
      else secure.emit("connection", socket);
    });
    await once(server.listen(0, "127.0.0.1"), "listening");
    const { port } = server.address() as AddressInfo; // The address of a listening TCP server.
    const url = `https://127.0.0.1:${port}`;
    const client = new RestConnection({ ...config, server: url, caData: authority.ca });
    onTestFinished(() => {
      client.close();
      server.close();
    });
    return client;
  }

  it("is sent on another connection if the handshake was cut off", async () => {
    const client = await closingServer(1);
    expect(await client.json({ method: "POST", path: "/", body: {} })).toEqual({});
    expect(asked).toEqual(["POST"]);
  });

  it("fails if the second handshake is cut off, too", async () => {
    const client = await closingServer(2);
    await expect(client.json({ method: "POST", path: "/", body: {} })).rejects.toThrow(
      /^Cannot reach the API server .* before secure TLS connection was established$/,
    );
  });

  it("is not sent twice if the server may have seen it", async () => {
    const client = await closingServer(0);
    const write = client.json({ method: "POST", path: "/cut", body: {} });
    await expect(write).rejects.toThrow("socket hang up");
    expect(asked).toEqual(["POST"]);
  });
});

it("a token file is read again for each request", async () => {
  const folder = mkdtempSync(`${tmpdir()}/sagong-token-`);
  const tokenFile = `${folder}/token`;
  const renewed = new RestConnection({ ...config, tokenFile });
  for (const token of ["first", "second"]) {
    writeFileSync(tokenFile, `${token}\n`);
    await renewed.json({ method: "GET", path: "/" });
  }
  expect([...new Set(tokens)]).toEqual(["Bearer first", "Bearer second"]);
  rmSync(folder, { recursive: true });
  const without = renewed.json({ method: "GET", path: "/" });
  await expect(without).rejects.toThrow("Cannot read the token of the user: ENOENT");
  renewed.close();
});

it("channels close after several unanswered pings, and stay open if pings are answered", async () => {
  const server = new WebSocketServer({ port: 0, host: "127.0.0.1", autoPong: false });
  onTestFinished(() => server.close());
  await once(server, "listening");
  const accepted = once(server, "connection");
  const { port } = server.address() as AddressInfo; // The server listens on a port.
  const other = new RestConnection({ ...config, server: `http://127.0.0.1:${port}` });
  onTestFinished(() => other.close());
  const { signal } = new AbortController();
  const { channels, closed, ping } = await other.connectChannels({ path: "/", count: 1, signal });
  const [socket] = (await accepted) as [WebSocket]; // The server emits the event with this type.
  for (let answered = 0; answered < 5; answered++) {
    const pinged = once(socket, "ping");
    ping();
    await pinged;
    socket.pong();
    socket.send(Buffer.of(0, answered)); // Arrives after the answer.
    expect(await once(channels[0] as Duplex, "data")).toEqual([Buffer.of(answered)]);
  }
  for (let unanswered = 0; unanswered < 4; unanswered++) ping();
  await closed;
});

it("sends the impersonated user in UTF-8, also in a request with a body", async () => {
  const acting = new RestConnection({ ...config, impersonated: { name: "ådal 漢", groups: [] } });
  onTestFinished(() => acting.close());
  await acting.json({ method: "POST", path: "/a", body: {} });
  expect(users).toEqual(["ådal 漢"]);
});

describe("with a proxy", () => {
  async function connectThroughProxy() {
    const proxy = createServer();
    await once(proxy.listen(0, "127.0.0.1"), "listening");
    onTestFinished(() => void proxy.close());
    const proxyUrl = `http://127.0.0.1:${(proxy.address() as AddressInfo).port}`;
    connection = new RestConnection({ ...config, proxyUrl });
    return proxy;
  }

  it("no kind of request bypasses a proxy that refuses it", async () => {
    const proxy = await connectThroughProxy();
    proxy.on("connect", (_, socket) => socket.end("HTTP/1.1 407 No\r\n\r\n"));
    const request = { path: "/", signal: new AbortController().signal };
    const refusal = /the proxy 127.0.0.1:\d+ answers status 407/;
    await expect(connection.json({ ...request, method: "GET" })).rejects.toThrow(refusal);
    await expect(connection.upgrade({ ...request, headers: {} })).rejects.toThrow(refusal);
    await expect(connection.connectChannels({ ...request, count: 1 })).rejects.toThrow(refusal);
    expect(asked).toEqual([]);
  });

  it("a request can be cancelled while the proxy is silent", async () => {
    const proxy = await connectThroughProxy();
    const stop = new AbortController();
    const answer = connection.json({ method: "GET", path: "/", signal: stop.signal });
    const [, socket] = (await once(proxy, "connect")) as [unknown, Duplex];
    stop.abort(new Error("cancelled"));
    await expect(answer).rejects.toThrow("cancelled");
    connection.close();
    await once(socket.resume(), "end");
    socket.destroy();
  });
});

it("gives up on a handshake after ten seconds, but not on an open connection", async () => {
  const { ca, issue } = testAuthority();
  const secure = createHttpsServer(issue({ addresses: ["127.0.0.1"] }));
  const server = createTcpServer();
  await once(server.listen(0, "127.0.0.1"), "listening");
  const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const clock = new VirtualClock();
  const { signal } = new AbortController();
  const agent = createAgent({ ...config, server: url, caData: ca }, signal, clock);
  onTestFinished(() => {
    agent.destroy();
    server.close();
  });

  const answered = once(get(url, { agent }), "response");
  secure.emit("connection", (await once(server, "connection"))[0]);
  const [, response] = await once(secure, "request");
  const unanswered = once(get(url, { agent }), "response");
  await once((await once(server, "connection"))[0], "data");
  clock.advance(10_000);

  await expect(unanswered).rejects.toThrow("TLS handshake timeout");
  response.end();
  expect((await answered)[0].statusCode).toBe(200);
});

it("trusts a kubeconfig's intermediate CA without its root", async () => {
  const { ca, issue } = testAuthority().intermediate("intermediate");
  const pair = issue({ addresses: ["127.0.0.1"] });
  const server = createHttpsServer(pair, (_request, response) => response.end("{}"));
  await once(server.listen(0, "127.0.0.1"), "listening");
  const { port } = server.address() as AddressInfo; // A TCP server's address has this type.
  const secure = new RestConnection({ ...config, server: `https://127.0.0.1:${port}`, caData: ca });
  onTestFinished(() => {
    secure.close();
    server.close();
  });
  expect(await secure.json({ method: "GET", path: "/" })).toEqual({});
});

it("checks an IP address in tls-server-name against the certificate, and does not send it", async () => {
  const { ca, issue } = testAuthority();
  const server = createHttpsServer(issue({ addresses: ["10.96.0.1"] }), (request, response) =>
    response.end(JSON.stringify(Reflect.get(request.socket, "servername"))),
  );
  await once(server.listen(0, "127.0.0.1"), "listening");
  onTestFinished(() => void server.close());
  const { port } = server.address() as AddressInfo; // A TCP server's address has this type.
  const ask = (tlsServerName: string): Promise<unknown> => {
    const url = `https://127.0.0.1:${port}`;
    const secure = new RestConnection({ ...config, server: url, caData: ca, tlsServerName });
    return secure.json({ method: "GET", path: "/" }).finally(() => secure.close());
  };
  expect(await ask("10.96.0.1")).toBe(false);
  await expect(ask("10.96.0.2")).rejects.toThrow("10.96.0.2");
});
