import { once } from "node:events";
import { Agent, request as httpsRequest } from "node:https";
import type { IncomingMessage } from "node:http";
import { connect as connectTcp, type Socket } from "node:net";
import { Duplex } from "node:stream";
import {
  connect as connectTls,
  type ConnectionOptions,
  createSecureContext,
  type TLSSocket,
} from "node:tls";
import { afterEach, describe, expect, it, vi } from "vitest";
import type { Channel } from "../channel.ts";
import { createChannel } from "../create-channel.ts";
import { createServer } from "../create-server.ts";
import { HealthCheckRequest, HealthService } from "../gen/health.ts";
import { implement, type PeerIdentity } from "../handler.ts";
import { CLIENT_PREFACE } from "../http2/frames/frame.ts";
import type { ListenRequest, RpcServer, RpcServerOptions } from "../server.ts";
import { testCertificate } from "../testing/test-certificates.ts";
import { TRANSPORTS } from "../transport.ts";

/** Each certificate is self-signed. */
const OURS = testCertificate("localhost");
const STRANGER = testCertificate("elsewhere");
const RSA = testCertificate("rsa");
const SERVER_TLS = { key: OURS.key, cert: OURS.cert };
/** The client preface and an empty SETTINGS frame. */
const HELLO = Buffer.concat([Buffer.from(CLIENT_PREFACE), Buffer.of(0, 0, 0, 4, 0, 0, 0, 0, 0)]);
/** A frame's type is in its fourth byte. A server's first frame is SETTINGS. */
const SETTINGS_TYPE = 4;

const open: { readonly servers: RpcServer[]; readonly channels: Channel[] } = {
  servers: [],
  channels: [],
};
afterEach(async () => {
  await Promise.all(open.channels.splice(0).map((channel) => channel.close()));
  await Promise.all(open.servers.splice(0).map((server) => server.close(0)));
});

interface TestServer {
  readonly port: number;
  /** The peer identity seen in the last call. */
  readonly identity: () => PeerIdentity | undefined;
}

