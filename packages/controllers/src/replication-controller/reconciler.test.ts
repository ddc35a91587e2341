import { keyOf, PODS, REPLICATION_CONTROLLERS } from "@sagong/api";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, expect, it } from "vitest";
import { ReplicationManager } from "./reconciler.ts";

let cluster: ControllerCluster;
afterEach(() => cluster.close());

const KEY = { namespace: "default", name: "web" };
const spec = { containers: [{ name: "c", image: "i" }] };

it("a replication controller maintains, adopts and counts its pods", async () => {
  cluster = await openControllerCluster({
    controllers: (context, events) => [new ReplicationManager(context, events)],
  });
  const labels = { app: "web" };
  await cluster.client.create(PODS, { metadata: { ...KEY, name: "orphan", labels }, spec });
  await cluster.client.create(PODS, { metadata: { ...KEY, name: "other" }, spec });
  await cluster.client.create(REPLICATION_CONTROLLERS, {
    metadata: KEY,
    spec: { replicas: 3, template: { metadata: { labels }, spec } },
  });
  const listOwnedPods = async () =>
    (await cluster.pods()).filter(({ metadata }) => {
      const [owner] = metadata.ownerReferences ?? [];
      const isGoing = metadata.deletionTimestamp !== undefined;
      return owner?.kind === "ReplicationController" && owner.name === "web" && !isGoing;
    });
  await cluster.until(async () => (await listOwnedPods()).length === 3);
  expect((await listOwnedPods()).map(({ metadata }) => metadata.name)).toContain("orphan");
  await cluster.markPodsReady(await listOwnedPods());
  const status = async () => (await cluster.client.get(REPLICATION_CONTROLLERS, KEY)).status;
  await cluster.until(async () => (await status())?.readyReplicas === 3);
  expect(await status()).toEqual({
    replicas: 3,
    fullyLabeledReplicas: 3,
    readyReplicas: 3,
    availableReplicas: 3,
    observedGeneration: 1,
  });

  const [first] = await listOwnedPods();
  if (!first) throw new Error("the pod is missing");
  await cluster.client.delete(PODS, keyOf(first));
  await cluster.until(async () => (await listOwnedPods()).length === 3);
  const fewer = { spec: { replicas: 1 } };
  await cluster.client.patch(REPLICATION_CONTROLLERS, KEY, fewer, { type: "merge" });
  await cluster.until(async () => (await listOwnedPods()).length === 1);
});
