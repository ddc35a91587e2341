/** APIs of aggregated servers: the responses that users see, and the identities that those servers see. */
import { once } from "node:events";
import { connect } from "node:tls";
import { ENDPOINT_SLICES } from "@sagong/api";
import { API_SERVICES } from "@sagong/api/kinds";
import {
  type ExtensionServer,
  startExtensionServer,
  registerExtension,
} from "@sagong/fixtures/extension-server";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import { at, openServer, type ServerFixture, type Tree } from "./fixture.ts";

const API = "/apis/wardle.example.com/v1";
const FLUNDERS = `${API}/namespaces/default/flunders`;
const KEY = { name: "v1.wardle.example.com" };

let server: ServerFixture;
let extension: ExtensionServer;
beforeAll(async () => {
  server = await openServer({}, { aggregates: true });
  const flunder = { metadata: { name: "one", namespace: "default" } };
  extension = await startExtensionServer({
    serviceName: "wardle.default.svc",
    frontProxyCa: server.frontProxyCa,
    answers: {
      [API]: {
        kind: "APIResourceList",
        groupVersion: "wardle.example.com/v1",
        resources: [
          {
            name: "flunders",
            singularName: "flunder",
            namespaced: true,
            kind: "Flunder",
            verbs: ["list", "watch"],
          },
          { name: "flunders/status", singularName: "", kind: "Flunder", verbs: ["get"] },
        ],
      },
      "/openapi/v3": {
        paths: { [API.slice(1)]: { serverRelativeURL: `/openapi/v3${API}?hash=H` } },
      },
      [`/openapi/v3${API}`]: { openapi: "3.0.0", info: { title: "theirs" } },
      "/openapi/v2": {
        paths: {
          [`${API}/flunders`]: { get: { description: "d", "x-kubernetes-action": "list" } },
          "/version/": { get: {} },
        },
        definitions: {
          "example.Flunder": {
            type: "object",
            properties: { a: { description: "d", type: "string" } },
          },
        },
      },
      [FLUNDERS]: (request, response) => {
        response.setHeader("content-type", "application/json");
        if (request.method === "POST") return void request.pipe(response);
        if (!request.url?.includes("watch"))
          return void response.end(JSON.stringify({ kind: "FlunderList", items: [flunder] }));
        // A watch that sends one event and stays open.
        response.write(`${JSON.stringify({ type: "ADDED", object: flunder })}\n`);
      },
      [`${API}/away`]: (_request, response) =>
        void response.writeHead(302, { location: "https://127.0.0.1:1/" }).end(),
    },
  });
});
afterAll(async () => {
  await extension.close();
  await server.close();
});

const getAvailableCondition = async (): Promise<Tree | undefined> => {
  const { status } = await server.cluster.client.get(API_SERVICES, KEY);
  return status?.conditions?.find(({ type }) => type === "Available") as Tree | undefined; // Conditions are objects.
};
const getJson = async (path: string, accept = "application/json") =>
  (await server.send({ path, headers: { accept } })).json();

