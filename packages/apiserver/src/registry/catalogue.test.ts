import { type KubeObject, type Resource, SERVICES } from "@sagong/api";
import { CONFIG_MAP, type KindDefinition } from "@sagong/api/kinds";
import { realClock } from "@sagong/base/real";
import { openMemoryCluster } from "@sagong/insight/fork";
import { expect, it } from "vitest";

const CUSTOM: Resource = {
  group: "example.com",
  version: "v1",
  resource: "services",
  kind: "Service",
  namespaced: true,
};
const DEFINITION: KindDefinition = {
  ...(CONFIG_MAP as KindDefinition), // Only the name differs.
  ...CUSTOM,
  rules: { ...CONFIG_MAP.rules, always: () => {}, update: () => {} },
  storage: { folder: "example.com/services" },
};

it("a kind that is defined at run time stores its own objects until it is removed", async () => {
  const cluster = await openMemoryCluster({ clock: realClock() });
  const { registry, client } = cluster;
  const key = { namespace: "default", name: "web" };
  await expect(client.get(CUSTOM, key)).rejects.toMatchObject({ reason: "NotFound" });
  registry.catalogue.add(DEFINITION);
  const made = { metadata: key, size: 3 } as KubeObject; // The custom kind has this field.
  expect(await client.create(CUSTOM, made)).toMatchObject({
    kind: "Service",
    apiVersion: "example.com/v1",
    size: 3,
  });
  // The services of the core group are another kind.
  expect((await client.list(SERVICES)).items).toEqual([]);
  expect((await client.list(CUSTOM)).items).toHaveLength(1);
  const watch = client.watch(CUSTOM, { resourceVersion: "0" })[Symbol.asyncIterator]();
  expect(await watch.next()).toMatchObject({ value: { type: "ADDED", object: { size: 3 } } });
  registry.catalogue.remove(CUSTOM);
  expect(await watch.next()).toMatchObject({ done: true });
  await expect(client.list(CUSTOM)).rejects.toMatchObject({ reason: "NotFound" });
  await cluster.close();
});
