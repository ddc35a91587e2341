import { DEPLOYMENTS, HORIZONTAL_POD_AUTOSCALERS, PODS } from "@sagong/api";
import type { HorizontalPodAutoscalerStatus } from "@sagong/api/gen/autoscaling-v2";
import type { ObjectClient } from "@sagong/client";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, describe, expect, it } from "vitest";
import { DeploymentController } from "../deployment/reconciler.ts";
import { ReplicaSetController } from "../replica-set/reconciler.ts";
import { createUnreliableClient } from "../testing/unreliable-client.ts";
import { HorizontalPodAutoscalerController } from "./reconciler.ts";

let cluster: ControllerCluster;
afterEach(() => cluster.close());

/** Usage of each pod in thousandths of a CPU. Undefined: no metrics are served. */
let usedMilli: number | undefined;
/** Called once, while the controller is reading metrics. */
let meanwhile: (() => Promise<unknown>) | undefined;

const KEY = { namespace: "default", name: "web" };
const SELECTOR = { matchLabels: { app: "web" } };

/** A client of the API server that also serves the metrics set by the test. */
function clientWithMetrics(client: ObjectClient): ObjectClient {
  return {
    ...createUnreliableClient(client),
    list: async (resource, options) => {
      if (resource.group !== "metrics.k8s.io") return client.list(resource, options);
      const happens = meanwhile;
      meanwhile = undefined;
      await happens?.();
      const { items } = await client.list(PODS, options);
      const usage = { cpu: `${usedMilli}m`, memory: "1Mi" };
      const timestamp = new Date(cluster.clock.wallMs()).toISOString();
      const metrics = items.map(({ metadata: { name, namespace } }) => {
        const containers = [{ name: "c", usage }];
        return { metadata: { name, namespace }, timestamp, window: "15s", containers };
      });
      return { metadata: {}, items: (usedMilli === undefined ? [] : metrics) as never[] };
    },
  };
}

async function openCluster(replicas = 1): Promise<void> {
  usedMilli = undefined;
  cluster = await openControllerCluster({
    through: clientWithMetrics,
    controllers: (context, events) => [
      new DeploymentController(context, events),
      new ReplicaSetController(context, events),
      new HorizontalPodAutoscalerController(context, events),
    ],
  });
  const resources = { requests: { cpu: "100m" } };
  await cluster.client.create(DEPLOYMENTS, {
    metadata: KEY,
    spec: {
      replicas,
      selector: SELECTOR,
      template: {
        metadata: { labels: SELECTOR.matchLabels },
        spec: { containers: [{ name: "c", image: "i", resources }] },
      },
    },
  });
  await cluster.until(async () => (await cluster.pods()).length === replicas);
  await markPodsReady();
}

/** Marks the pods as ready and sets their start time, as a node does. */
async function markPodsReady(): Promise<void> {
  await cluster.markPodsReady();
  const startTime = new Date(cluster.clock.wallMs()).toISOString();
  for (const { metadata, status } of await cluster.pods()) {
    if (status?.startTime !== undefined) continue;
    const key = { namespace: "default", name: metadata.name ?? "" };
    const patch = { status: { startTime } };
    await cluster.client.patch(PODS, key, patch, { type: "merge", subresource: "status" });
  }
}

async function autoscale(name = "web", target = "web"): Promise<void> {
  const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: target };
  const resource = { name: "cpu", target: { type: "Utilization", averageUtilization: 50 } };
  await cluster.client.create(HORIZONTAL_POD_AUTOSCALERS, {
    metadata: { namespace: "default", name },
    spec: { scaleTargetRef, maxReplicas: 6, metrics: [{ type: "Resource", resource }] },
  });
}

const status = async (): Promise<HorizontalPodAutoscalerStatus | undefined> =>
  (await cluster.client.get(HORIZONTAL_POD_AUTOSCALERS, KEY)).status;
const getReplicas = async () => (await cluster.client.get(DEPLOYMENTS, KEY)).spec?.replicas;
const listConditionReasons = async () =>
  (await status())?.conditions?.map((one) => `${one.type}=${one.status} ${one.reason}`);

