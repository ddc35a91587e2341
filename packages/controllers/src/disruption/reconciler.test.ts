import { DEPLOYMENTS, keyOf, POD_DISRUPTION_BUDGETS, PODS } from "@sagong/api";
import type { PodDisruptionBudgetStatus } from "@sagong/api/gen/policy-v1";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, describe, expect, it } from "vitest";
import { DeploymentController } from "../deployment/reconciler.ts";
import { ReplicaSetController } from "../replica-set/reconciler.ts";
import { DisruptionController } from "./reconciler.ts";

let cluster: ControllerCluster;
afterEach(() => cluster.close());

const KEY = { namespace: "default", name: "web" };
const SELECTOR = { matchLabels: { app: "web" } };

/** Creates a deployment of four pods, and a budget that allows one of them to be unavailable. */
async function createDeploymentAndBudget(): Promise<void> {
  cluster = await openControllerCluster({
    controllers: (context, events) => [
      new DeploymentController(context, events),
      new ReplicaSetController(context, events),
      new DisruptionController(context, events),
    ],
  });
  await cluster.client.create(DEPLOYMENTS, {
    metadata: KEY,
    spec: {
      replicas: 4,
      selector: SELECTOR,
      template: {
        metadata: { labels: SELECTOR.matchLabels },
        spec: { containers: [{ name: "c", image: "i" }] },
      },
    },
  });
  const spec = { maxUnavailable: 1, selector: SELECTOR };
  await cluster.client.create(POD_DISRUPTION_BUDGETS, { metadata: KEY, spec });
  await cluster.until(async () => (await cluster.pods()).length === 4);
  await cluster.markPodsReady();
  await cluster.until(async () => (await status())?.disruptionsAllowed === 1);
}

const status = async (): Promise<PodDisruptionBudgetStatus | undefined> =>
  (await cluster.client.get(POD_DISRUPTION_BUDGETS, KEY)).status;

describe("DisruptionController", () => {
  it("uses the deployment's scale, and follows its changes", async () => {
    await createDeploymentAndBudget();
    expect(await status()).toMatchObject({ expectedPods: 4, desiredHealthy: 3, currentHealthy: 4 });
    const spec = { replicas: 6 };
    await cluster.client.patch(DEPLOYMENTS, KEY, { spec }, { type: "merge" });
    await cluster.until(async () => (await status())?.expectedPods === 6);
    await cluster.elapse(100);
    expect(await status()).toMatchObject({ desiredHealthy: 5, disruptionsAllowed: 0 });
  });

  it("allows the next eviction when the evicted pod's replacement is ready", async () => {
    await createDeploymentAndBudget();
    const [first, second] = await cluster.pods();
    if (!first || !second) throw new Error("pods are missing");
    const evict = (pod: typeof first) =>
      cluster.client.createSubresource(PODS, keyOf(pod), "eviction", { metadata: pod.metadata });
    await evict(first);
    await expect(evict(second)).rejects.toMatchObject({ reason: "TooManyRequests" });
    await cluster.finish();
    await cluster.until(async () => (await cluster.pods()).length === 4);
    await expect(evict(second)).rejects.toMatchObject({ reason: "TooManyRequests" });
    await cluster.markPodsReady();
    await cluster.until(async () => (await status())?.disruptionsAllowed === 1);
    await evict(second);
  });

  it("reports unmanaged pods when the budget needs a controller's scale", async () => {
    await createDeploymentAndBudget();
    const metadata = { ...KEY, name: "bare", labels: SELECTOR.matchLabels };
    const spec = { containers: [{ name: "c", image: "i" }] };
    await cluster.client.create(PODS, { metadata, spec });
    await cluster.until(async () =>
      (await cluster.events()).some((text) => text.startsWith("UnmanagedPods: ")),
    );
    expect((await status())?.expectedPods).toBe(4);
  });

  it("restores an allowed disruption if the pod is not deleted within two minutes", async () => {
    await createDeploymentAndBudget();
    const [pod] = await cluster.pods();
    const disruptedPods = {
      [pod?.metadata.name ?? ""]: new Date(cluster.clock.wallMs())
        .toISOString()
        .replace(/\.\d+/, ""),
    };
    const taken = { status: { disruptionsAllowed: 0, disruptedPods } };
    const how = { type: "merge", subresource: "status" } as const;
    await cluster.client.patch(POD_DISRUPTION_BUDGETS, KEY, taken, how);
    await cluster.elapse(110_000);
    expect(await status()).toMatchObject({ disruptionsAllowed: 0, disruptedPods });
    await cluster.elapse(11_000);
    expect((await status())?.disruptedPods).toBeUndefined();
    expect((await status())?.disruptionsAllowed).toBe(1);
  });
});
