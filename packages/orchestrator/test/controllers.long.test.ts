/**
 * Tests installing operators in a test cluster, running them with their own permissions, and
 * waiting for them.
 */
import { controller, kind } from "@sagong/operator";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import { type Cluster, startCluster } from "../src/testing/index.ts";

const Site = kind({
  group: "example.com",
  version: "v1",
  kind: "Site",
  spec: { title: "string", replicas: { type: "integer", default: 1, minimum: 0 } },
  versions: {
    v1beta1: {
      spec: { text: "string", replicas: "integer?" },
      up: ({ text, replicas = 1 }) => ({ title: text, replicas }),
      down: ({ title, replicas }) => ({ text: title, replicas }),
    },
  },
});

const sites = controller(Site, {
  mutate: (site) => ({ ...site, spec: { ...site.spec, title: site.spec.title.trim() } }),
  validate: ({ spec: { title } }) => (title === "" ? "title: expected a text" : undefined),
  owns: ["ConfigMap", "Deployment"],
  async reconcile(site, { own, condition, read }) {
    const labels = { site: site.metadata.name ?? "" };
    await own({ kind: "ConfigMap", data: { title: site.spec.title } });
    const web = await own({
      kind: "Deployment",
      spec: {
        replicas: site.spec.replicas,
        selector: { matchLabels: labels },
        template: {
          metadata: { labels },
          spec: { containers: [{ name: "web", image: "none", command: ["sleep", "1000"] }] },
        },
      },
    });
    if (site.spec.title === "secret") await read("Secret", "any");
    condition("Ready", web.isReady, `${web.status?.readyReplicas ?? 0} of ${site.spec.replicas}`);
  },
});

let cluster: Cluster;
beforeAll(async () => {
  cluster = await startCluster({ controllers: [sites] });
});
afterAll(() => cluster.stop());

const PATIENT = { timeoutMs: 25_000 };
const site = (name: string, title: string): object => ({
  apiVersion: Site.apiVersion,
  kind: "Site",
  metadata: { name },
  spec: { title },
});

it("settled() waits until the controllers have reconciled all objects", async () => {
  await cluster.apply(site("docs", "Docs"));
  await cluster.settled(PATIENT);
  const { status } = await cluster.client.resource(Site).get("docs");
  expect(status?.conditions).toMatchObject([{ type: "Ready", status: "True", message: "1 of 1" }]);
  expect((await cluster.client.configMaps.get("docs")).data).toEqual({ title: "Docs" });
});

it("settled() says why a controller fails", async () => {
  await cluster.apply(site("wrong", "secret"));
  // The reason is known only after the controller's first run.
  await vi.waitFor(() =>
    expect(cluster.settled({ timeoutMs: 100 })).rejects.toThrow(
      'read(): the controller does not read Secret: add "Secret" to reads',
    ),
  );
});

it("webhooks validate and mutate objects before they are stored", async () => {
  await expect(cluster.apply(site("empty", " "))).rejects.toThrow(
    'admission webhook "sites.example.com" denied the request: title: expected a text',
  );
});

it("objects can be read and written in older versions", async () => {
  const old = { apiVersion: "example.com/v1beta1", kind: "Site", plural: "sites" };
  const metadata = { name: "old" };
  await cluster.apply({
    apiVersion: old.apiVersion,
    kind: "Site",
    metadata,
    spec: { text: "Old" },
  });
  expect((await cluster.client.resource(Site).get("old")).spec).toEqual({
    title: "Old",
    replicas: 1,
  });
  const read = await cluster.client.resource(old).get("old");
  expect(read).toMatchObject({ spec: { text: "Old", replicas: 1 } });
});
