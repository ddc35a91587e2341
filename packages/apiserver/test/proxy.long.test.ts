/**
 * pods/proxy, services/proxy and nodes/proxy. Servers that the test starts stand in for the pods.
 */
import { once } from "node:events";
import { createServer, type IncomingMessage, type Server } from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { AddressInfo } from "node:net";
import { gunzipSync, gzipSync } from "node:zlib";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { WebSocket, WebSocketServer } from "ws";
import { type AgentFixture, openAgent } from "./agent-fixture.ts";
import {
  type Answer,
  openServer,
  type SentRequest,
  type ServerFixture,
  textAt,
} from "./fixture.ts";
import { PODS } from "./objects.ts";

const SERVICES = "/api/v1/namespaces/default/services";
const SLICES = "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices";

let server: ServerFixture;
let agent: AgentFixture;
let web: Server;
let secure: Server;
let asked: { readonly request: IncomingMessage; readonly body: Buffer } | undefined;

beforeAll(async () => {
  server = await openServer();
  agent = await openAgent(server);
  const answer = async (request: IncomingMessage): Promise<Buffer> => {
    const parts: Buffer[] = [];
    for await (const part of request) parts.push(part);
    const body = Buffer.concat(parts);
    asked = { request, body };
    return body;
  };
  web = createServer((request, response) => {
    void answer(request).then((body) => {
      const { pathname } = new URL(request.url ?? "/", "http://web");
      const page = `<a class=x href='/next?a=1&amp;b=2'>Grüße</a><a href="//other/x">`;
      switch (pathname) {
        case "/moved":
          return response.writeHead(302, { location: "/there?x=1" }).end();
        case "/page":
          return response.writeHead(200, { "content-type": "text/html; charset=utf-8" }).end(page);
        case "/broken":
          response.writeHead(200, { "content-length": 100 }).write("half");
          return setImmediate(() => response.destroy());
        case "/packed":
          response.setHeader("content-type", "text/html");
          return response.setHeader("content-encoding", "gzip").end(gzipSync(page));
        default:
          response.setHeader("set-cookie", ["a=1", "b=2"]);
          response.setHeader("access-control-allow-origin", "*");
          return response.writeHead(207).end(body);
      }
    });
  }).listen(0, "127.0.0.1");
  secure = createTlsServer(server.nodeTls, (_request, response) => {
    response.end("by TLS");
  }).listen(0, "127.0.0.1");
  await Promise.all([once(web, "listening"), once(secure, "listening")]);
  const ports = new Map([
    [8080, portOf(web)],
    [8443, portOf(secure)],
  ]);
  await agent.run("web", ports, [8080]);
  await agent.run("silent", new Map());
});
afterAll(async () => {
  web.closeAllConnections();
  for (const one of [web, secure]) one.close();
  await agent.close();
  await server.close();
});

// The address of a listening TCP server is never a string or null.
const portOf = (one: Server): number => (one.address() as AddressInfo).port;
const get = (path: string, more: Partial<SentRequest> = {}): Promise<Answer> =>
  server.send({ path, ...more });

describe("pods/proxy", () => {
  it.each([1, 2] as const)("carries method, path, query and body over HTTP/%s", async (http) => {
    const path = `${PODS}/web:8080/proxy/a%2Fb//c/?x=1&watch=true`;
    const headers = { "content-type": "text/plain", authorization: "Bearer secret", mark: "kept" };
    const body = "x".repeat(300_000);
    const answer = await get(path, { method: "PATCH", headers, body, http });
    expect(answer.status).toBe(207);
    expect(answer.text).toBe(body);
    expect(answer.headers["set-cookie"]).toEqual(["a=1", "b=2"]);
    expect(answer.headers["access-control-allow-origin"]).toBeUndefined();
    expect(asked?.request).toMatchObject({ method: "PATCH", url: "/a%2Fb//c/?x=1&watch=true" });
    expect(asked?.request.headers).toMatchObject({ mark: "kept", "x-forwarded-for": "127.0.0.1" });
    expect(asked?.request.headers.authorization).toBeUndefined();
  });

  it("uses the first declared port, and forwards HEAD, DELETE and OPTIONS", async () => {
    for (const method of ["HEAD", "DELETE", "OPTIONS", "PUT", "POST"]) {
      expect((await get(`${PODS}/web/proxy/x`, { method })).status).toBe(207);
      expect(asked?.request.method).toBe(method);
    }
  });

  it("uses TLS if the name begins with https", async () => {
    expect((await get(`${PODS}/https:web:8443/proxy/`)).text).toBe("by TLS");
  });

  it("rewrites redirects and links to point to the proxy", async () => {
    const proxy = `${PODS}/web/proxy`;
    const bare = await get(`${proxy}?x=1`);
    expect([bare.status, bare.headers.location]).toEqual([301, `${proxy}/?x=1`]);
    const moved = await get(`${proxy}/moved`);
    expect([moved.status, moved.headers.location]).toEqual([302, `${proxy}/there?x=1`]);
    const page = `<a class=x href="${proxy}/next?a=1&amp;b=2">Grüße</a><a href="//other/x">`;
    expect((await get(`${proxy}/page`)).text).toBe(page);
    const packed = await server.readRawBody({ path: `${proxy}/packed` });
    expect(gunzipSync(packed).toString()).toBe(page);
  });

  it.each([1, 2] as const)(
    "answers with an error for a truncated body over HTTP/%s",
    async (http) => {
      const paths = Array.from({ length: 30 }, (_none, i) => (i % 2 === 0 ? "broken" : "whole"));
      const answers = await Promise.all(
        paths.map((path) =>
          get(`${PODS}/web/proxy/${path}`, { http, method: "POST", body: "whole" }),
        ),
      );
      const seen = answers.map(({ status, text }) => (status === 503 ? "broken" : text));
      expect(seen).toEqual(paths);
      expect(textAt(answers[0]?.json(), "message")).toBe("error trying to reach service: aborted");
    },
  );

  it("carries a WebSocket", async () => {
    const sockets = new WebSocketServer({ server: web });
    sockets.on("connection", (socket) => socket.on("message", (data) => socket.send(data)));
    const url = `wss://127.0.0.1:${server.port}${PODS}/web/proxy/socket`;
    const socket = new WebSocket(url, "chat", server.tls);
    await once(socket, "open");
    socket.send("said");
    expect(String((await once(socket, "message"))[0])).toBe("said");
    expect(socket.protocol).toBe("chat");
    socket.terminate();
    sockets.close();
  });

  it("reports errors as a Status", async () => {
    const cases = [
      [
        "silent:81/proxy/",
        503,
        "error trying to reach service: dial tcp 10.0.0.1:81: connect: connection refused",
      ],
      [
        "web:http/proxy/",
        503,
        "error trying to reach service: dial tcp: address http: invalid port",
      ],
      ["ftp:web:1/proxy/", 400, 'invalid pod request "ftp:web:1"'],
      ["none/proxy/", 404, 'pods "none" not found'],
    ] as const;
    for (const [path, code, message] of cases) {
      const status = (await get(`${PODS}/${path}`)).json();
      expect(status).toMatchObject({ kind: "Status", code, message });
    }
  });

  it("is denied to unauthorized users", async () => {
    expect((await get(`${PODS}/web/proxy/`, { as: "stranger" })).status).toBe(403);
  });
});