describe("an aggregated API", () => {
  it("is available as soon as its server responds", async () => {
    await registerExtension(server.cluster.client, extension, {
      name: "wardle",
      group: "wardle.example.com",
      version: "v1",
    });
    await expect.poll(getAvailableCondition).toMatchObject({ status: "True", reason: "Passed" });
    expect(await getJson(FLUNDERS)).toMatchObject({ kind: "FlunderList", items: [{}] });
  });

  it("receives the effective user, but not the client's credentials or identity headers", async () => {
    await server.send({
      path: `${FLUNDERS}?limit=5`,
      headers: {
        "impersonate-user": "ada",
        "impersonate-group": "system:masters",
        "x-remote-user": "system:admin",
        "x-remote-group": "staff",
        authorization: "Bearer secret",
      },
    });
    const { path, headers } = extension.asked.at(-1) ?? {};
    expect(path).toBe(`${FLUNDERS}?limit=5`);
    expect(headers).toMatchObject({ "x-remote-user": "ada" });
    expect(headers?.["x-remote-group"]).toBe("system:masters, system:authenticated");
    expect(headers).not.toHaveProperty("authorization");
    expect(headers).not.toHaveProperty("impersonate-user");
  });

  it("receives request bodies, and streams watch events", async () => {
    const sent = await server.send({ method: "POST", path: FLUNDERS, body: { a: 1 } });
    expect(sent.json()).toEqual({ a: 1 });
    const watch = await server.open({ path: `${FLUNDERS}?watch=true` });
    expect(await watch.next()).toMatchObject({ type: "ADDED" });
    watch.stop();
  });

  it("cannot redirect a client (CVE-2022-3172)", async () => {
    const answer = await server.send({ path: `${API}/away` });
    expect([answer.status, answer.headers.location]).toEqual([502, undefined]);
  });

  it("appears in discovery and OpenAPI next to the built-in APIs", async () => {
    const groups = at(await getJson("/apis"), "groups") as Tree[];
    expect(groups.at(-1)).toMatchObject({ name: "wardle.example.com" });
    expect(await getJson("/apis/wardle.example.com")).toMatchObject({
      kind: "APIGroup",
      preferredVersion: { version: "v1" },
    });
    const accept = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";
    const discovery = at(await getJson("/apis", accept), "items") as Tree[];
    expect(at(discovery.at(-1), "versions.0")).toMatchObject({
      freshness: "Current",
      resources: [{ resource: "flunders", subresources: [{ subresource: "status" }] }],
    });
    const index = at(await getJson("/openapi/v3"), "paths") as Tree;
    expect(index[API.slice(1)]).toEqual({ serverRelativeURL: `/openapi/v3${API}?hash=H` });
    expect(await getJson(`/openapi/v3${API}`)).toMatchObject({ info: { title: "theirs" } });
    const old = await getJson("/openapi/v2");
    expect(at(old, "definitions")).toMatchObject({
      "example.Flunder": { type: "object", properties: { a: { type: "string" } } },
    });
    const gnostic = "application/com.github.proto-openapi.spec.v2@v1.0+protobuf";
    const bytes = await server.readRawBody({ path: "/openapi/v2", headers: { accept: gnostic } });
    expect(bytes.includes("example.Flunder")).toBe(true);
  });

  it("upgrades the connection if its server does", async () => {
    const { ca, cert, key } = server.tls;
    const socket = connect({ port: server.port, host: "127.0.0.1", ca, cert, key });
    socket.write(
      `GET ${FLUNDERS} HTTP/1.1\r\nhost: x\r\nconnection: Upgrade\r\nupgrade: echo\r\n\r\n`,
    );
    socket.write("ping");
    let heard = "";
    while (!heard.includes("ping")) heard += String(((await once(socket, "data")) as [Buffer])[0]);
    expect(heard).toMatch(/^HTTP\/1\.1 101 Switching Protocols\r\n[^]*\r\n\r\nping$/);
    socket.destroy();
  });

  it("receives no further data on a connection after it refuses the upgrade (CVE-2018-1002105)", async () => {
    const { ca, cert, key } = server.tls;
    const socket = connect({ port: server.port, host: "127.0.0.1", ca, cert, key });
    const closed = once(socket, "close");
    let heard = "";
    socket.on("data", (part: Buffer) => (heard += part.toString()));
    socket.write(
      `GET ${API}/none HTTP/1.1\r\nhost: x\r\nconnection: Upgrade\r\nupgrade: echo\r\n\r\n`,
    );
    socket.write(`GET ${FLUNDERS} HTTP/1.1\r\nhost: x\r\n\r\n`);
    await closed;
    expect(heard.match(/HTTP\/1\.1 \d+/g)).toEqual(["HTTP/1.1 404"]);
  });

  it("reports why it is unavailable, and is marked stale in discovery", async () => {
    const { client } = server.cluster;
    await client.delete(ENDPOINT_SLICES, { namespace: "default", name: "wardle" });
    const spec = { versionPriority: 5, insecureSkipTLSVerify: true, caBundle: null };
    await client.patch(API_SERVICES, KEY, { spec }, { type: "merge" });
    await expect.poll(getAvailableCondition).toMatchObject({
      status: "False",
      reason: "EndpointsNotFound",
      message: 'cannot find endpointslices for service/wardle in "default"',
    });
    const refused = await server.send({ path: FLUNDERS });
    expect([refused.status, refused.text]).toEqual([503, "service unavailable\n"]);
    const accept = "application/json;g=apidiscovery.k8s.io;v=v2;as=APIGroupDiscoveryList";
    const discovery = at(await getJson("/apis", accept), "items") as Tree[];
    expect(at(discovery.at(-1), "versions.0.freshness")).toBe("Stale");
  });

  it("is removed with its APIService", async () => {
    await server.cluster.client.delete(API_SERVICES, KEY);
    await expect.poll(async () => (await server.send({ path: FLUNDERS })).status).toBe(404);
    expect(JSON.stringify(await getJson("/apis"))).not.toContain("wardle");
  });
});
