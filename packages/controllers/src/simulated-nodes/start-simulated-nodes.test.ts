import { ifFound, LEASES, NAMESPACES, NODES, PODS, type Stored } from "@sagong/api";
import type { Pod, PodSpec } from "@sagong/api/gen/core-v1";
import { isReady } from "@sagong/api/types";
import { silentLogger } from "@sagong/base";
import type { RunningComponent } from "@sagong/client/controller";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { advanceUntilSettled } from "@sagong/insight/fork";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { PodAddresses } from "./addresses.ts";
import type { SimulatedNodeSettings } from "./node-object.ts";
import { SIMULATE } from "./pod-status.ts";
import { startSimulatedNodes } from "./start-simulated-nodes.ts";

const STATUS = { type: "strategic-merge", subresource: "status" } as const;
const FIRST = { name: "simulated-1" };

let cluster: ControllerCluster;
let nodes: RunningComponent | undefined;

async function restart(settings: SimulatedNodeSettings): Promise<void> {
  const { client, clock } = cluster;
  await nodes?.close();
  const started = startSimulatedNodes({ ...settings, client, clock, logger: silentLogger });
  nodes = await advanceUntilSettled(clock, started);
  await cluster.elapse(100);
}

beforeEach(async () => {
  cluster = await openControllerCluster({ controllers: () => [] });
  const metadata = { name: "kube-node-lease" };
  if (!(await ifFound(cluster.client.get(NAMESPACES, metadata))))
    await cluster.client.create(NAMESPACES, { metadata });
  await restart({ count: 2 });
});
afterEach(async () => {
  await nodes?.close();
  await cluster.close();
});

async function readPod(name: string): Promise<Stored<Pod>> {
  await cluster.elapse(100);
  return cluster.client.get(PODS, { namespace: "default", name });
}

async function createPod(
  name: string,
  spec: Partial<PodSpec> = {},
  metadata: Pod["metadata"] = {},
): Promise<Stored<Pod>> {
  await cluster.client.create(PODS, {
    metadata: { namespace: "default", name, ...metadata },
    spec: { nodeName: FIRST.name, containers: [{ name: "main", image: "a" }], ...spec },
  });
  return readPod(name);
}

async function patchPod(name: string, patch: Partial<Record<keyof Pod, object>>): Promise<Pod> {
  const options = patch.status ? STATUS : { type: STATUS.type };
  await cluster.client.patch(PODS, { namespace: "default", name }, patch, options);
  return readPod(name);
}

async function setNodeReady(status: string, reason: string): Promise<void> {
  const conditions = [{ type: "Ready", status, reason }];
  await cluster.client.patch(NODES, FIRST, { status: { conditions } }, STATUS);
}

describe("simulated nodes", () => {
  it("renew their leases", async () => {
    await cluster.elapse(60_000);
    const { items } = await cluster.client.list(LEASES, { namespace: "kube-node-lease" });
    const ages = items.map(
      ({ spec }) => cluster.clock.wallMs() - Date.parse(spec?.renewTime ?? ""),
    );
    expect(ages.map((ageMs) => ageMs <= 10_000)).toEqual([true, true]);
  });

  it("take new settings at a restart, and keep the labels of others", async () => {
    const taints = [{ key: "old", effect: "NoSchedule" }];
    await restart({ count: 2, labels: { old: "1" }, taints, capacity: { "example.com/gpu": "1" } });
    await cluster.client.patch(
      NODES,
      FIRST,
      { metadata: { labels: { mine: "1" } } },
      { type: "merge" },
    );
    await createPod("lost", { nodeName: "simulated-2" });
    const kept = await createPod("kept");
    await restart({ count: 1, capacity: { cpu: "2" } });
    const { items } = await cluster.client.list(NODES);
    expect(items).toMatchObject([
      { metadata: { labels: { mine: "1" } }, status: { allocatable: { cpu: "2", pods: "110" } } },
    ]);
    expect(items[0]?.metadata.labels).not.toHaveProperty("old");
    expect(items[0]?.spec?.taints ?? []).not.toContainEqual(taints[0]);
    expect(items[0]?.status?.capacity).not.toHaveProperty(["example.com/gpu"]);
    expect(await cluster.pods()).toEqual([kept]);
    expect((await createPod("next")).status?.podIP).not.toBe(kept.status?.podIP);
  });

  it("do not take over another node of the same name", async () => {
    await cluster.client.create(NODES, { metadata: { name: "simulated-3" } });
    await expect(restart({ count: 3 })).rejects.toThrow("node simulated-3 exists");
    expect((await createPod("a", { nodeName: "simulated-3" })).status?.phase).toBe("Pending");
  });

  it("start no pods while a test keeps them unready", async () => {
    await setNodeReady("False", "Test");
    await createPod("a");
    await cluster.elapse(30_000);
    expect((await readPod("a")).status?.phase).toBe("Pending");
    await setNodeReady("True", "Test");
    expect(isReady(await readPod("a"))).toBe(true);
  });

  it("recover with their pods after missed heartbeats", async () => {
    await createPod("a");
    await setNodeReady("Unknown", "NodeStatusUnknown");
    await patchPod("a", { status: { conditions: [{ type: "Ready", status: "False" }] } });
    await cluster.elapse(3_000);
    expect(isReady(await readPod("a"))).toBe(true);
  });
});

