import { HTTP_ROUTES } from "@sagong/api";
import { CUSTOM_RESOURCE_DEFINITIONS, isConditionTrue } from "@sagong/api/kinds";
import { silentLogger } from "@sagong/base";
import { Informer } from "@sagong/client/informer";
import { routeDefinition, serveCustomResources } from "@sagong/fixtures/custom-resources";
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { type Answer, at, openServer, type ServerFixture } from "./fixture.ts";

const GROUP = `/apis/${HTTP_ROUTES.group}`;
const ROUTES = `${GROUP}/v1/namespaces/default/httproutes`;
const BETA_ROUTES = `${GROUP}/v1beta1/namespaces/default/httproutes`;
const DEFINITION = { name: `httproutes.${HTTP_ROUTES.group}` };
const OLD = { metadata: { name: "old" }, spec: { hostnames: ["example.com"] } };
const NEW = { metadata: { name: "new" }, spec: { colour: "red" } };

let server: ServerFixture;
let stopServing: () => Promise<void>;

beforeEach(async () => {
  server = await openServer();
  await post(ROUTES, OLD);
  stopServing = serveCustomResources(server.cluster, server.clock);
});
afterEach(async () => {
  await stopServing();
  await server.close();
});

const get = (path: string): Promise<Answer> => server.send({ path });
const post = (path: string, body: unknown): Promise<Answer> =>
  server.send({ method: "POST", path: `${path}?fieldValidation=Strict`, body });
const eventually = (check: () => unknown): Promise<unknown> =>
  vi.waitFor(check, { timeout: 20_000 });

async function install(version = "v1"): Promise<void> {
  const { client } = server.cluster;
  await client.create(CUSTOM_RESOURCE_DEFINITIONS, routeDefinition(version));
  await eventually(async () => {
    const definition = await client.get(CUSTOM_RESOURCE_DEFINITIONS, DEFINITION);
    expect(isConditionTrue(definition, "Established")).toBe(true);
  });
}

describe("a definition of a built-in Gateway API kind", () => {
  it("decides fields, defaults, validation, versions and OpenAPI", async () => {
    await install();
    expect(at((await post(ROUTES, NEW)).json(), "spec")).toEqual({ colour: "red", size: 1 });
    expect((await post(ROUTES, { ...NEW, spec: { colour: "loud" } })).status).toBe(422);
    expect((await post(ROUTES, OLD)).text).toContain("unknown field");
    expect((await get(BETA_ROUTES)).status).toBe(404);
    expect((await get(`/openapi/v3${GROUP}/v1`)).text).toContain("colour");
  });

  it("keeps stored fields that it lacks when a controller writes the status", async () => {
    await install();
    const status = { seen: true };
    const key = { namespace: "default", name: "old" };
    const options = { type: "merge", subresource: "status" } as const;
    await server.cluster.client.patch(HTTP_ROUTES, key, { status }, options);
    expect((await get(`${ROUTES}/old`)).json()).toMatchObject({ ...OLD, status });
  });

  it("hides v1 from discovery if it lacks that version, while informers of v1 carry on", async () => {
    const { client } = server.cluster;
    const dependencies = { client, clock: server.clock, logger: silentLogger };
    const routes = new Informer({ resource: HTTP_ROUTES }, dependencies).start();
    onTestFinished(() => routes.close());
    await routes.synced();
    await install("v1beta1");
    await post(BETA_ROUTES, NEW);
    await eventually(() => expect(routes.get("default/new")).toMatchObject(NEW));
    expect(routes.get("default/old")).toMatchObject(OLD);
    expect((await get(`${GROUP}/v1`)).text).not.toContain("httproutes");
  });

  it("accepts the strategic merge patches of earlier releases", async () => {
    await install();
    await post(ROUTES, NEW);
    const headers = { "content-type": "application/strategic-merge-patch+json" };
    const body = JSON.stringify({ spec: { size: 2 } });
    const answer = await server.send({ method: "PATCH", path: `${ROUTES}/new`, headers, body });
    expect(at(answer.json(), "spec")).toEqual({ colour: "red", size: 2 });
  });

  it("returns all objects to the built-in kind when it is deleted", async () => {
    await install();
    await post(ROUTES, NEW);
    await server.cluster.client.delete(CUSTOM_RESOURCE_DEFINITIONS, DEFINITION);
    await eventually(async () =>
      expect((await get(BETA_ROUTES)).json()).toMatchObject({ items: [NEW, OLD] }),
    );
    expect((await post(ROUTES, NEW)).text).toContain("unknown field");
  });

  it("cannot be bypassed while a starting server loads the definitions", async () => {
    const { registry, client } = server.cluster;
    registry.catalogue.expect(new Promise(() => {}));
    expect((await post(ROUTES, NEW)).status).toBe(503);
    await expect(client.list(HTTP_ROUTES)).rejects.toMatchObject({ reason: "ServiceUnavailable" });
  });
});