describe("services/proxy", () => {
  const expose = async (name: string, endpoint: object): Promise<void> => {
    const ports = [{ name: "http", port: 80, targetPort: 8080 }];
    await get(SERVICES, { method: "POST", body: { metadata: { name }, spec: { ports } } });
    const labels = { "kubernetes.io/service-name": name };
    const slice = { metadata: { name, labels }, addressType: "IPv4", endpoints: [endpoint] };
    const body = { ...slice, ports: [{ name: "http", port: 8080 }] };
    expect((await get(SLICES, { method: "POST", body })).status).toBe(201);
  };
  const targetRef = { kind: "Pod", namespace: "default", name: "web" };

  it("forwards to a ready pod, by port name or number", async () => {
    await expose("front", { addresses: ["10.0.0.0"], targetRef });
    for (const port of ["http", "80"]) {
      expect((await get(`${SERVICES}/http:front:${port}/proxy/x`)).status).toBe(207);
    }
    const missing = (await get(`${SERVICES}/front:81/proxy/x`)).json();
    expect(textAt(missing, "message")).toBe('no service port 81 found for service "front"');
  });

  it("forwards only to endpoints that are ready pods", async () => {
    const none = { addresses: ["127.0.0.1"] };
    const endpoints = [
      none,
      { ...none, targetRef }, // Refers to the pod, but has a different address.
      { addresses: ["10.0.0.0"], targetRef, conditions: { ready: false } },
    ];
    for (const [i, endpoint] of endpoints.entries()) {
      await expose(`odd-${i}`, endpoint);
      const status = (await get(`${SERVICES}/odd-${i}:80/proxy/x`)).json();
      const message = `no endpoints available for service "odd-${i}:80"`;
      expect(status).toMatchObject({ code: 503, message });
    }
  });
});

describe("nodes/proxy", () => {
  it("forwards to the agent's read-only paths, and to no other port on its machine", async () => {
    const healthy = await get("/api/v1/nodes/node-1/proxy/healthz");
    expect([healthy.status, healthy.text]).toEqual([200, "ok"]);
    const pods = (await get(`/api/v1/nodes/node-1:${agent.port}/proxy/pods`)).json();
    expect(textAt(pods, "items.0.metadata.name")).toBe("web");
    const other = (await get(`/api/v1/nodes/node-1:${portOf(web)}/proxy/`)).json();
    expect(other).toMatchObject({ code: 400, message: "address not allowed" });
  });

  it("passes a POST for backups to the agent, only at the exact path", async () => {
    const post = (path: string) => get(`/api/v1/nodes/node-1/proxy/${path}`, { method: "POST" });
    expect((await post("backups")).status).toBe(404); // This agent has no backups.
    expect((await post("backups/more")).status).toBe(405);
  });

  it("allows neither writes nor streams", async () => {
    const path = "/api/v1/nodes/node-1/proxy/exec/default/web/main?command=true&output=1";
    expect((await get(path, { method: "POST" })).status).toBe(405);
    const socket = new WebSocket(`wss://127.0.0.1:${server.port}${path}`, server.tls);
    const [error] = await once(socket, "error");
    expect(String(error)).toContain("400");
  });
});
