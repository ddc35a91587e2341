import { randomUUID } from "node:crypto";
import { HTTP_ROUTES, type Resource } from "@sagong/api";
import { CUSTOM_RESOURCE_DEFINITIONS } from "@sagong/api/kinds";
import { loadSchema } from "@sagong/api/load-schema";
import { ServerSchema } from "@sagong/api/schema";
import { seededRandom, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import {
  routeDefinition,
  schemalessDefinition,
  serveCustomResources,
} from "@sagong/fixtures/custom-resources";
import { type MemoryCluster, openMemoryCluster } from "@sagong/insight/fork";
import { afterAll, expect, it, vi } from "vitest";
import { InProcessClient } from "../src/registry/in-process-client.ts";
import { Registry } from "../src/registry/registry.ts";

const clock = realClock();
const closers: (() => Promise<void>)[] = [];
afterAll(async () => {
  for (const close of closers.reverse()) await close();
});

/** Creates another API server with the same storage. */
function createSecondServer({ storage }: MemoryCluster): MemoryCluster {
  const schema = new ServerSchema(loadSchema());
  const parts = { clock, random: seededRandom(2), logger: silentLogger, newUid: randomUUID };
  const registry = new Registry({ ...parts, schema, storage });
  const client = new InProcessClient({ registry, schema, clock });
  return { schema, storage, registry, client, close: () => registry.close() };
}

it("a custom resource that is defined through one API server is served by all API servers", async () => {
  const one = await openMemoryCluster({ clock });
  const other = createSecondServer(one);
  for (const server of [one, other])
    closers.push(() => server.close(), serveCustomResources(server, clock));
  await one.client.create(CUSTOM_RESOURCE_DEFINITIONS, schemalessDefinition("widgets", "Widget"));
  const widgets: Resource = {
    group: "example.com",
    version: "v1",
    resource: "widgets",
    kind: "Widget",
    namespaced: true,
  };
  const eventually = (check: () => Promise<void>): Promise<void> =>
    vi.waitFor(check, { timeout: 20_000 });
  const metadata = { namespace: "default", name: "a" };
  await eventually(async () => {
    await other.client.create(widgets, { metadata });
  });
  await eventually(async () => {
    expect((await one.client.get(widgets, metadata)).metadata.name).toBe("a");
  });
  const countStoredWidgets = async (): Promise<number> =>
    (await one.storage.list("/example.com/widgets/")).items.length;
  expect(await countStoredWidgets()).toBe(1);
  await other.client.delete(CUSTOM_RESOURCE_DEFINITIONS, { name: "widgets.example.com" });
  for (const { client } of [one, other])
    await eventually(() =>
      expect(client.get(widgets, metadata)).rejects.toMatchObject({ reason: "NotFound" }),
    );
  expect(await countStoredWidgets()).toBe(0);
});

it("a definition replaces a built-in kind on running API servers and on those that start later", async () => {
  const one = await openMemoryCluster({ clock });
  const other = createSecondServer(one);
  for (const server of [one, other])
    closers.push(() => server.close(), serveCustomResources(server, clock));
  await one.client.create(CUSTOM_RESOURCE_DEFINITIONS, routeDefinition());
  const route = { metadata: { namespace: "default", name: "a" }, spec: { colour: "red" } };
  const routes: Resource = HTTP_ROUTES;
  const check = async ({ client }: MemoryCluster): Promise<void> =>
    expect(await client.create(routes, route, { dryRun: true })).toMatchObject(route);
  for (const server of [one, other]) await vi.waitFor(() => check(server), { timeout: 20_000 });
  const late = createSecondServer(one);
  closers.push(() => late.close(), serveCustomResources(late, clock));
  await vi.waitFor(() => check(late), { timeout: 20_000 });
});
