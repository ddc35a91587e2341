import { ApiError, CONTROLLER_REVISIONS, DAEMON_SETS, keyOf, NODES, PODS } from "@sagong/api";
import type { ControllerRevision, DaemonSet } from "@sagong/api/gen/apps-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { ObjectClient } from "@sagong/client";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, describe, expect, it } from "vitest";
import { createUnreliableClient, type UnreliableClient } from "../testing/unreliable-client.ts";
import { nodeNameOf } from "./placement.ts";
import { DaemonSetController } from "./reconciler.ts";

let cluster: ControllerCluster;
let link: UnreliableClient;
afterEach(() => cluster.close());

const KEY = { namespace: "default", name: "agent" };

async function openCluster(nodes: readonly string[] = ["n1", "n2"]): Promise<void> {
  cluster = await openControllerCluster({
    controllers: (context, events) => [new DaemonSetController(context, events)],
    through: (client: ObjectClient) => (link = createUnreliableClient(client)),
    before: async (client) => {
      for (const name of nodes) await addNode(client, name);
    },
  });
}

/** Adds a node and removes its taints. A new node has a taint until it is ready. */
async function addNode(client: ObjectClient, name: string): Promise<void> {
  await client.create(NODES, { metadata: { name } });
  await client.patch(NODES, { name }, { spec: { taints: null } }, { type: "merge" });
}

function daemonSet(image: string): DaemonSet {
  return {
    metadata: KEY,
    spec: {
      selector: { matchLabels: { app: "agent" } },
      revisionHistoryLimit: 1,
      template: {
        metadata: { labels: { app: "agent" } },
        spec: { containers: [{ name: "c", image }] },
      },
    },
  };
}

const make = (image = "i:1"): Promise<DaemonSet> =>
  cluster.client.create(DAEMON_SETS, daemonSet(image));
const getDaemonSet = (): Promise<DaemonSet> => cluster.client.get(DAEMON_SETS, KEY);
const turnTo = (image: string): Promise<DaemonSet> => {
  const spec = { template: { spec: { containers: [{ name: "c", image }] } } };
  return cluster.client.patch(DAEMON_SETS, KEY, { spec }, { type: "strategic-merge" });
};
const listActivePods = async (): Promise<Pod[]> =>
  (await cluster.pods()).filter(({ metadata }) => metadata.deletionTimestamp === undefined);
const listImages = async (): Promise<(string | undefined)[]> =>
  (await listActivePods()).map(({ spec }) => spec?.containers[0]?.image);
const revisions = async (): Promise<readonly ControllerRevision[]> =>
  (await cluster.client.list(CONTROLLER_REVISIONS, { namespace: "default" })).items.toSorted(
    (a, b) => a.revision - b.revision,
  );

/** Simulates the nodes until the rollout is complete. */
async function rollOut(image: string): Promise<void> {
  await cluster.until(async () => {
    await cluster.finish();
    await cluster.markPodsReady();
    const { status, metadata } = await getDaemonSet();
    const isSeen = status?.observedGeneration === metadata.generation;
    const all = await listImages();
    return isSeen && all.length === 2 && all.every((one) => one === image);
  });
  await cluster.markPodsReady();
}

async function failPod(pod: Pod): Promise<void> {
  const options = { type: "merge", subresource: "status" } as const;
  await cluster.client.patch(PODS, keyOf(pod), { status: { phase: "Failed" } }, options);
}

