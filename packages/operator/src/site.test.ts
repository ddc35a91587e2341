/** Runs the first operator of docs/develop/operators.md against a cluster in memory. */
import { CONFIG_MAPS, DEPLOYMENTS, EVENTS } from "@sagong/api";
import type { Deployment } from "@sagong/api/gen/apps-v1";
import type { ConfigMap } from "@sagong/api/gen/core-v1";
import { CUSTOM_RESOURCE_DEFINITIONS } from "@sagong/api/kinds";
import { seededRandom, silentLogger, VirtualClock } from "@sagong/base";
import { serveCustomResources } from "@sagong/fixtures/custom-resources";
import {
  advanceClock,
  type MemoryCluster,
  openMemoryCluster,
  settle,
  advanceUntilSettled,
} from "@sagong/insight/fork";
import { afterEach, beforeEach, expect, it } from "vitest";
import { controller, type Instance, kind } from "./index.ts";
import { type RunningControllers, startControllers } from "./run/start-controllers.ts";

const Site = kind({
  group: "example.com",
  version: "v1",
  kind: "Site",
  spec: { title: "string", replicas: { type: "integer", default: 1, minimum: 0 } },
  columns: { Title: ".spec.title" },
});
type Site = Instance<typeof Site>;

const cleaned: string[] = [];
const runs: string[] = [];

const sites = controller(Site, {
  owns: ["ConfigMap", "Deployment", "Service"],
  async reconcile(site, { own, condition, event }) {
    runs.push(site.metadata.name ?? "");
    if (site.spec.title !== "bare") await own(settingsConfigMap(site));
    const web = await own(deployment(site));
    condition(
      "Ready",
      web.isReady,
      `${web.status?.readyReplicas ?? 0} of ${site.spec.replicas} pods`,
    );
    if (web.isReady) event("Published", site.spec.title);
    return web.isReady ? {} : { againAfter: "30s" };
  },
  async cleanup(site) {
    cleaned.push(site.metadata.name ?? "");
  },
});

function settingsConfigMap(site: Site): ConfigMap {
  return { kind: "ConfigMap", metadata: {}, data: { title: site.spec.title } };
}

function deployment(site: Site): Deployment {
  const labels = { site: site.metadata.name ?? "" };
  return {
    kind: "Deployment",
    metadata: {},
    spec: {
      replicas: site.spec.replicas,
      selector: { matchLabels: labels },
      template: { metadata: { labels }, spec: { containers: [{ name: "web", image: "nginx" }] } },
    },
  };
}

const clock = new VirtualClock();
let cluster: MemoryCluster;
let stopServing: () => Promise<void>;
let running: RunningControllers;

beforeEach(async () => {
  cluster = await openMemoryCluster({ clock });
  stopServing = serveCustomResources(cluster, clock);
  const { client } = cluster;
  await client.create(CUSTOM_RESOURCE_DEFINITIONS, Site.definition);
  await advanceClock(clock, 1_000);
  const parts = { client, clock, random: seededRandom(1), logger: silentLogger };
  running = startControllers([sites], { identity: "a" }, parts);
  await settle();
  runs.length = 0;
});

afterEach(async () => {
  await advanceUntilSettled(clock, running.close());
  await stopServing();
  await cluster.close();
});

const key = { namespace: "default", name: "docs" };
const readConditions = async (): Promise<unknown> => {
  const { status } = await cluster.client.get(Site, key);
  return status?.conditions?.map(({ type, status: is, message }) => `${type}=${is}: ${message}`);
};
const write = (title: string): Promise<Site> =>
  cluster.client.patch(Site, key, { spec: { title } }, { type: "merge" });
/** Reports the deployment's pods as started, as its controller and a node would. */
const startPods = async (): Promise<void> => {
  const counts = { replicas: 1, readyReplicas: 1, updatedReplicas: 1, availableReplicas: 1 };
  const status = { ...counts, observedGeneration: 1 };
  await cluster.client.patch(
    DEPLOYMENTS,
    key,
    { status },
    { type: "merge", subresource: "status" },
  );
  await settle();
};

async function createSite(title = "Docs"): Promise<void> {
  const site = { metadata: key, spec: { title } };
  await cluster.client.create(Site, site as Site); // The server adds the default of `replicas`.
  await settle();
}

it("reconciles a site in one run", async () => {
  await createSite();
  const settings = await cluster.client.get(CONFIG_MAPS, key);
  expect(settings.data).toEqual({ title: "Docs" });
  expect(settings.metadata).toMatchObject({
    labels: { "sagong.dev/controller": "sites.example.com" },
    ownerReferences: [{ kind: "Site", name: "docs", controller: true }],
  });
  expect(await readConditions()).toEqual(["Ready=False: 0 of 1 pods"]);
  expect(runs).toEqual(["docs"]);
});

it("runs again when an owned object changes, and then stays idle", async () => {
  await createSite();
  await startPods();
  expect(await readConditions()).toEqual(["Ready=True: 1 of 1 pods"]);
  const { items } = await cluster.client.list(EVENTS);
  expect(items.map(({ reason, message }) => `${reason}: ${message}`)).toEqual(["Published: Docs"]);
  expect(runs).toEqual(["docs", "docs"]);
  await advanceClock(clock, 3_600_000);
  expect(runs).toEqual(["docs", "docs", "docs"]); // Once more after the 30 s that the first run asked for.
});

it("reverts external changes to an owned object", async () => {
  await createSite();
  const change = { data: { title: "mine" } };
  await cluster.client.patch(CONFIG_MAPS, key, change, { type: "merge" });
  await settle();
  expect((await cluster.client.get(CONFIG_MAPS, key)).data).toEqual({ title: "Docs" });
});

it("deletes an object that the reconciler no longer declares, but only after a complete run", async () => {
  await createSite();
  await write("bare");
  await settle();
  expect((await cluster.client.list(CONFIG_MAPS)).items).toHaveLength(1);
  await startPods();
  expect((await cluster.client.list(CONFIG_MAPS)).items).toHaveLength(0);
});

it("reports an object that has another owner, and does not change it", async () => {
  await cluster.client.create(CONFIG_MAPS, { metadata: key, data: { title: "mine" } });
  await createSite();
  expect((await cluster.client.get(CONFIG_MAPS, key)).data).toEqual({ title: "mine" });
  expect(await readConditions()).toEqual([
    "Reconciling=True: ConfigMap default/docs exists and does not belong to Site default/docs",
  ]);
  await cluster.client.delete(CONFIG_MAPS, key);
  await advanceClock(clock, 60_000);
  expect(await readConditions()).toEqual(["Ready=False: 0 of 1 pods"]);
});

it("runs its cleanup before a deleted site is removed", async () => {
  await createSite();
  expect((await cluster.client.get(Site, key)).metadata.finalizers).toEqual([
    "sites.example.com/cleanup",
  ]);
  await cluster.client.delete(Site, key);
  await settle();
  expect(cleaned).toEqual(["docs"]);
  expect((await cluster.client.list(Site)).items).toEqual([]);
});
