import {
  DEPLOYMENTS,
  EVENTS,
  HORIZONTAL_POD_AUTOSCALERS,
  NETWORK_POLICIES,
  SERVICES,
} from "@sagong/api";
import { IDLE_TIMEOUT, ON_DEMAND, SERVICE_IN_USE } from "@sagong/api/extensions";
import type { HorizontalPodAutoscalerSpec } from "@sagong/api/gen/autoscaling-v2";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, beforeEach, expect, it } from "vitest";
import { HorizontalPodAutoscalerController } from "./reconciler.ts";

const KEY = { namespace: "default", name: "web" };
const LABELS = { app: "web" };
const MERGE = { type: "merge" } as const;
let cluster: ControllerCluster;
afterEach(() => cluster.close());

beforeEach(async () => {
  cluster = await openControllerCluster({
    controllers: (context, events) => [new HorizontalPodAutoscalerController(context, events)],
  });
  const { client } = cluster;
  const containers = [{ name: "c", image: "i" }];
  await client.create(DEPLOYMENTS, {
    metadata: KEY,
    spec: {
      selector: { matchLabels: LABELS },
      template: { metadata: { labels: LABELS }, spec: { containers } },
    },
  });
  await client.create(SERVICES, {
    metadata: KEY,
    spec: { selector: LABELS, ports: [{ port: 80 }] },
  });
});

async function autoscale(spec: Partial<HorizontalPodAutoscalerSpec> = {}): Promise<void> {
  const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "web" };
  await cluster.client.create(HORIZONTAL_POD_AUTOSCALERS, {
    metadata: { ...KEY, annotations: { [IDLE_TIMEOUT]: "1m" } },
    spec: { scaleTargetRef, minReplicas: 0, maxReplicas: 3, ...spec },
  });
}

/** Reports the use of the Service, as a proxy does. */
async function reportTraffic(name: string): Promise<void> {
  const lastTimestamp = new Date(cluster.clock.wallMs()).toISOString().replace(/\.\d+/, "");
  await cluster.client.create(EVENTS, {
    metadata: { namespace: "default", name },
    involvedObject: { apiVersion: "v1", kind: "Service", ...KEY },
    reason: SERVICE_IN_USE,
    lastTimestamp,
  });
}

const getReplicas = async () => (await cluster.client.get(DEPLOYMENTS, KEY)).spec?.replicas;
const mark = async () =>
  (await cluster.client.get(SERVICES, KEY)).metadata.annotations?.[ON_DEMAND];

it("a workload stops after the idle timeout, and starts when its Service is used", async () => {
  await autoscale();
  await cluster.until(async () => (await mark()) === "web");
  await cluster.elapse(50_000);
  await reportTraffic("first");
  await cluster.elapse(50_000);
  expect(await getReplicas()).toBe(1);
  await cluster.until(async () => (await getReplicas()) === 0);
  await cluster.elapse(200_000);
  expect(await getReplicas()).toBe(0);
  await reportTraffic("second");
  await cluster.elapse(1_000);
  expect(await getReplicas()).toBe(1);
});

it("a higher minReplicas starts a workload that the autoscaler stopped, but not one that a user stopped", async () => {
  await autoscale();
  await cluster.elapse(100_000);
  expect(await getReplicas()).toBe(0);
  await cluster.client.patch(HORIZONTAL_POD_AUTOSCALERS, KEY, { spec: { minReplicas: 2 } }, MERGE);
  await cluster.elapse(1_000);
  expect(await getReplicas()).toBe(2);
  const { status } = await cluster.client.get(HORIZONTAL_POD_AUTOSCALERS, KEY);
  expect(status?.observedGeneration).toBe(2);
  await cluster.client.patch(DEPLOYMENTS, KEY, { spec: { replicas: 0 } }, MERGE);
  await cluster.elapse(30_000);
  expect(await getReplicas()).toBe(0);
});

it("the on-demand mark is removed when the autoscaler is deleted or minReplicas is not 0", async () => {
  await autoscale();
  await cluster.until(async () => (await mark()) === "web");
  await cluster.client.patch(HORIZONTAL_POD_AUTOSCALERS, KEY, { spec: { minReplicas: 1 } }, MERGE);
  await cluster.until(async () => (await mark()) === undefined);
  await cluster.client.patch(HORIZONTAL_POD_AUTOSCALERS, KEY, { spec: { minReplicas: 0 } }, MERGE);
  await cluster.until(async () => (await mark()) === "web");
  await cluster.client.delete(HORIZONTAL_POD_AUTOSCALERS, KEY);
  await cluster.until(async () => (await mark()) === undefined);
});

it("a workload with a network policy or unobservable traffic keeps one pod", async () => {
  await cluster.client.create(NETWORK_POLICIES, {
    metadata: KEY,
    spec: { podSelector: { matchLabels: LABELS }, policyTypes: ["Ingress"] },
  });
  await autoscale();
  await cluster.elapse(200_000);
  expect(await getReplicas()).toBe(1);
  expect(await mark()).toBeUndefined();
  await cluster.client.delete(NETWORK_POLICIES, KEY);
  await cluster.client.patch(
    SERVICES,
    KEY,
    { spec: { ports: [{ port: 80, protocol: "UDP" }] } },
    MERGE,
  );
  await cluster.elapse(200_000);
  expect(await getReplicas()).toBe(1);
  await cluster.client.patch(SERVICES, KEY, { spec: { ports: [{ port: 80 }] } }, MERGE);
  await cluster.until(async () => (await getReplicas()) === 0);
});

it("an invalid idle timeout is rejected", async () => {
  await autoscale();
  const annotations = { [IDLE_TIMEOUT]: "soon" };
  await expect(
    cluster.client.patch(HORIZONTAL_POD_AUTOSCALERS, KEY, { metadata: { annotations } }, MERGE),
  ).rejects.toThrow(
    'metadata.annotations[sagong.dev/idle-timeout]: Invalid value: "soon": must be a duration of at least 10s, such as 10m',
  );
});