describe("DaemonSetController", () => {
  it("creates a pod on each node, including nodes that join later", async () => {
    await openCluster();
    await make();
    await cluster.elapse(100);
    expect(new Set((await cluster.pods()).map(nodeNameOf))).toEqual(new Set(["n1", "n2"]));
    expect(await cluster.pods()).toHaveLength(2);
    await addNode(cluster.client, "n3");
    await cluster.elapse(100);
    await cluster.markPodsReady();
    await cluster.elapse(100);
    expect((await getDaemonSet()).status).toMatchObject({
      desiredNumberScheduled: 3,
      numberReady: 3,
    });
    const created = (await cluster.pods()).map(
      ({ metadata }) => `SuccessfulCreate: Created pod: ${metadata.name}`,
    );
    expect((await cluster.events()).toSorted()).toEqual(created.toSorted());
  });

  it("rolls out a template, and renumbers the old revision on a rollback", async () => {
    await openCluster();
    await make("i:1");
    await rollOut("i:1");
    await turnTo("i:2");
    await rollOut("i:2");
    const [first, second] = await revisions();
    expect([first?.revision, second?.revision]).toEqual([1, 2]);
    await cluster.client.patch(DAEMON_SETS, KEY, first?.data, { type: "strategic-merge" });
    await rollOut("i:1");
    expect((await revisions()).map(({ metadata }) => metadata.name)).toEqual([
      second?.metadata.name,
      first?.metadata.name,
    ]);
    await turnTo("i:3");
    await rollOut("i:3");
    await cluster.until(async () => (await revisions()).length === 2);
    expect((await revisions()).map(({ revision }) => revision)).toEqual([3, 4]);
  });

  it("backs off when it replaces a pod that keeps failing", async () => {
    await openCluster(["n1"]);
    await make();
    const seen = new Set<string | undefined>();
    const times: number[] = [];
    for (let i = 0; i < 4; i++) {
      let fresh: Pod | undefined;
      await cluster.until(async () => {
        fresh = (await listActivePods()).find(({ metadata }) => !seen.has(metadata.uid));
        return fresh !== undefined;
      });
      seen.add(fresh?.metadata.uid);
      times.push(cluster.clock.wallMs());
      if (fresh) await failPod(fresh);
    }
    const [first = 0, second = 0, third = 0, fourth = 0] = times;
    expect(second - first).toBeLessThan(500);
    expect(third - second).toBeGreaterThanOrEqual(900);
    expect(fourth - third).toBeGreaterThanOrEqual(1_900);
    expect((await cluster.events()).join()).toContain("FailedDaemonPod: Found failed daemon pod");
  });

  it("keeps an adopted pod that is not pinned to any node", async () => {
    await openCluster(["n1"]);
    const labels = { app: "agent" };
    await cluster.client.create(PODS, {
      metadata: { namespace: "default", name: "guest", labels },
      spec: { containers: [{ name: "c", image: "i" }] },
    });
    await make();
    await cluster.elapse(1_000);
    expect((await listActivePods()).map(({ metadata }) => metadata.name)).toContain("guest");
    expect(await listActivePods()).toHaveLength(2);
  });

  it("picks another revision name after a name collision", async () => {
    await openCluster();
    await make("i:1");
    await cluster.elapse(100);
    const [taken] = await revisions();
    await cluster.client.delete(DAEMON_SETS, KEY);
    await cluster.client.delete(CONTROLLER_REVISIONS, keyOf(taken ?? { metadata: {} }));
    const { name } = taken?.metadata ?? {};
    await cluster.client.create(CONTROLLER_REVISIONS, {
      metadata: { namespace: "default", name },
      data: { of: "another" },
      revision: 1,
    });
    await make("i:1");
    await cluster.elapse(100);
    expect((await getDaemonSet()).status?.collisionCount).toBe(1);
    expect(await revisions()).toHaveLength(2);
  });

  it("creates no duplicate pod when a response is lost and the informer lags", async () => {
    await openCluster(["n1"]);
    link.hold(PODS);
    link.loseAnswer("create", PODS);
    await make();
    await cluster.elapse(10_000);
    expect(await listActivePods()).toHaveLength(1);
    link.release();
    await cluster.elapse(100);
    expect(await listActivePods()).toHaveLength(1);
    expect((await getDaemonSet()).status?.currentNumberScheduled).toBe(1);
  });

  it("retries when the creation of a pod or revision is rejected", async () => {
    await openCluster(["n1"]);
    link.refuse("create", CONTROLLER_REVISIONS, new ApiError("Forbidden", "not now"));
    link.refuse("create", PODS, new ApiError("Forbidden", "exceeded quota"));
    await make();
    await cluster.elapse(1_000);
    expect(await listActivePods()).toHaveLength(1);
    expect(await cluster.events()).toContain("FailedCreate: Error creating: exceeded quota");
  });
});