describe("simulated pods", () => {
  it("report init containers, sidecars and a new image", async () => {
    const initContainers = [
      { name: "init", image: "a" },
      { name: "sidecar", image: "a", restartPolicy: "Always" },
    ];
    expect((await createPod("a", { initContainers })).status).toMatchObject({
      phase: "Running",
      podIP: "240.0.4.2",
      hostIP: "240.0.4.1",
      initContainerStatuses: [{ state: { terminated: { exitCode: 0 } } }, { started: true }],
    });
    const changed = await patchPod("a", { spec: { containers: [{ name: "main", image: "b" }] } });
    expect(changed.status).toMatchObject({
      observedGeneration: 2,
      containerStatuses: [{ image: "b", ready: true }],
    });
  });

  it("follow their readiness gates", async () => {
    const type = "example.com/open";
    expect(isReady(await createPod("a", { readinessGates: [{ conditionType: type }] }))).toBe(
      false,
    );
    for (const status of ["True", "False"]) {
      const pod = await patchPod("a", { status: { conditions: [{ type, status }] } });
      expect(isReady(pod)).toBe(status === "True");
    }
  });

  it.each([
    ["unready", "Always", "Running", { running: {} }],
    ["succeeded", "OnFailure", "Succeeded", { terminated: { exitCode: 0 } }],
    ["failed", "Never", "Failed", { terminated: { exitCode: 1 } }],
    ["failed", "Always", "Running", { waiting: { reason: "CrashLoopBackOff" } }],
    [
      "typo",
      "Never",
      "Running",
      { waiting: { message: expect.stringContaining('"typo": expected') } },
    ],
  ])("follow the annotation %s with the policy %s", async (value, restartPolicy, phase, state) => {
    await createPod("a", { restartPolicy });
    const pod = await patchPod("a", { metadata: { annotations: { [SIMULATE]: value } } });
    expect(pod.status).toMatchObject({ phase, containerStatuses: [{ state }] });
    expect(isReady(pod)).toBe(false);
  });

  it("become ready when the annotation is removed", async () => {
    expect(isReady(await createPod("a", {}, { annotations: { [SIMULATE]: "failed" } }))).toBe(
      false,
    );
    const pod = await patchPod("a", { metadata: { annotations: { [SIMULATE]: null } } });
    expect(isReady(pod)).toBe(true);
  });

  it("keep a status that a test has written, also after a restart", async () => {
    await createPod("a");
    await patchPod("a", { status: { conditions: [{ type: "Ready", status: "False" }] } });
    await patchPod("a", { metadata: { labels: { other: "change" } } });
    await restart({ count: 2 });
    await cluster.elapse(30_000);
    expect(isReady(await readPod("a"))).toBe(false);
  });

  it("end when they are deleted", async () => {
    await createPod("plain");
    await createPod("held", {}, { finalizers: ["example.com/hold"] });
    for (const name of ["plain", "held"])
      await cluster.client.delete(PODS, { namespace: "default", name });
    await cluster.elapse(100);
    expect(await cluster.pods()).toMatchObject([
      { metadata: { name: "held", deletionGracePeriodSeconds: 0 }, status: { phase: "Failed" } },
    ]);
  });

  it("share no address, and reuse released ones", () => {
    const addresses = new PodAddresses();
    const all = Array.from({ length: 1_021 }, (_, i) => addresses.assign(`uid-${i}`, 10_000));
    expect(new Set(all).size).toBe(all.length);
    expect(() => addresses.assign("more", 10_000)).toThrow("no address is left in 240.156.64.0/22");
    addresses.release("uid-7");
    expect(addresses.assign("more", 10_000)).toBe(all[7]);
  });
});