describe("HorizontalPodAutoscalerController", () => {
  it("scales a busy deployment to its maximum, and scales it down five minutes after the load ends", async () => {
    await openCluster();
    await cluster.elapse(60_000);
    usedMilli = 200;
    await autoscale();
    await cluster.until(async () => (await getReplicas()) === 4);
    await cluster.elapse(100);
    expect(await status()).toMatchObject({
      currentReplicas: 1,
      desiredReplicas: 4,
      currentMetrics: [{ resource: { name: "cpu", current: { averageUtilization: 200 } } }],
      lastScaleTime: expect.any(String) as string,
    });
    await markPodsReady();
    await cluster.until(async () => (await getReplicas()) === 6);
    await markPodsReady();
    await cluster.elapse(60_000);
    expect(await listConditionReasons()).toEqual([
      "AbleToScale=True ReadyForNewScale",
      "ScalingActive=True ValidMetricFound",
      "ScalingLimited=True TooManyReplicas",
      "ScaledToZero=False NotScaledToZero",
    ]);
    usedMilli = 5;
    await cluster.elapse(270_000);
    expect(await getReplicas()).toBe(6);
    expect(await listConditionReasons()).toContain("AbleToScale=True ScaleDownStabilized");
    await cluster.until(async () => (await getReplicas()) === 1);
    const above = "cpu resource utilization (percentage of request) above target";
    expect(await cluster.events()).toEqual(
      expect.arrayContaining([
        `SuccessfulRescale: New size: 4; reason: ${above}`,
        `SuccessfulRescale: New size: 6; reason: ${above}`,
        "SuccessfulRescale: New size: 1; reason: All metrics below target",
      ]),
    );
  });

  it("reports why it cannot scale, and scales when the cause is fixed", async () => {
    await openCluster();
    await autoscale("web", "later");
    await cluster.until(
      async () => (await listConditionReasons())?.[0] === "AbleToScale=False FailedGetScale",
    );
    expect((await status())?.conditions?.[0]?.message).toBe(
      `the HPA controller was unable to get the target's current scale: deployments.apps "later" not found`,
    );
    const spec = { scaleTargetRef: { name: "web" } };
    await cluster.client.patch(HORIZONTAL_POD_AUTOSCALERS, KEY, { spec }, { type: "merge" });
    await cluster.until(
      async () =>
        (await listConditionReasons())?.[1] === "ScalingActive=False FailedGetResourceMetric",
    );
    expect((await status())?.conditions?.[1]?.message).toContain("no metrics returned");
    usedMilli = 100;
    await cluster.until(async () => (await getReplicas()) === 2);
  });

  it("does not undo a scale to zero that happens while it reads metrics", async () => {
    await openCluster();
    await cluster.elapse(60_000);
    usedMilli = 200;
    const none = { spec: { replicas: 0 } };
    meanwhile = () => cluster.client.patch(DEPLOYMENTS, KEY, none, { type: "merge" });
    await autoscale();
    await cluster.until(
      async () => (await listConditionReasons())?.[1] === "ScalingActive=False ScalingDisabled",
    );
    expect(await getReplicas()).toBe(0);
    expect(await cluster.events()).toEqual(
      expect.not.arrayContaining([expect.stringContaining("Rescale")]),
    );
  });

  it("does not scale while two autoscalers have the same target", async () => {
    await openCluster();
    await cluster.elapse(60_000);
    usedMilli = 200;
    await autoscale("other");
    await autoscale();
    await cluster.until(
      async () => (await listConditionReasons())?.[1] === "ScalingActive=False AmbiguousSelector",
    );
    const now = await getReplicas();
    await cluster.elapse(60_000);
    expect(await getReplicas()).toBe(now);
    await cluster.client.delete(HORIZONTAL_POD_AUTOSCALERS, { ...KEY, name: "other" });
    await cluster.until(
      async () => (await listConditionReasons())?.[1] === "ScalingActive=True ValidMetricFound",
    );
  });

  it("has no timer without autoscalers", async () => {
    await openCluster();
    await cluster.elapse(200_000); // Now the API server's next timer is later than that of an autoscaler.
    const idle = cluster.clock.nextAtMs();
    await autoscale();
    await cluster.elapse(1_000);
    expect(cluster.clock.nextAtMs()).not.toBe(idle);
    await cluster.client.delete(HORIZONTAL_POD_AUTOSCALERS, KEY);
    await cluster.elapse(1_000);
    expect(cluster.clock.nextAtMs()).toBe(idle);
  });
});
