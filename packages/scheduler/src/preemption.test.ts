import { POD_DISRUPTION_BUDGETS, PODS, PRIORITY_CLASSES } from "@sagong/api";
import {
  advanceUntil,
  conditionOf,
  isBound,
  NAMESPACE,
  SchedulerRig,
  interceptBindings,
} from "@sagong/fixtures/scheduler-rig";
import { afterEach, beforeEach, describe, expect, it } from "vitest";

describe("preemption", () => {
  let rig: SchedulerRig;
  beforeEach(async () => {
    rig = await SchedulerRig.open();
  });
  afterEach(() => rig.close());

  it("a higher-priority pod replaces a lower-priority one on a full node", async () => {
    await rig.createNode("node-1", { allocatable: { cpu: "1", memory: "4Gi", pods: "10" } });
    for (const [name, value] of Object.entries({ urgent: 100, high: 99 })) {
      await rig.client.create(PRIORITY_CLASSES, { metadata: { name }, value });
    }
    rig.start();
    await rig.createPod("small", { requests: { cpu: "100m" } });
    await rig.createPod("lesser", { requests: { cpu: "800m" } });
    await rig.waitForPod("lesser", isBound);
    const { metadata } = await rig.createPod("urgent", {
      requests: { cpu: "800m" },
      spec: { priorityClassName: "urgent" },
    });
    const urgent = await rig.waitForPod(
      "urgent",
      ({ status }) => status?.nominatedNodeName === "node-1",
    );
    expect(conditionOf(urgent)?.message).toBe("0/1 nodes are available: 1 Insufficient cpu.");
    const victim = await rig.waitForPod(
      "lesser",
      (pod) => pod.metadata.deletionTimestamp !== undefined,
    );
    expect(victim.status?.conditions).toContainEqual({
      type: "DisruptionTarget",
      status: "True",
      reason: "PreemptionByScheduler",
      message: "default-scheduler: preempting to accommodate a higher priority pod",
      lastTransitionTime: expect.any(String),
    });
    const preempted = await rig.waitForEvent("lesser", "Preempted");
    expect(preempted.message).toBe(`Preempted by pod ${metadata.uid} on node node-1`);
    // A new pod with the same or lower priority does not get the reserved room.
    await rig.createPod("late", { requests: { cpu: "100m" } });
    await rig.createPod("rival", {
      requests: { cpu: "800m" },
      spec: { priorityClassName: "high" },
    });
    await rig.waitForPod("rival", (pod) => conditionOf(pod) !== undefined);
    const key = { namespace: NAMESPACE, name: "lesser" };
    await rig.client.delete(PODS, key, { gracePeriodSeconds: 0 });
    const bound = await rig.waitForPod("urgent", isBound);
    expect([bound.spec?.nodeName, bound.status?.nominatedNodeName]).toEqual(["node-1", undefined]);
    const small = await rig.waitForPod("small", () => true);
    expect(small.metadata.deletionTimestamp).toBeUndefined();
    expect(isBound(await rig.waitForPod("rival", () => true))).toBe(false);
  });

  it("a pod that waits for its victims to terminate is not retried when another pod's victims exit", async () => {
    await rig.client.create(PRIORITY_CLASSES, { metadata: { name: "urgent" }, value: 100 });
    const names = ["a", "b", "c"];
    for (const name of names) {
      await rig.createNode(name, { allocatable: { cpu: "1", memory: "4Gi", pods: "10" } });
      await rig.createPod(`on-${name}`, { requests: { cpu: "1" }, spec: { nodeName: name } });
    }
    rig.start();
    const nominated = new Map<string, string>();
    for (const name of names) {
      await rig.createPod(name, { requests: { cpu: "1" }, spec: { priorityClassName: "urgent" } });
      const { status } = await rig.waitForPod(name, (pod) =>
        Boolean(pod.status?.nominatedNodeName),
      );
      nominated.set(name, status?.nominatedNodeName ?? "");
    }
    const none = names.map(() => "unschedulable");
    expect(rig.decided).toEqual(none);
    const key = { namespace: NAMESPACE, name: `on-${nominated.get("c")}` };
    await rig.client.delete(PODS, key, { gracePeriodSeconds: 0 });
    expect((await rig.waitForPod("c", isBound)).spec?.nodeName).toBe(nominated.get("c"));
    expect(rig.decided).toEqual([...none, "scheduled"]);
  });

  it("concurrent preemptors evict no more pods than a disruption budget allows", async () => {
    for (const [name, value] of Object.entries({ urgent: 100, high: 50 }))
      await rig.client.create(PRIORITY_CLASSES, { metadata: { name }, value });
    const lesser = ["web-1", "web-2", "web-3", "db-1", "db-2"];
    for (const name of lesser) {
      const [app = ""] = name.split("-");
      await rig.createNode(`node-${name}`, {
        allocatable: { cpu: "1", memory: "4Gi", pods: "10" },
      });
      const spec = { nodeName: `node-${name}`, priorityClassName: app === "db" ? "high" : "" };
      const pod = await rig.createPod(name, { labels: { app }, requests: { cpu: "1" }, spec });
      const status = { conditions: [{ type: "Ready", status: "True" }] };
      await rig.client.update(PODS, { ...pod, status }, { subresource: "status" });
    }
    const budget = await rig.client.create(POD_DISRUPTION_BUDGETS, {
      metadata: { name: "web", namespace: NAMESPACE },
      spec: { minAvailable: 2, selector: { matchLabels: { app: "web" } } },
    });
    const counts = { currentHealthy: 3, desiredHealthy: 2, expectedPods: 3, disruptionsAllowed: 1 };
    const allowing = { ...budget, status: counts };
    await rig.client.update(POD_DISRUPTION_BUDGETS, allowing, { subresource: "status" });
    const urgent = ["a", "b", "c"];
    for (const name of urgent)
      await rig.createPod(name, { requests: { cpu: "1" }, spec: { priorityClassName: "urgent" } });
    rig.start();
    for (const name of urgent)
      await rig.waitForPod(name, ({ status }) => status?.nominatedNodeName !== undefined);
    await rig.waitForPod("db-1", ({ metadata }) => metadata.deletionTimestamp !== undefined);
    await rig.waitForPod("db-2", ({ metadata }) => metadata.deletionTimestamp !== undefined);
    const { items } = await rig.client.list(PODS, { namespace: NAMESPACE });
    const left = items.filter(({ metadata }) => metadata.deletionTimestamp === undefined);
    const apps = left.map(({ metadata }) => metadata.labels?.["app"]);
    expect(apps.filter((app) => app === "web")).toHaveLength(2);
  });

  it("a preemptor loses its nomination when its binding is rejected", async () => {
    await rig.createNode("node-1", { allocatable: { cpu: "1", memory: "4Gi", pods: "10" } });
    await rig.client.create(PRIORITY_CLASSES, { metadata: { name: "urgent" }, value: 100 });
    let isAway = false;
    rig.start(
      interceptBindings(rig.client, async (bind) => {
        if (isAway) throw new Error("the store is away");
        return bind();
      }),
    );
    await rig.createPod("lesser", { requests: { cpu: "800m" } });
    await rig.waitForPod("lesser", isBound);
    isAway = true;
    await rig.createPod("urgent", {
      requests: { cpu: "800m" },
      spec: { priorityClassName: "urgent" },
    });
    await rig.waitForPod("urgent", ({ status }) => status?.nominatedNodeName === "node-1");
    const key = { namespace: NAMESPACE, name: "lesser" };
    await rig.client.delete(PODS, key, { gracePeriodSeconds: 0 });
    const refused = await rig.waitForPod(
      "urgent",
      (pod) => conditionOf(pod)?.reason === "SchedulerError",
    );
    expect(refused.status?.nominatedNodeName).toBeUndefined();
    isAway = false;
    await advanceUntil(rig.clock, () => rig.clock.monotonicMs() > 10_000);
    expect((await rig.waitForPod("urgent", isBound)).spec?.nodeName).toBe("node-1");
  });
});
