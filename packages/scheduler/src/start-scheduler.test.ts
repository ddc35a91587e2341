import { ApiError, LEASES, PODS, SERVICES } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { loadSchema } from "@sagong/api/load-schema";
import type { ObjectClient } from "@sagong/client";
import {
  advanceUntil,
  conditionOf,
  isBound,
  NAMESPACE,
  SchedulerRig,
  interceptBindings,
} from "@sagong/fixtures/scheduler-rig";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { readSchedulerConfiguration } from "./config/read-configuration.ts";
import type { podOf } from "./testing/cluster-objects.ts";

const HOST = "kubernetes.io/hostname";

describe("startScheduler()", () => {
  let rig: SchedulerRig;
  beforeEach(async () => {
    rig = await SchedulerRig.open();
  });
  afterEach(() => rig.close());

  /**
   * Schedules four replicas of `web` one after the other. Returns the pod count of each node that
   * got a pod.
   */
  const spreadOf = async (parts: Parameters<typeof podOf>[1]): Promise<number[]> => {
    const counts = new Map<string, number>();
    for (const name of ["web-1", "web-2", "web-3", "web-4"]) {
      await rig.createPod(name, { labels: { app: "web" }, requests: { cpu: "100m" }, ...parts });
      const { nodeName = "" } = (await rig.waitForPod(name, isBound)).spec ?? {};
      counts.set(nodeName, (counts.get(nodeName) ?? 0) + 1);
    }
    return [...counts.values()];
  };

  it("startScheduler() binds a pod to the only node when it fits", async () => {
    await rig.createNode("node-1");
    rig.start();
    await rig.createPod("web");
    const pod = await rig.waitForPod("web", isBound);
    expect(pod.spec?.nodeName).toBe("node-1");
    expect(conditionOf(pod)).toMatchObject({ status: "True" });
    expect(await rig.waitForEvent("web")).toMatchObject({
      type: "Normal",
      reason: "Scheduled",
      message: "Successfully assigned default/web to node-1",
      source: { component: "default-scheduler" },
    });
    const lease = await rig.client.get(LEASES, {
      namespace: "kube-system",
      name: "kube-scheduler",
    });
    expect(lease.spec?.holderIdentity).toBe("test");
  });

  it("startScheduler() reports why no node fits, and binds the pod once a node fits", async () => {
    await rig.createNode("small", { allocatable: { cpu: "1", memory: "1Gi", pods: "10" } });
    rig.start();
    await rig.createPod("web", { requests: { cpu: "2" } });
    const waiting = await rig.waitForPod("web", (pod) => conditionOf(pod) !== undefined);
    const message =
      "0/1 nodes are available: 1 Insufficient cpu. " +
      "no new claims to deallocate, preemption: 0/1 nodes are available: 1 Preemption is not helpful for scheduling.";
    expect(conditionOf(waiting)).toMatchObject({
      status: "False",
      reason: "Unschedulable",
      message,
    });
    expect(await rig.waitForEvent("web")).toMatchObject({
      type: "Warning",
      reason: "FailedScheduling",
      message,
    });
    await rig.createNode("large");
    expect((await rig.waitForPod("web", isBound)).spec?.nodeName).toBe("large");
  });

  it("startScheduler() reports that there are no nodes", async () => {
    rig.start();
    await rig.createPod("web");
    const waiting = await rig.waitForPod("web", (pod) => conditionOf(pod) !== undefined);
    expect(conditionOf(waiting)?.message).toBe("no nodes available to schedule pods");
  });

  it("startScheduler() gives a finished pod's resources to the next pod", async () => {
    await rig.createNode("node-1", { allocatable: { cpu: "1", memory: "1Gi", pods: "1" } });
    rig.start();
    await rig.createPod("first");
    await rig.waitForPod("first", isBound);
    await rig.createPod("second");
    await rig.waitForPod("second", (pod) => conditionOf(pod) !== undefined);
    const key = { namespace: NAMESPACE, name: "first" };
    const ended = { status: { phase: "Succeeded" } };
    await rig.client.patch(PODS, key, ended, { type: "merge", subresource: "status" });
    expect((await rig.waitForPod("second", isBound)).spec?.nodeName).toBe("node-1");
  });

  it("replicas with preferred anti-affinity are spread, even if one node is much larger", async () => {
    await rig.createNode("large", {
      labels: { [HOST]: "large" },
      allocatable: { cpu: "64", memory: "256Gi", pods: "110" },
    });
    for (const name of ["a", "b", "c"]) await rig.createNode(name, { labels: { [HOST]: name } });
    rig.start();
    const labelSelector = { matchLabels: { app: "web" } };
    const podAffinityTerm = { topologyKey: HOST, labelSelector };
    const podAntiAffinity = {
      preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 100, podAffinityTerm }],
    };
    expect(await spreadOf({ spec: { affinity: { podAntiAffinity } } })).toEqual([1, 1, 1, 1]);
  });

  it("pods of one service are spread over hosts by default", async () => {
    for (const name of ["a", "b", "c", "d"])
      await rig.createNode(name, { labels: { [HOST]: name } });
    await rig.createPod("fills-a", {
      requests: { cpu: "1", memory: "2Gi" },
      spec: { nodeName: "a" },
    });
    await rig.client.create(SERVICES, {
      metadata: { namespace: NAMESPACE, name: "web" },
      spec: { selector: { app: "web" }, ports: [{ port: 80 }] },
    });
    rig.start();
    expect(await spreadOf({})).toEqual([1, 1, 1, 1]);
  });

  it("anti-affinity with matchLabelKeys ignores the pods of an older revision", async () => {
    await rig.createNode("a", { labels: { [HOST]: "a" } });
    rig.start();
    const labelSelector = { matchLabels: { app: "web" } };
    const term = { topologyKey: HOST, labelSelector, matchLabelKeys: ["revision"] };
    const podAntiAffinity = { requiredDuringSchedulingIgnoredDuringExecution: [term] };
    const replica = (name: string, revision: string): Promise<Pod> =>
      rig.createPod(name, {
        labels: { app: "web", revision },
        spec: { affinity: { podAntiAffinity } },
      });
    await replica("old", "1");
    await rig.waitForPod("old", isBound);
    await replica("new", "2");
    await rig.waitForPod("new", isBound);
    await replica("second", "2");
    const waiting = await rig.waitForPod("second", (pod) => conditionOf(pod) !== undefined);
    expect(conditionOf(waiting)?.message).toContain("didn't match pod anti-affinity rules");
  });

  it("a pod with required affinity waits for the matching pod, and is placed next to it", async () => {
    for (const name of ["a", "b", "c"]) await rig.createNode(name, { labels: { [HOST]: name } });
    rig.start();
    const term = { topologyKey: HOST, labelSelector: { matchLabels: { app: "db" } } };
    const podAffinity = { requiredDuringSchedulingIgnoredDuringExecution: [term] };
    await rig.createPod("web", { spec: { affinity: { podAffinity } } });
    const waiting = await rig.waitForPod("web", (pod) => conditionOf(pod) !== undefined);
    expect(conditionOf(waiting)?.message).toContain("3 node(s) didn't match pod affinity rules");
    await rig.createPod("db", { labels: { app: "db" } });
    const [db, web] = [await rig.waitForPod("db", isBound), await rig.waitForPod("web", isBound)];
    expect(web.spec?.nodeName).toBe(db.spec?.nodeName);
  });

  it("startScheduler() leaves the pods of other schedulers alone", async () => {
    await rig.createNode("node-1");
    rig.start();
    await rig.createPod("theirs", { spec: { schedulerName: "another" } });
    await rig.createPod("ours");
    await rig.waitForPod("ours", isBound);
    const theirs = await rig.client.get(PODS, { namespace: NAMESPACE, name: "theirs" });
    expect(theirs.spec?.nodeName).toBeUndefined();
    expect(conditionOf(theirs)).toBeUndefined();
  });

  it("pods are scheduled by the profile that their schedulerName selects", async () => {
    for (const name of ["busy", "idle"]) await rig.createNode(name);
    await rig.createPod("there", {
      requests: { cpu: "2", memory: "4Gi" },
      spec: { nodeName: "busy" },
    });
    const strategy = "{scoringStrategy: {type: MostAllocated}}";
    const text = `
apiVersion: kubescheduler.config.k8s.io/v1
kind: KubeSchedulerConfiguration
leaderElection: {leaderElect: false}
profiles:
- schedulerName: default-scheduler
- schedulerName: packer
  pluginConfig: [{name: NodeResourcesFit, args: ${strategy}}]`;
    const source = { source: "s.yaml", kubernetes: loadSchema() };
    rig.start(rig.client, readSchedulerConfiguration(text, source));
    const requests = { cpu: "1", memory: "2Gi" };
    await rig.createPod("theirs", { spec: { schedulerName: "another" } });
    await rig.createPod("packed", { requests, spec: { schedulerName: "packer" } });
    await rig.createPod("spread", { requests });
    const nodeOfPod = async (name: string) => (await rig.waitForPod(name, isBound)).spec?.nodeName;
    expect([await nodeOfPod("packed"), await nodeOfPod("spread")]).toEqual(["busy", "idle"]);
    expect((await rig.waitForEvent("packed")).source?.component).toBe("packer");
    expect(isBound(await rig.waitForPod("theirs", () => true))).toBe(false);
    const { items } = await rig.client.list(LEASES);
    expect(items).toEqual([]);
  });

  it("startScheduler() holds a gated pod, and reports that the pod is gated", async () => {
    await rig.createNode("node-1");
    rig.start();
    await rig.createPod("gated", { spec: { schedulingGates: [{ name: "example.com/quota" }] } });
    const gated = await rig.waitForPod("gated", (pod) => conditionOf(pod) !== undefined);
    expect(conditionOf(gated)).toMatchObject({
      status: "False",
      reason: "SchedulingGated",
      message: "Scheduling is blocked due to non-empty scheduling gates",
    });
    await rig.createPod("free");
    await rig.waitForPod("free", isBound);
    const still = await rig.waitForPod("gated", () => true);
    expect(isBound(still)).toBe(false);
  });

  it("startScheduler() does not overcommit a node when many pods arrive at once", async () => {
    for (const name of ["node-1", "node-2", "node-3"]) {
      await rig.createNode(name, { allocatable: { cpu: "1", memory: "4Gi", pods: "100" } });
    }
    rig.start();
    const names = Array.from({ length: 13 }, (_, i) => `pod-${i}`);
    await Promise.all(names.map((name) => rig.createPod(name, { requests: { cpu: "250m" } })));
    await vi.waitFor(async () => {
      const { items } = await rig.client.list(PODS);
      const settled = items.filter((pod) => isBound(pod) || conditionOf(pod) !== undefined);
      expect(settled).toHaveLength(names.length);
    });
    const { items } = await rig.client.list(PODS);
    const counts = new Map<string, number>();
    for (const { spec } of items) {
      counts.set(spec?.nodeName ?? "none", (counts.get(spec?.nodeName ?? "none") ?? 0) + 1);
    }
    expect(Object.fromEntries(counts)).toEqual({
      "node-1": 4,
      "node-2": 4,
      "node-3": 4,
      none: 1,
    });
  });

  it("startScheduler() counts a pod on its node while it is being bound", async () => {
    await rig.createNode("node-1", { allocatable: { cpu: "1", memory: "1Gi", pods: "1" } });
    let release: () => void = () => {};
    const released = new Promise<void>((resolve) => {
      release = resolve;
    });
    rig.start(interceptBindings(rig.client, (bind) => released.then(bind)));
    await rig.createPod("first");
    await rig.createPod("second");
    const waiting = await rig.waitForPod("second", (pod) => conditionOf(pod) !== undefined);
    expect(conditionOf(waiting)?.message).toContain("1 Too many pods");
    release();
    await rig.waitForPod("first", isBound);
  });

  it("startScheduler() treats a recreated pod with the same name as a new pod", async () => {
    await rig.createNode("node-1", { allocatable: { cpu: "1", memory: "1Gi", pods: "1" } });
    const link = createBreakableClient(rig.client);
    rig.start(link.client);
    await rig.createPod("web");
    const before = await rig.waitForPod("web", isBound);
    await link.cut();
    await rig.client.delete(
      PODS,
      {
        namespace: NAMESPACE,
        name: "web",
      },
      { gracePeriodSeconds: 0 },
    );
    await rig.createPod("web");
    link.restore();
    // The informer restarts its watch after the first retry.
    const bound = rig.waitForPod(
      "web",
      (pod) => isBound(pod) && pod.metadata.uid !== before.metadata.uid,
    );
    let isDone = false;
    const done = bound.then(() => {
      isDone = true;
    });
    await advanceUntil(rig.clock, () => isDone);
    await done;
    expect((await bound).spec?.nodeName).toBe("node-1");
  });

  it("startScheduler() retries after a backoff when a binding is rejected", async () => {
    await rig.createNode("node-1");
    let refusals = 2;
    rig.start(
      interceptBindings(rig.client, async (bind) => {
        if (refusals-- > 0) throw new Error("the store is away");
        return bind();
      }),
    );
    await rig.createPod("web");
    const refused = await rig.waitForPod("web", (pod) => conditionOf(pod) !== undefined);
    expect(conditionOf(refused)).toMatchObject({
      reason: "SchedulerError",
      message: "binding rejected: the store is away",
    });
    await advanceUntil(rig.clock, () => refusals === 0);
    expect(rig.clock.monotonicMs()).toBeGreaterThanOrEqual(1_000);
    await advanceUntil(rig.clock, () => refusals < 0);
    expect(rig.clock.monotonicMs()).toBeGreaterThanOrEqual(3_000);
    expect((await rig.waitForPod("web", isBound)).spec?.nodeName).toBe("node-1");
  });

  it("close() finishes while the API server is unreachable", async () => {
    const away = (): Promise<never> => Promise.reject(new Error("connection refused"));
    const client = new Proxy(rig.client, {
      get: (target, name) =>
        name === "watch"
          ? () => ({ [Symbol.asyncIterator]: () => ({ next: away }) })
          : Reflect.get(target, name).bind(target),
    });
    rig.start(client);
    const leads = async (): Promise<unknown> =>
      rig.client.get(LEASES, { namespace: "kube-system", name: "kube-scheduler" });
    await vi.waitFor(leads);
    await rig.stop();
    expect(rig.schedulerTimers).toBe(0);
  });

  it("close() leaves no timer behind, and later pods stay unscheduled", async () => {
    await rig.createNode("node-1");
    rig.start();
    await rig.createPod("before");
    await rig.waitForPod("before", isBound);
    await rig.stop();
    expect(rig.schedulerTimers).toBe(0);
    await rig.createPod("after");
    const after = await rig.client.get(PODS, { namespace: NAMESPACE, name: "after" });
    expect(after.spec?.nodeName).toBeUndefined();
  });
});

