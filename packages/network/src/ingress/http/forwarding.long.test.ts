/** Tests what clients and servers see through the ingress, over real connections. */
import { EventEmitter, once } from "node:events";
import {
  Agent,
  createServer,
  type IncomingMessage,
  request as httpRequest,
  type ServerResponse,
} from "node:http";
import {
  connect as connectHttp2,
  constants,
  createServer as createHttp2Server,
  type ServerHttp2Stream,
} from "node:http2";
import { createServer as createTlsServer } from "node:https";
import { connect, createServer as createTcpServer, type Socket } from "node:net";
import { connect as connectTls, type TLSSocket } from "node:tls";
import { INGRESSES, SECRETS, SERVICES } from "@sagong/api";
import { VirtualClock } from "@sagong/base";
import {
  type IngressCluster,
  openIngressCluster,
  ingressSpecFor,
} from "@sagong/fixtures/ingress-cluster";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { WebSocket, WebSocketServer } from "ws";
import { selfSignedPair } from "./certificates.ts";

describe("an ingress", () => {
  let cluster: IngressCluster;
  beforeEach(async () => {
    cluster = await openIngressCluster();
  });
  afterEach(() => cluster.close());

  const URL_OF_WEB = "http://web.localhost/";
  /** Starts the servers. Resolves when the route works. */
  async function startServers(
    ports: Parameters<IngressCluster["serve"]>[1],
    port = {},
  ): Promise<void> {
    await cluster.serve("web", ports, port);
    await cluster.route("web", ingressSpecFor("web", { host: "web.localhost" }));
    await cluster.until(URL_OF_WEB, ({ status }) => status !== 404);
  }

  const serverAnswering = (text: string) =>
    createServer(
      (request, response) => void request.resume().once("end", () => response.end(text)),
    );

  /** A port on which nothing listens. */
  async function closedPort(): Promise<number> {
    const server = createTcpServer();
    const port = await cluster.listen(server);
    server.close();
    await once(server, "close");
    return port;
  }

  /** Sends these bytes and returns everything that is received until the connection ends. */
  async function raw(text: string): Promise<string> {
    const socket = connect(cluster.ingress.ports.http ?? 0, "127.0.0.1");
    socket.write(text);
    return (await socket.setEncoding("latin1").toArray()).join("");
  }

  it("skips an endpoint that refuses connections, even for requests with a body", async () => {
    await startServers([await closedPort(), await cluster.listen(serverAnswering("here"))]);
    for (const method of ["GET", "POST", "GET", "POST"]) {
      const body = method === "POST" ? "a=1" : "";
      expect(await cluster.get(URL_OF_WEB, { method, body })).toMatchObject({
        status: 200,
        text: "here",
      });
    }
  });

  it("retries a request when its keep-alive connection was closed", async () => {
    let requests = 0;
    const server = createServer((request, response) => {
      // The second request on a connection finds it closed.
      if (requests++ === 1) request.socket.destroy();
      else response.end("here");
    });
    const port = await cluster.listen(server);
    await startServers([port]);
    expect((await cluster.get(URL_OF_WEB)).text).toBe("here");
    expect(requests).toBeGreaterThan(2);
  });

  it("loses no request while pods close keep-alive connections and one pod terminates", async () => {
    let answers = 0;
    const pods = Array.from({ length: 3 }, () =>
      createServer((request, response) => {
        // Closes a third of the connections without warning, at a moment when the next request may
        // be in flight.
        if (answers++ % 3 === 0) response.once("finish", () => request.socket.destroySoon());
        request.resume().once("end", () => response.end("here"));
      }),
    );
    await startServers(await Promise.all(pods.map((pod) => cluster.listen(pod))));
    const agent = new Agent({ keepAlive: true });
    const faults: string[] = [];
    const ask = async (methods: readonly string[]): Promise<void> => {
      for (let i = 0; i < 20; i++) {
        const method = methods[i % methods.length] ?? "";
        const asked = cluster.get(URL_OF_WEB, { method, agent });
        const outcome = await asked.then(({ status, text }) => `${status} ${text}`, String);
        if (outcome !== "200 here") faults.push(`${method}: ${outcome}`);
      }
    };
    await Promise.all(Array.from({ length: 8 }, () => ask(["GET", "POST"])));
    const asked = Array.from({ length: 8 }, () => ask(["GET"]));
    pods[0]?.close().closeAllConnections(); // Also those with a request.
    await Promise.all(asked);
    agent.destroy();
    expect(faults).toEqual([]);
  });

  it("sends requests to the new service after a route changes", async () => {
    await startServers([await cluster.listen(serverAnswering("old"))]);
    await cluster.serve("other", [await cluster.listen(serverAnswering("new"))]);
    expect((await cluster.get(URL_OF_WEB)).text).toBe("old");
    const spec = ingressSpecFor("other", { host: "web.localhost" });
    await cluster.client.update(INGRESSES, {
      metadata: { namespace: "default", name: "web" },
      spec,
    });
    await cluster.until(URL_OF_WEB, ({ text }) => text === "new");
  });

  it("uses terminating endpoints only if no other endpoint is left", async () => {
    const ending = { ready: false, serving: true, terminating: true };
    const old = { port: await cluster.listen(serverAnswering("old")), conditions: ending };
    await startServers([old]);
    expect((await cluster.get(URL_OF_WEB)).text).toBe("old");
    await cluster.serve("both", [old, await cluster.listen(serverAnswering("new"))]);
    await cluster.route("both", ingressSpecFor("both", { host: "both" }));
    const answer = await cluster.until("http://both/", ({ status }) => status === 200);
    expect(answer.text).toBe("new");
  });

  it("returns 503 if a service has no pods, and 502 if the service does not speak HTTP", async () => {
    await startServers([]);
    expect((await cluster.get(URL_OF_WEB)).status).toBe(503);
    const noise = await cluster.listen(createTcpServer((socket) => void socket.end("noise\n")));
    await cluster.serve("noise", [noise]);
    await cluster.route("noise", ingressSpecFor("noise", { host: "noise" }));
    const { status } = await cluster.until("http://noise/", (answer) => answer.status !== 404);
    expect(status).toBe(502);
  });

  it("says what is missing in error responses, and hides internal addresses", async () => {
    const port = await closedPort();
    const silent = createTcpServer((socket) => void socket.once("data", () => socket.destroy()));
    await cluster.serve("refusing", [port]);
    await cluster.serve("silent", [await cluster.listen(silent)]);
    await cluster.serve("other-port", [port], { port: 81 });
    const expected = {
      absent: "503: the service that the route names does not exist\n",
      "other-port": "503: the service has no such TCP port as the route names\n",
      refusing: "502: no pod of the service accepts connections on the target port\n",
      silent: "502: the service's pod closed the connection without a response\n",
    };
    for (const [name, text] of Object.entries(expected)) {
      await cluster.route(name, ingressSpecFor(name, { host: name }));
      const answer = await cluster.until(`http://${name}/`, ({ status }) => status !== 404);
      expect(answer.text).toBe(text);
    }
  });

  it("responds to a client that half-closes after its request", async () => {
    const server = createServer((_request, response) => {
      response.write("first ");
      setImmediate(() => response.end("last"));
    });
    await startServers([await cluster.listen(server)]);
    const socket = connect({
      port: cluster.ingress.ports.http ?? 0,
      host: "127.0.0.1",
      allowHalfOpen: true,
    });
    socket.end("GET / HTTP/1.1\r\nHost: web.localhost\r\n\r\n");
    const answer = (await socket.setEncoding("latin1").toArray()).join("");
    expect(answer).toMatch(/^HTTP\/1.1 200 [^]*first [^]*last/);
  });

  it("proxies a WebSocket until either side closes it", async () => {
    const server = serverAnswering("here");
    const sockets = new WebSocketServer({ server });
    sockets.on("connection", (socket, { url }) => {
      socket.on("message", (data) => socket.send(`${url} ${String(data as Buffer)}`));
    });
    await startServers([await cluster.listen(server)]);
    const client = new WebSocket(`ws://127.0.0.1:${cluster.ingress.ports.http}/chat`, {
      headers: { host: "web.localhost" },
    });
    await once(client, "open");
    client.send("hello");
    const [answer] = (await once(client, "message")) as [Buffer];
    expect(String(answer)).toBe("/chat hello");
    const [behind] = sockets.clients;
    behind?.terminate();
    await once(client, "close");
  });

  it("proxies HTTP/2 with trailers to HTTP/2 backends, as gRPC requires", async () => {
    const server = createHttp2Server();
    server.on("stream", (stream: ServerHttp2Stream, headers) => {
      stream.respond(
        { ":status": 200, "x-path": headers[":path"], "x-te": headers["te"] },
        { waitForTrailers: true },
      );
      stream.on("wantTrailers", () => stream.sendTrailers({ "grpc-status": "0" }));
      stream.pipe(stream);
    });
    await startServers([await cluster.listen(server)], { appProtocol: "kubernetes.io/h2c" });
    const session = connectHttp2(`http://127.0.0.1:${cluster.ingress.ports.http}`);
    const head = {
      ":method": "POST",
      ":path": "/a.B/C",
      ":authority": "web.localhost",
      te: "trailers",
    };
    const stream = session.request(head);
    const [trailers, headers] = [once(stream, "trailers"), once(stream, "response")];
    stream.end("message");
    expect((await headers)[0]).toMatchObject({
      ":status": 200,
      "x-path": "/a.B/C",
      "x-te": "trailers",
    });
    expect((await stream.setEncoding("utf8").toArray()).join("")).toBe("message");
    expect((await trailers)[0]).toMatchObject({ "grpc-status": "0" });
    const call = session.request(head);
    const [received] = (await once(server, "stream")) as [ServerHttp2Stream];
    const isOver = once(received, "close");
    call.close(constants.NGHTTP2_CANCEL);
    await isOver;
    session.close();
  });

  it("proxies to TLS backends and to ExternalName services", async () => {
    const server = createTlsServer(selfSignedPair({ clock: new VirtualClock(Date.now()) }));
    server.on("request", async (request: IncomingMessage, response: ServerResponse) => {
      const { servername } = request.socket as TLSSocket;
      response.end(`${servername} ${(await request.setEncoding("utf8").toArray()).join("")}`);
    });
    await startServers([await cluster.listen(server)], { appProtocol: "https" });
    const first = await cluster.until(URL_OF_WEB, ({ status }) => status === 200);
    expect(first.text).toBe("web.default.svc ");
    const answer = await cluster.get(URL_OF_WEB, { method: "POST", body: "a=1" });
    expect(answer.text).toBe("web.default.svc a=1");
    const port = await cluster.listen(serverAnswering("outside"));
    await cluster.client.create(SERVICES, {
      metadata: { namespace: "default", name: "outside" },
      spec: { type: "ExternalName", externalName: "localhost", ports: [{ port }] },
    });
    const backend = { service: { name: "outside", port: { number: port } } };
    const paths = [{ path: "/", pathType: "Prefix", backend }];
    await cluster.route("outside", { rules: [{ host: "outside", http: { paths } }] });
    const { text } = await cluster.until("http://outside/", ({ status }) => status === 200);
    expect(text).toBe("outside");
  });

  it("streams a response, and tells the backend when the client disconnects", async () => {
    const seen = new EventEmitter();
    const left = once(seen, "left");
    const server = createServer((_request, response) => {
      response.write("first");
      response.once("close", () => seen.emit("left"));
    });
    const port = await cluster.listen(server);
    await cluster.serve("web", [port]);
    await cluster.route("web", ingressSpecFor("web", { host: "other" }));
    await cluster.route("any", ingressSpecFor("web", { host: "web.localhost" }));
    let response: IncomingMessage;
    do {
      const sent = httpRequest({
        port: cluster.ingress.ports.http,
        host: "127.0.0.1",
        headers: { host: "web.localhost", accept: "text/event-stream" },
      });
      sent.end();
      [response] = (await once(sent, "response")) as [IncomingMessage];
      if (response.statusCode !== 200) response.resume();
    } while (response.statusCode !== 200);
    const [part] = (await once(response, "data")) as [Buffer];
    expect(String(part)).toBe("first");
    response.destroy();
    await left;
  });

  it("selects the certificate by SNI, and reloads it without closing connections", async () => {
    const clock = new VirtualClock(Date.now());
    const [first, second] = [selfSignedPair({ clock }), selfSignedPair({ clock })];
    const data = ({ cert, key }: typeof first) => ({
      "tls.crt": Buffer.from(cert).toString("base64"),
      "tls.key": Buffer.from(key).toString("base64"),
    });
    const secret = { namespace: "default", name: "cert" };
    await cluster.client.create(SECRETS, {
      metadata: secret,
      type: "kubernetes.io/tls",
      data: data(first),
    });
    await cluster.serve("web", [await cluster.listen(serverAnswering("here"))]);
    const tls = [{ hosts: ["web.localhost"], secretName: "cert" }];
    await cluster.route("web", { ...ingressSpecFor("web", { host: "web.localhost" }), tls });
    const connectWithServerName = async (
      servername: string,
    ): Promise<{ socket: Socket; cert: string }> => {
      const port = cluster.ingress.ports.https ?? 0;
      const socket = connectTls({
        host: "127.0.0.1",
        port,
        servername,
        ca: [first.cert, second.cert],
        rejectUnauthorized: false,
      });
      await once(socket, "secureConnect");
      return { socket, cert: socket.getPeerCertificate().raw.toString("base64") };
    };
    const raw = ({ cert }: typeof first) => cert.replaceAll(/-----.*-----|\n/g, "");
    const until = async (expected: string): Promise<Socket> => {
      for (;;) {
        const { socket, cert } = await connectWithServerName("web.localhost");
        if (cert === expected) return socket;
        socket.destroy();
      }
    };
    const old = await until(raw(first));
    await cluster.client.patch(SECRETS, secret, { data: data(second) }, { type: "merge" });
    (await until(raw(second))).destroy();
    old.write("GET / HTTP/1.1\r\nHost: web.localhost\r\nConnection: close\r\n\r\n");
    expect((await old.setEncoding("utf8").toArray()).join("")).toContain("here");
    const { socket, cert } = await connectWithServerName("unknown.localhost");
    expect([raw(first), raw(second)]).not.toContain(cert);
    socket.destroy();
  });

  it.each([
    [
      "both a length and a transfer encoding",
      "POST / HTTP/1.1\r\nHost: web.localhost\r\nContent-Length: 3\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
      400,
    ],
    [
      "two lengths",
      "POST / HTTP/1.1\r\nHost: web.localhost\r\nContent-Length: 3\r\nContent-Length: 4\r\n\r\nabcd",
      400,
    ],
    [
      "two hosts",
      "GET / HTTP/1.1\r\nHost: web.localhost\r\nHost: other\r\nConnection: close\r\n\r\n",
      400,
    ],
    [
      "an unsupported transfer encoding",
      "POST / HTTP/1.1\r\nHost: web.localhost\r\nTransfer-Encoding: gzip, chunked\r\nConnection: close\r\n\r\n0\r\n\r\n",
      501,
    ],
    ["a space before a colon", "GET / HTTP/1.1\r\nHost : web.localhost\r\n\r\n", 400],
    ["HTML in its host", "GET / HTTP/1.1\r\nHost: <b>x</b>\r\nConnection: close\r\n\r\n", 400],
  ])("a request with %s is refused", async (_name, text, status) => {
    let asked = 0;
    await startServers([
      await cluster.listen(createServer((_request, response) => void (asked++, response.end()))),
    ]);
    const before = asked;
    const answer = await raw(text);
    expect(answer).toMatch(new RegExp(`^HTTP/1.1 ${status} `));
    expect(answer).not.toContain("<b>");
    expect(asked).toBe(before);
  });

  it("strips hop-by-hop headers and spoofed forwarding headers", async () => {
    const server = createServer(
      (request, response) => void response.end(JSON.stringify(request.headers)),
    );
    await startServers([await cluster.listen(server)]);
    const headers = {
      connection: "close, x-own",
      "x-own": "1",
      "x-forwarded-for": "192.0.2.1",
      x_forwarded_for: "192.0.2.1",
      proxy: "http://192.0.2.1",
      "x-kept": "1",
    };
    const { text } = await cluster.get(URL_OF_WEB, { headers });
    const seen = JSON.parse(text) as Record<string, string>;
    expect(seen).toMatchObject({ "x-forwarded-for": "127.0.0.1", "x-kept": "1" });
    expect(Object.keys(seen)).not.toEqual(expect.arrayContaining(["x-own"]));
    expect(text).not.toContain("192.0.2.1");
  });

  it("forwards an upgrade to any protocol that does not carry HTTP", async () => {
    const server = serverAnswering("ordinary");
    server.on("upgrade", ({ url, headers }, socket) => {
      const protocol = url === "/other" ? "h2c" : headers.upgrade;
      const head = `HTTP/1.1 101 Switching\r\nConnection: upgrade\r\nUpgrade: ${protocol}\r\n\r\n`;
      socket.write(head);
      socket.once("data", (bytes: Buffer) => socket.end(`got ${String(bytes)}`));
      socket.once("end", () => socket.destroy());
    });
    await startServers([await cluster.listen(server)]);
    const upgrade = (path: string, protocol: string) =>
      raw(
        `POST ${path} HTTP/1.1\r\nHost: web.localhost\r\nConnection: Upgrade, close\r\nUpgrade: ${protocol}\r\nContent-Length: 0\r\n\r\nhello`,
      );
    expect(await upgrade("/ts2021", "tailscale-control-protocol")).toMatch(
      /^HTTP\/1.1 101 [^]*upgrade: tailscale-control-protocol\r\n[^]*got hello$/,
    );
    expect(await upgrade("/", "h2c")).toMatch(/^HTTP\/1.1 200 [^]*ordinary$/);
    expect(await upgrade("/other", "DERP")).toMatch(/^HTTP\/1.1 502 /);
  });

  it("treats an Upgrade request with a body as an ordinary request", async () => {
    const server = createServer(async (request, response) => {
      const body = (await request.setEncoding("utf8").toArray()).join("");
      response.end(`${body} ${request.headers.upgrade}`);
    });
    await startServers([await cluster.listen(server)]);
    const answer = await raw(
      "POST / HTTP/1.1\r\nHost: web.localhost\r\nConnection: Upgrade, close\r\nUpgrade: h2c\r\nContent-Length: 3\r\n\r\nabc",
    );
    expect(answer).toContain("abc undefined");
  });
});
