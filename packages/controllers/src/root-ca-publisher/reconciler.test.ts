import { CONFIG_MAPS, NAMESPACES } from "@sagong/api";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { RootCaPublisher } from "./reconciler.ts";

const ROOT_CA = "-----BEGIN CERTIFICATE-----\n";
let rootCa = ROOT_CA;
const KEY = { namespace: "default", name: "kube-root-ca.crt" };

let cluster: ControllerCluster;
beforeEach(async () => {
  rootCa = ROOT_CA;
  cluster = await openControllerCluster({
    controllers: (context) => [new RootCaPublisher(context, { rootCa: () => rootCa })],
  });
  await cluster.elapse(100);
});
afterEach(() => cluster.close());

const getData = async () => (await cluster.client.get(CONFIG_MAPS, KEY)).data;

describe("RootCaPublisher", () => {
  it("publishes the certificate in existing and new namespaces", async () => {
    await cluster.client.create(NAMESPACES, { metadata: { name: "later" } });
    await cluster.elapse(100);
    const { items } = await cluster.client.list(CONFIG_MAPS);
    expect(items.map(({ metadata, data: content }) => [metadata.namespace, content])).toEqual([
      ["default", { "ca.crt": ROOT_CA }],
      ["later", { "ca.crt": ROOT_CA }],
    ]);
    expect(items[0]?.metadata.annotations?.["kubernetes.io/description"]).toContain("CA bundle");
  });

  it("restores a deleted or changed config map, and keeps its labels", async () => {
    await cluster.client.delete(CONFIG_MAPS, KEY);
    await cluster.elapse(100);
    expect(await getData()).toEqual({ "ca.crt": ROOT_CA });
    const patch = { metadata: { labels: { a: "1" } }, data: { "ca.crt": "other", more: "x" } };
    await cluster.client.patch(CONFIG_MAPS, KEY, patch, { type: "merge" });
    await cluster.elapse(100);
    expect(await getData()).toEqual({ "ca.crt": ROOT_CA });
    expect((await cluster.client.get(CONFIG_MAPS, KEY)).metadata.labels).toEqual({ a: "1" });
  });

  it("publishes a renewed certificate within a day", async () => {
    rootCa = `${ROOT_CA}renewed`;
    await cluster.elapse(86_400_000);
    expect(await getData()).toEqual({ "ca.crt": rootCa });
  });

  it("skips terminating namespaces", async () => {
    await cluster.client.create(NAMESPACES, { metadata: { name: "going" } });
    await cluster.elapse(100);
    await cluster.client.delete(NAMESPACES, { name: "going" });
    await cluster.client.delete(CONFIG_MAPS, { ...KEY, namespace: "going" });
    await cluster.elapse(10_000);
    const { items } = await cluster.client.list(CONFIG_MAPS, { namespace: "going" });
    expect(items).toEqual([]);
  });
});
