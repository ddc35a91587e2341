/** Tests how ingresses for ingress-nginx reach their pods: protocols, paths and headers. */
import { once } from "node:events";
import { createServer } from "node:http";
import {
  connect,
  constants,
  createServer as createHttp2Server,
  createSecureServer,
  type ServerHttp2Stream,
} from "node:http2";
import { createServer as createTlsServer } from "node:https";
import { INGRESS_CLASSES, INGRESSES, SECRETS } from "@sagong/api";
import type { IngressSpec } from "@sagong/api/gen/networking-v1";
import { CONTROLLER_NAME } from "@sagong/api/kinds";
import { realClock } from "@sagong/base/real";
import {
  type IngressCluster,
  ingressSpecFor,
  openIngressCluster,
} from "@sagong/fixtures/ingress-cluster";
import { afterAll, beforeAll, describe, expect, it, onTestFinished } from "vitest";
import { selfSignedPair } from "./certificates.ts";

const namespace = "default";
const pair = selfSignedPair({ clock: realClock() });
let cluster: IngressCluster;

beforeAll(async () => {
  cluster = await openIngressCluster();
  const server = createServer(({ url, headers }, response) => {
    response.end([headers.host, url, headers["x-forwarded-prefix"]].join(" ").trim());
  });
  await cluster.serve("web", [await cluster.listen(server)]);
});
afterAll(() => cluster.close());

/** Creates an ingress that is named after its host, and waits until it serves `/app`. */
async function serve(
  host: string,
  given: Record<string, string>,
  { service = "web", path = "/app", pathType = "ImplementationSpecific" } = {},
  more: IngressSpec = {},
): Promise<void> {
  const annotations = Object.fromEntries(
    Object.entries(given).map(([key, value]) => [`nginx.ingress.kubernetes.io/${key}`, value]),
  );
  await cluster.client.create(INGRESSES, {
    metadata: { namespace, name: host, annotations },
    spec: { ...ingressSpecFor(service, { host, path, pathType }), ...more },
  });
  await cluster.until(`http://${host}/app`, ({ status }) => status !== 404 && status !== 503);
}

async function ask(host: string, path: string): Promise<number | string | undefined> {
  const { status, text } = await cluster.get(`http://${host}/`, { path });
  return status === 200 ? text : status;
}

describe("backend-protocol", () => {
  it("uses TLS only for the ingress that asks for it", async () => {
    const server = createTlsServer(pair, (_request, response) => response.end("secure"));
    await cluster.serve("tls", [await cluster.listen(server)]);
    await serve("tls", { "backend-protocol": "HTTPS" }, { service: "tls" });
    await serve("plain", {}, { service: "tls" });
    expect([await ask("tls", "/app"), await ask("plain", "/app")]).toEqual(["secure", 502]);
  });

  it.each(["grpc", "grpcs"])("%s forwards an error that has only headers", async (service) => {
    const server = service === "grpc" ? createHttp2Server() : createSecureServer(pair);
    server.on("stream", (stream: ServerHttp2Stream) =>
      stream.respond({ "grpc-status": "5" }, { endStream: true }),
    );
    await cluster.serve(service, [await cluster.listen(server)]);
    await serve(service, { "backend-protocol": service.toUpperCase() }, { service });
    const session = connect(`https://127.0.0.1:${cluster.ingress.ports.https}`, {
      rejectUnauthorized: false,
    });
    onTestFinished(() => session.destroy());
    const call = session.request({ ":method": "POST", ":authority": service, ":path": "/app" });
    const [headers, flags] = await once(call.end("message"), "response");
    expect(headers).toMatchObject({ ":status": 200, "grpc-status": "5" });
    expect(flags & constants.NGHTTP2_FLAG_END_STREAM).not.toBe(0);
  });
});

it("matches an ImplementationSpecific path within a segment only for nginx", async () => {
  const spec = { controller: CONTROLLER_NAME };
  await cluster.client.create(INGRESS_CLASSES, { metadata: { name: "nginx" }, spec });
  await serve("class", {}, {}, { ingressClassName: "nginx" });
  await serve("annotated", { "ssl-redirect": "false" });
  await serve("prefix", { "ssl-redirect": "false" }, { pathType: "Prefix" });
  await serve("other", {});
  const answers = ["class", "annotated", "prefix", "other"].map((host) => ask(host, "/app.json"));
  expect(await Promise.all(answers)).toEqual(["class /app.json", "annotated /app.json", 404, 404]);
});

describe("rewrite-target", () => {
  it("expands $uri, and keeps requests in the target's folder", async () => {
    await serve("bucket", { "rewrite-target": "/bucket$uri" }, { path: "/" });
    expect(await ask("bucket", "/a%20b%3F?c")).toBe("bucket /bucket/a%20b%3F?c");
    expect(await ask("bucket", "/..%2Fother")).toBe("bucket /bucket/other");
    expect(await ask("bucket", "/..%5Cother")).toBe(400);
  });

  it("closes the ingress if it has an unknown variable", async () => {
    await serve("unknown", { "rewrite-target": "/$remote_user" });
    expect(await ask("unknown", "/app")).toBe(403);
  });
});

it("sends upstream-vhost and x-forwarded-prefix to the pod", async () => {
  const headers = { "upstream-vhost": "inner:81", "x-forwarded-prefix": "/$1" };
  await serve("outer", { ...headers, "rewrite-target": "/$2" }, { path: "/(app)/?(.*)" });
  expect(await ask("outer", "/app/page")).toBe("inner:81 /page /app");
});

describe("enable-cors", () => {
  const ALLOW = "access-control-allow-origin";
  const askFrom = (origin: string, host: string, method = "GET") =>
    cluster.get(`http://${host}/app`, { method, headers: { origin } });

  it("answers a preflight request without a password, and marks the ingress's own errors", async () => {
    const stringData = { auth: "ada:{SHA}5en6G6MezRroT3XKqkdPOmY/BfQ=" };
    await cluster.client.create(SECRETS, { metadata: { namespace, name: "users" }, stringData });
    await serve("login", { "enable-cors": "true", "auth-type": "basic", "auth-secret": "users" });
    const headers = { [ALLOW]: "*", "access-control-max-age": "1728000" };
    expect(await askFrom("http://a.test", "login", "OPTIONS")).toMatchObject({
      status: 204,
      headers,
    });
    expect(await askFrom("http://a.test", "login")).toMatchObject({ status: 401, headers });
  });

  it("allows only the listed origins", async () => {
    await serve("list", {
      "enable-cors": "true",
      "cors-allow-origin": "http://a.test, https://*.b.test",
    });
    const allowed = ["http://a.test", "https://x.b.test"];
    for (const origin of [...allowed, "http://a.test:81", "https://b.test", "https://x.y.b.test"]) {
      const { headers } = await askFrom(origin, "list");
      expect(headers[ALLOW]).toBe(allowed.includes(origin) ? origin : undefined);
      expect(headers.vary).toBe("Origin");
    }
  });

  it("allows no origin if the list is invalid", async () => {
    await serve("invalid", { "enable-cors": "true", "cors-allow-origin": "$http_origin" });
    expect((await askFrom("http://a.test", "invalid")).headers).not.toHaveProperty(ALLOW);
  });
});