interface BreakableClient {
  readonly client: ObjectClient;
  /** Ends all watches and delays new ones. Resolves when no watch delivers events any more. */
  cut(): Promise<void>;
  /** Allows new watches. They are told that their resource version has expired. */
  restore(): void;
}

function createBreakableClient(target: ObjectClient): BreakableClient {
  let ending = new AbortController();
  let whole = Promise.resolve();
  let restore: () => void = () => {};
  let forgotten = false;
  let open = 0;
  const watch: ObjectClient["watch"] = async function* (resource, options = {}) {
    await whole;
    if (forgotten && options.resourceVersion !== undefined) {
      throw new ApiError("Expired", "too old resource version");
    }
    const signals = [ending.signal, ...(options.signal ? [options.signal] : [])];
    open++;
    try {
      yield* target.watch(resource, { ...options, signal: AbortSignal.any(signals) });
    } finally {
      open--;
    }
  };
  return {
    client: new Proxy(target, {
      get: (_, name) => {
        if (name === "watch") return watch;
        const method: unknown = Reflect.get(target, name);
        return typeof method === "function" ? method.bind(target) : method;
      },
    }),
    cut: async () => {
      whole = new Promise((resolve) => {
        restore = resolve;
      });
      ending.abort(new Error("cut"));
      await vi.waitFor(() => expect(open).toBe(0));
    },
    restore: () => {
      ending = new AbortController();
      forgotten = true;
      restore();
    },
  };
}
