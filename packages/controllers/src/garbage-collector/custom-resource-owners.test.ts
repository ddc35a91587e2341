import {
  CONFIG_MAPS,
  isApiError,
  type KubeObject,
  NAMESPACES,
  type ObjectKey,
  type Resource,
  RESOURCE_QUOTAS,
} from "@sagong/api";
import { CUSTOM_RESOURCE_DEFINITIONS, isConditionTrue } from "@sagong/api/kinds";
import { seededRandom, silentLogger } from "@sagong/base";
import { realClock } from "@sagong/base/real";
import { type Controller, ControllerContext, EventRecorder } from "@sagong/client/controller";
import { schemalessDefinition, serveCustomResources } from "@sagong/fixtures/custom-resources";
import { type MemoryCluster, openMemoryCluster } from "@sagong/insight/fork";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { NamespaceController } from "../namespace/reconciler.ts";
import { ResourceQuotaController } from "../resource-quota/reconciler.ts";
import { GarbageCollector } from "./reconciler.ts";

const clock = realClock();
let cluster: MemoryCluster;
let stopServing: () => Promise<void>;
let context: ControllerContext;
let controllers: readonly Controller[];
let events: EventRecorder;

beforeAll(async () => {
  cluster = await openMemoryCluster({ clock });
  stopServing = serveCustomResources(cluster, clock);
  const { client } = cluster;
  context = new ControllerContext({
    client,
    clock,
    random: seededRandom(1),
    logger: silentLogger,
  });
  events = new EventRecorder({ component: "test" }, context);
  controllers = [
    new GarbageCollector(context, events, await client.resources()),
    new NamespaceController(context),
    new ResourceQuotaController(context),
  ];
  await context.waitForSync();
  for (const controller of controllers) controller.start();
});
afterAll(async () => {
  await Promise.all(controllers.map((controller) => controller.close()));
  await events.close();
  await context.close();
  await stopServing();
  await cluster.close();
});

async function defineCustomResource(plural: string, kind: string): Promise<Resource> {
  const { client } = cluster;
  await client.create(CUSTOM_RESOURCE_DEFINITIONS, schemalessDefinition(plural, kind));
  await vi.waitFor(async () => {
    const key = { name: `${plural}.example.com` };
    const definition = await client.get(CUSTOM_RESOURCE_DEFINITIONS, key);
    expect(isConditionTrue(definition, "Established")).toBe(true);
  });
  return { group: "example.com", version: "v1", resource: plural, kind, namespaced: true };
}

function waitUntilGone(resource: Resource, key: ObjectKey): Promise<void> {
  return vi.waitFor(async () => {
    const error: unknown = await cluster.client.get(resource, key).catch((one: unknown) => one);
    expect(isApiError(error, "NotFound")).toBe(true);
  });
}

const ownerReferencesTo = ({
  metadata,
  kind,
}: KubeObject): KubeObject["metadata"]["ownerReferences"] => [
  {
    apiVersion: "example.com/v1",
    kind: kind ?? "",
    name: metadata.name ?? "",
    uid: metadata.uid ?? "",
  },
];

it("a custom resource's dependents are deleted when the resource or its definition is deleted", async () => {
  const { client } = cluster;
  const owners = await defineCustomResource("owners", "Owner");
  for (const name of ["a", "b"]) {
    const key = { namespace: "default", name };
    const owner = await client.create(owners, { metadata: key });
    await client.create(CONFIG_MAPS, {
      metadata: { ...key, ownerReferences: ownerReferencesTo(owner) },
    });
  }
  await client.delete(owners, { namespace: "default", name: "a" });
  await waitUntilGone(CONFIG_MAPS, { namespace: "default", name: "a" });
  await client.get(CONFIG_MAPS, { namespace: "default", name: "b" });
  await client.delete(CUSTOM_RESOURCE_DEFINITIONS, { name: "owners.example.com" });
  await waitUntilGone(CONFIG_MAPS, { namespace: "default", name: "b" });
});

it("a custom resource is deleted with its owner or namespace, and quotas count it", async () => {
  const { client } = cluster;
  const parts = await defineCustomResource("parts", "Part");
  const namespace = "shop";
  await client.create(NAMESPACES, { metadata: { name: namespace } });
  const map = await client.create(CONFIG_MAPS, { metadata: { namespace, name: "owner" } });
  const { name, uid } = map.metadata;
  const ownerReferences = [{ apiVersion: "v1", kind: "ConfigMap", name, uid }];
  await client.create(parts, { metadata: { namespace, name: "owned", ownerReferences } });
  await client.delete(CONFIG_MAPS, { namespace, name });
  await waitUntilGone(parts, { namespace, name: "owned" });
  await client.create(RESOURCE_QUOTAS, {
    metadata: { namespace, name: "few" },
    spec: { hard: { "count/parts.example.com": "1" } },
  });
  await vi.waitFor(async () => {
    const { status } = await client.get(RESOURCE_QUOTAS, { namespace, name: "few" });
    expect(status?.used).toEqual({ "count/parts.example.com": "0" });
  });
  await client.create(parts, { metadata: { namespace, name: "one" } });
  await expect(client.create(parts, { metadata: { namespace, name: "two" } })).rejects.toThrow(
    "exceeded quota: few, requested: count/parts.example.com=1, used: count/parts.example.com=1",
  );
  await client.delete(NAMESPACES, { name: namespace });
  await waitUntilGone(parts, { namespace, name: "one" });
  await waitUntilGone(NAMESPACES, { name: namespace });
});