describe.each(TRANSPORTS)("createServer() over %s", (transport) => {
  const serve = async (
    tls?: RpcServerOptions["tls"],
    where: Partial<ListenRequest> = {},
  ): Promise<TestServer> => {
    let identity: PeerIdentity | undefined;
    const service = implement(HealthService, {
      check: (_request, call) => {
        identity = call.peerIdentity;
        return { status: 1 };
      },
    });
    const server = createServer({
      transport,
      services: [service],
      http1: (_request, response) => response.end("plain"),
      ...(tls ? { tls } : {}),
    });
    open.servers.push(server);
    const { port } = await server.listen({ host: "127.0.0.1", port: 0, ...where });
    return { port, identity: () => identity };
  };
  const check = async (
    port: number,
    tls: { cert?: string; key?: string } | "plain" = {},
  ): Promise<number> => {
    const channel =
      tls === "plain"
        ? createChannel({ endpoint: `http://127.0.0.1:${port}`, transport })
        : createChannel({
            endpoint: `https://127.0.0.1:${port}`,
            transport,
            tls: { ca: OURS.cert, ...tls },
          });
    open.channels.push(channel);
    const call = channel.unary(HealthService.methods.check, HealthCheckRequest.create(), {
      timeoutMs: 2_000,
    });
    return (await call).status;
  };

  it("sends its HTTP/2 preface without waiting for the client if ALPN selects h2", async () => {
    const { port } = await serve(SERVER_TLS);
    const socket = await connectSecurely(port, { ALPNProtocols: ["h2", "http/1.1"] });
    expect(socket.alpnProtocol).toBe("h2");
    if (transport === "grpc-js") socket.write(HELLO);
    expect((await bytesOf(socket, 4))[3]).toBe(SETTINGS_TYPE);
    socket.destroy();
  });

  it("speaks HTTP/1.1 if ALPN selects it, and detects the protocol without ALPN", async () => {
    const { port } = await serve(SERVER_TLS);
    for (const ALPNProtocols of [["http/1.1"], undefined]) {
      const socket = await connectSecurely(port, ALPNProtocols ? { ALPNProtocols } : {});
      expect(socket.alpnProtocol).toBe(ALPNProtocols?.[0] ?? false);
      socket.write("GET / HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
      expect(String(await bytesOf(socket, 12))).toMatch(/^HTTP\/1\.1 200/);
      socket.destroy();
    }
    if (transport === "grpc-js") return; // Node's HTTP/2 over TLS insists on ALPN.
    const socket = await connectSecurely(port);
    socket.write(HELLO.subarray(0, 5));
    await new Promise((resolve) => setImmediate(resolve));
    socket.write(HELLO.subarray(5));
    expect((await bytesOf(socket, 4))[3]).toBe(SETTINGS_TYPE);
    socket.destroy();
  });

  it.each(["tls", "either"] as const)(
    "serves only the certificate that SNI selects, for any key type: %s",
    async (security) => {
      for (const own of [RSA, OURS]) {
        let named = STRANGER;
        const contextOf = (name: string) =>
          name === "named.test" ? createSecureContext(named) : undefined;
        const { port } = await serve({ ...own, contextOf }, { security });
        const readServerCertificate = async (servername?: string) => {
          const more = servername === undefined ? {} : { servername };
          const socket = await connectSecurely(port, { rejectUnauthorized: false, ...more });
          const { subject } = socket.getPeerCertificate();
          socket.destroy();
          return subject.CN;
        };
        const ownName = own === RSA ? "rsa.example" : "localhost";
        expect(await readServerCertificate("named.test")).toBe("elsewhere");
        named = own === RSA ? OURS : RSA; // Simulates a change of the secret.
        expect(await readServerCertificate("named.test")).toBe(
          own === RSA ? "localhost" : "rsa.example",
        );
        expect(await readServerCertificate("other.test")).toBe(ownName);
        expect(await readServerCertificate()).toBe(ownName);
      }
    },
  );

  it("rejects a client during the handshake if it offers neither HTTP/2 nor HTTP/1.1", async () => {
    const { port } = await serve(SERVER_TLS);
    await expect(connectSecurely(port, { ALPNProtocols: ["spdy/3"] })).rejects.toThrow(/./);
  });

  it("rejects a missing or untrusted client certificate if one is required", async () => {
    const { port, identity } = await serve({ ...SERVER_TLS, clientCa: OURS.cert });
    await expect(check(port)).rejects.toMatchObject({ name: "RpcError" });
    await expect(check(port, STRANGER)).rejects.toMatchObject({ name: "RpcError" });
    expect(identity()).toBeUndefined();
    expect(await check(port, OURS)).toBe(1);
    expect(identity()).toMatchObject({ commonName: "localhost" });
  });

  it("accepts every client if certificates are optional, but trusts only certificates from its CA", async () => {
    const tls = { ...SERVER_TLS, clientCa: OURS.cert, clientCertificate: "optional" as const };
    const { port, identity } = await serve(tls);
    expect(await check(port)).toBe(1);
    expect(identity()).toBeUndefined();
    expect(await check(port, STRANGER)).toBe(1);
    expect(identity()).toBeUndefined();
    expect(await check(port, OURS)).toBe(1);
    expect(identity()).toMatchObject({
      commonName: "localhost",
      organizations: ["Sagong tests"],
      serialNumber: expect.stringMatching(/^[\dA-F]+$/),
    });
  });

  it("serves HTTP/1.1 and HTTP/2, with and without TLS, on one port", async () => {
    const tls = { ...SERVER_TLS, clientCa: OURS.cert };
    const { port, identity } = await serve(tls, { security: "either" });
    const answer = await fetch(`http://127.0.0.1:${port}/`);
    expect(await answer.text()).toBe("plain");
    expect(await check(port, "plain")).toBe(1);
    expect(identity()).toBeUndefined();
    expect(await check(port, OURS)).toBe(1);
    expect(identity()).toMatchObject({ commonName: "localhost" });
    await expect(check(port)).rejects.toMatchObject({ name: "RpcError" });
    const socket = await connectSecurely(port, { ...OURS, ALPNProtocols: ["http/1.1"] });
    socket.write("GET / HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
    expect(String(await bytesOf(socket, 12))).toMatch(/^HTTP\/1\.1 200/);
    socket.destroy();
  });

  it("completes a TLS handshake that arrives in pieces", async () => {
    const { port } = await serve(SERVER_TLS, { security: "either" });
    const raw = connectTcp({ host: "127.0.0.1", port, noDelay: true });
    await once(raw, "connect");
    const slow = new Duplex({
      read: () => {},
      write: (chunk: Buffer, _encoding, done) => {
        raw.write(chunk.subarray(0, 1));
        setImmediate(() => raw.write(chunk.subarray(1), done));
      },
    });
    raw.on("data", (chunk) => slow.push(chunk));
    const socket = connectTls({ socket: slow, ca: OURS.cert, servername: "localhost" });
    await once(socket, "secureConnect");
    socket.destroy();
    raw.destroy();
  });

  it("uses the client's current certificate for each new connection", async () => {
    let current = OURS;
    const tls = { ...SERVER_TLS, clientCa: `${OURS.cert}${STRANGER.cert}` };
    const first = await serve(tls);
    const endpoint = `https://127.0.0.1:${first.port}`;
    const channel = createChannel({ endpoint, tls: { ca: OURS.cert, current: () => current } });
    open.channels.push(channel);
    const call = () => channel.unary(HealthService.methods.check, HealthCheckRequest.create());
    await call();
    expect(first.identity()).toMatchObject({ commonName: "localhost" });
    current = STRANGER;
    await open.servers.pop()?.close(0);
    const second = await serve(tls, { port: first.port });
    await vi.waitFor(call, { timeout: 10_000 });
    expect(second.identity()).toMatchObject({ commonName: "elsewhere" });
  });

  it("does not listen for TLS without a certificate", async () => {
    await expect(serve(undefined, { security: "either" })).rejects.toThrow(
      "Cannot listen for TLS: the server has no certificate",
    );
  });

  it("close() does not wait for clients that never start a handshake or a request", async () => {
    const secured = await serve(SERVER_TLS);
    const plain = await serve();
    const either = await serve(SERVER_TLS, { security: "either" });
    const sockets = [secured.port, plain.port, either.port].map((port) =>
      connectTcp({ host: "127.0.0.1", port }),
    );
    const over = sockets.map(async (socket) => {
      socket.on("error", () => {});
      socket.resume();
      await once(socket, "connect");
      const closed = once(socket, "close");
      return () => closed;
    });
    const closed = await Promise.all(over);
    await Promise.all(open.servers.splice(0).map((server) => server.close(10)));
    await Promise.all(closed.map((wait) => wait()));
  });

  it("serves a new client when silent clients hold all connection slots", async () => {
    const full: number[] = [];
    const server = createServer({
      transport,
      services: [],
      http1: (_request, response) => response.end("plain"),
      connectionsMax: 3,
      onFull: (connections) => full.push(connections),
    });
    open.servers.push(server);
    const { port } = await server.listen({ host: "127.0.0.1", port: 0 });
    const silent: Socket[] = [];
    for (let i = 0; i < 3; i++) {
      const socket = connectTcp(port, "127.0.0.1");
      await once(socket, "connect");
      silent.push(socket);
    }
    const firstIsClosed = once(silent[0]!.resume(), "close");
    const answer = await fetch(`http://127.0.0.1:${port}/`);
    expect(await answer.text()).toBe("plain");
    await firstIsClosed;
    expect(full).toEqual([3]);
    expect(silent.map(({ destroyed }) => destroyed)).toEqual([true, false, false]);
    for (const socket of silent) socket.destroy();
  });

  it("rejects a new client when active clients hold all connection slots", async () => {
    const server = createServer({ transport, services: [], connectionsMax: 1 });
    open.servers.push(server);
    const { port } = await server.listen({ host: "127.0.0.1", port: 0 });
    const served = connectTcp(port, "127.0.0.1");
    served.write("GET / HTTP/1.1\r\nHost: x\r\n\r\n");
    await once(served, "data");
    const next = connectTcp(port, "127.0.0.1").resume();
    await once(next, "close");
    served.write("GET / HTTP/1.1\r\nHost: x\r\n\r\n");
    await once(served, "data");
    served.destroy();
  });

  it("close() lets an HTTP/1.1 response finish, and then closes its connection", async () => {
    let finish: () => void = () => {};
    const begun = new Promise<void>((resolve) => {
      const server = createServer({
        transport,
        services: [],
        tls: SERVER_TLS,
        http1: (_request, response) => {
          finish = () => response.end("late");
          resolve();
        },
      });
      open.servers.push(server);
    });
    const [server] = open.servers;
    const bound = await server?.listen({ host: "127.0.0.1", port: 0 });
    const request = httpsRequest({ host: "127.0.0.1", port: bound?.port, ca: OURS.cert }).end();
    await begun;
    const closed = server?.close(20_000);
    finish();
    const [response] = (await once(request, "response")) as [IncomingMessage]; // Node emits the event with this type.
    let text = "";
    for await (const chunk of response) text += String(chunk);
    expect(text).toBe("late");
    expect(response.headers.connection).toBe("close");
    await closed;
  });

  it("accepts a header with thousands of values, as for a user with many groups", async () => {
    const server = createServer({
      transport,
      services: [],
      tls: SERVER_TLS,
      http1: (request, response) => response.end(String(request.headersDistinct["group"]?.length)),
      http: () => Promise.resolve(),
      upgrades: true,
    });
    open.servers.push(server);
    const { port } = await server.listen({ host: "127.0.0.1", port: 0 });
    const headers = { group: Array.from({ length: 3_000 }, String) };
    const request = httpsRequest({ host: "127.0.0.1", port, ca: OURS.cert, headers }).end();
    const [response] = (await once(request, "response")) as [IncomingMessage]; // Node emits the event with this type.
    expect((await response.toArray()).join("")).toBe("3000");
  });

  it("close() still answers a client that sends requests back to back", async () => {
    const server = createServer({
      transport,
      services: [],
      tls: SERVER_TLS,
      http1: (_request, response) => response.end("answer"),
    });
    open.servers.push(server);
    const { port } = await server.listen({ host: "127.0.0.1", port: 0 });
    const agent = new Agent({ keepAlive: true, ca: OURS.cert });
    const ask = async (): Promise<readonly [reused: boolean, connection: string | undefined]> => {
      const request = httpsRequest({ host: "127.0.0.1", port, agent, method: "POST" }).end();
      const [response] = (await once(request, "response")) as [IncomingMessage]; // Node emits the event with this type.
      await once(response.resume(), "end");
      return [request.reusedSocket, response.headers.connection];
    };
    expect(await ask()).toEqual([false, "keep-alive"]);
    const closed = server.close(20_000);
    expect(await ask()).toEqual([true, "close"]);
    await closed;
    agent.destroy();
  });
});

async function connectSecurely(port: number, options: ConnectionOptions = {}): Promise<TLSSocket> {
  const socket = connectTls({ host: "127.0.0.1", port, ca: OURS.cert, ...options });
  await once(socket, "secureConnect");
  return socket;
}

async function bytesOf(socket: TLSSocket, atLeast: number): Promise<Buffer> {
  let bytes = Buffer.alloc(0);
  while (bytes.length < atLeast) {
    const [chunk] = (await once(socket, "data")) as [Buffer]; // Node emits the event with this type.
    bytes = Buffer.concat([bytes, chunk]);
  }
  return bytes;
}
