import {
  CONFIG_MAPS,
  SERVICES,
  DEPLOYMENTS,
  HTTP_ROUTES,
  JOBS,
  type KubeObject,
  NAMESPACES,
  NETWORK_POLICIES,
  POD_DISRUPTION_BUDGETS,
  RESOURCE_QUOTAS,
  STATEFUL_SETS,
} from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import { addNode, put, remove, removeNode, scale } from "./changes.ts";
import type { ClusterCopy } from "./copy-cluster.ts";
import { drain } from "./drain.ts";
import { isComplete } from "./predict-change.ts";
import {
  DEFAULT,
  place,
  deployment,
  withWaitingReason,
  budget,
  clusterWith,
  outcomeOf,
  objectOf,
  service,
  settings,
  CONTAINERS,
  namesOf,
} from "./testing/small-cluster.ts";

/** Simulates a server with slow responses. The copy itself contains no config maps. */
function createSlowReader(cluster: ClusterCopy): ClusterCopy["read"] {
  const maps = cluster.objects.find(({ resource }) => resource.resource === "configmaps");
  return async (question) => {
    await new Promise((resolve) => setTimeout(resolve, 30));
    const name = question.kind === "object" ? question.key.name : "";
    const items = (maps?.items ?? []).filter(({ metadata }) => metadata.name === name);
    return { kind: "objects", items };
  };
}

describe("predictChange()", () => {
  it("does not refuse a route that only an installed definition allows", async () => {
    const route = objectOf("web", { spec: { rules: [{ filters: [{ type: "Newer" }] }] } });
    const outcome = JSON.stringify(await outcomeOf(await clusterWith(), put(HTTP_ROUTES, route)));
    expect(outcome).not.toContain("would be refused");
    expect(outcome).toContain("the effects of httproute/web");
  });

  it("says that running pods keep their old variables, unless they are replaced", async () => {
    const containers = [{ ...CONTAINERS[0], envFrom: [{ configMapRef: { name: "settings" } }] }];
    const web = (image: string) =>
      deployment(1, { spec: { containers: [{ ...containers[0], image }] } });
    const copy = await clusterWith(
      [CONFIG_MAPS, settings({ a: "1" })],
      [DEPLOYMENTS, web("none:1")],
    );
    const cluster = { ...copy, wallMs: copy.wallMs + 5_000 };
    const change = put(CONFIG_MAPS, settings({ a: "2" }));
    const { breaks } = await outcomeOf(cluster, change);
    expect(JSON.stringify(breaks)).toContain("would keep the old values");
    expect((await outcomeOf(cluster, change, put(DEPLOYMENTS, web("none:2")))).breaks).toEqual([]);
  });

  it("advises no restart of pods that could not start again", async () => {
    const env = [{ name: "A", valueFrom: { configMapKeyRef: { name: "settings", key: "a" } } }];
    const web = deployment(1, { spec: { containers: [{ ...CONTAINERS[0], env }] } });
    const copy = await clusterWith([CONFIG_MAPS, settings({ a: "1" })], [DEPLOYMENTS, web]);
    const cluster = { ...copy, wallMs: copy.wallMs + 5_000 };
    const { breaks } = await outcomeOf(cluster, put(CONFIG_MAPS, settings({ b: "1" })));
    expect(JSON.stringify(breaks)).toContain("could not start again");
    expect(JSON.stringify(breaks)).not.toContain("rollout restart");
  });

  it("does not break a service by a rollout if the nodes may not be read", async () => {
    const cluster = await clusterWith([DEPLOYMENTS, deployment(1)], [SERVICES, service("web")]);
    const change = put(DEPLOYMENTS, deployment(1, { image: "none:2" }));
    expect((await outcomeOf({ ...cluster, unseen: ["nodes"] }, change)).breaks).toEqual([]);
  });

  it("reports the deletion of a workload that has never had a pod", async () => {
    const refused = deployment(2, { spec: { serviceAccountName: "missing" } });
    const cluster = await clusterWith([DEPLOYMENTS, refused]);
    expect((await outcomeOf(cluster, remove(DEPLOYMENTS, place))).workloads).toMatchObject([
      { about: "deployment/web", removed: [], wanted: { before: 2, after: 0 } },
    ]);
  });

  it.each([
    ["10.244.0.1", ["service/web"]],
    ["127.64.0.1", []],
  ])("applies network policies to new pods as to the pod at %s", async (ip, breaks) => {
    const policy = objectOf("closed", { spec: { podSelector: {}, policyTypes: ["Ingress"] } });
    const copy = await clusterWith([DEPLOYMENTS, deployment(1)], [SERVICES, service("web")]);
    const moved = (pod: KubeObject) => ({
      ...pod,
      status: { ...(pod as Pod).status, podIP: ip, podIPs: [{ ip }] },
    });
    const objects = copy.objects.map((one) =>
      one.resource.resource === "pods" ? { ...one, items: one.items.map(moved) } : one,
    );
    const changes = [
      put(NETWORK_POLICIES, policy),
      put(DEPLOYMENTS, deployment(1, { image: "none:2" })),
    ];
    expect(namesOf((await outcomeOf({ ...copy, objects }, ...changes)).breaks)).toEqual(breaks);
  });

  it("starts a Compose service after its migration job has finished", async () => {
    const containers = [{ name: "main", image: "none:1" }];
    const migrate = {
      metadata: { ...DEFAULT, name: "migrate" },
      spec: {
        template: {
          metadata: { annotations: { "sagong.dev/restart-policy": "no" } },
          spec: { containers, restartPolicy: "Never" },
        },
      },
    };
    const labels = { app: "web" };
    const annotations = { "sagong.dev/wait-for": "migrate=complete" };
    const web = {
      metadata: place,
      spec: {
        selector: { matchLabels: labels },
        template: { metadata: { labels, annotations }, spec: { containers } },
      },
    };
    const { workloads, waiting } = await outcomeOf(
      await clusterWith(),
      put(DEPLOYMENTS, web),
      put(JOBS, migrate),
    );
    expect(workloads[0]).toMatchObject({ about: "deployment/web", ready: { after: 1 } });
    expect(waiting).toEqual([]);
  });

  it("replaces pods by the rollout strategy when the image changes", async () => {
    const cluster = await clusterWith([DEPLOYMENTS, deployment(4)]);
    const { workloads, waiting, isAtRest } = await outcomeOf(
      cluster,
      put(DEPLOYMENTS, deployment(4, { image: "none:2" })),
    );
    expect(workloads).toMatchObject([
      {
        about: "deployment/web",
        pods: { before: 4, after: 4 },
        ready: { before: 4, least: 3, after: 4 },
      },
    ]);
    expect(workloads[0]?.created).toHaveLength(4);
    expect(workloads[0]?.removed).toHaveLength(4);
    expect(waiting).toEqual([]);
    expect(isAtRest).toBe(true);
  });

  it.each([
    ["ImagePullBackOff", { spec: { hostname: "new" } }, true],
    ["CrashLoopBackOff", { spec: { hostname: "new" } }, true],
    ["CrashLoopBackOff", { cpu: "2" }, false],
    ["ContainerCreating", { spec: { hostname: "new" } }, false],
  ])(
    "predicts whether new pods will fail like the current pods: %s, %j",
    async (reason, change, fails) => {
      const cluster = await clusterWith([DEPLOYMENTS, deployment(1)]);
      const objects = cluster.objects.map(({ resource, items }) => ({
        resource,
        items: resource.kind === "Pod" ? items.map((pod) => withWaitingReason(pod, reason)) : items,
      }));
      const changed = put(DEPLOYMENTS, deployment(1, change));
      const outcome = await outcomeOf({ ...cluster, objects }, changed);
      expect(isComplete(outcome)).toBe(!fails);
      const told = new RegExp(`^would not become ready: .* \\(${reason}\\)$`);
      expect(outcome.waiting.map(({ text }) => told.test(text))).toEqual(fails ? [true] : []);
    },
  );

  it("reports how many pods are unschedulable after a scale-up, and why", async () => {
    const cluster = await clusterWith([DEPLOYMENTS, deployment(2)]);
    const { workloads, waiting } = await outcomeOf(cluster, scale(DEPLOYMENTS, place, 10));
    expect(workloads[0]?.ready).toEqual({ before: 2, least: 2, after: 8 });
    expect(waiting).toHaveLength(1);
    expect(waiting[0]?.alike).toHaveLength(1);
    expect(waiting[0]?.causes?.[0]?.text).toBe(
      "does not have enough cpu: 1 requested, 0 of 4 free",
    );
  });

  it("schedules pending pods on a new node that matches them", async () => {
    const spec = { nodeSelector: { disk: "ssd" } };
    const cluster = await clusterWith([DEPLOYMENTS, deployment(1, { spec })]);
    const allocatable = { cpu: "4", memory: "8Gi" };
    const node = addNode({ name: "new", allocatable, labels: { disk: "ssd" } });
    const { workloads, nodes } = await outcomeOf(cluster, node);
    expect(workloads[0]?.placed).toMatchObject([{ node: "new" }]);
    expect(nodes.find(({ change }) => change === "added")).toMatchObject({
      node: "new",
      after: { cpu: 1_000, pods: 1 },
    });
  });

  it("drains a node one pod at a time, as the disruption budget allows", async () => {
    const cluster = await clusterWith(
      [DEPLOYMENTS, deployment(4)],
      [POD_DISRUPTION_BUDGETS, budget(3)],
    );
    const { workloads, blocked } = await outcomeOf(cluster, drain("a"));
    expect(blocked).toEqual([]);
    expect(workloads[0]).toMatchObject({ ready: { before: 4, least: 3, after: 4 } });
    expect(workloads[0]?.created.every(({ node }) => node === "b")).toBe(true);
  });

  it("lists the pods that a disruption budget keeps on a drained node", async () => {
    const cluster = await clusterWith(
      [DEPLOYMENTS, deployment(2)],
      [POD_DISRUPTION_BUDGETS, budget(2)],
    );
    const { workloads, blocked } = await outcomeOf(cluster, drain("a"));
    expect(workloads).toEqual([]);
    expect(blocked[0]?.text).toMatch(/^does not leave node\/a: .*disruption budget web needs 2/);
  });

  it("predicts that a removed node loses all its pods at once", async () => {
    const cluster = await clusterWith([DEPLOYMENTS, deployment(4)]);
    const { workloads, nodes } = await outcomeOf(cluster, removeNode("a"));
    expect(workloads[0]?.ready).toEqual({ before: 4, least: 2, after: 4 });
    expect(nodes.map(({ node, change }) => [node, change])).toEqual([
      ["a", "removed"],
      ["b", undefined],
    ]);
  });

  it("predicts that a pod does not start if its config map is missing", async () => {
    const spec = { volumes: [{ name: "v", configMap: { name: "settings" } }] };
    const cluster = await clusterWith();
    const missing = await outcomeOf(cluster, put(DEPLOYMENTS, deployment(1, { spec })));
    expect(missing.waiting[0]?.text).toBe(
      "needs configmap/settings, which does not exist in default",
    );
    const both = [put(DEPLOYMENTS, deployment(1, { spec })), put(CONFIG_MAPS, settings({}))];
    expect((await outcomeOf(cluster, ...both)).waiting).toEqual([]);
  });

  it("predicts the same result if the server lists config maps slowly", async () => {
    const spec = { volumes: [{ name: "v", configMap: { name: "settings" } }] };
    const cluster = await clusterWith(
      [CONFIG_MAPS, { metadata: { name: "settings", ...DEFAULT } }],
      [DEPLOYMENTS, deployment(4, { spec })],
      [POD_DISRUPTION_BUDGETS, budget(1)],
    );
    const objects = cluster.objects.filter(({ resource }) => resource.resource !== "configmaps");
    const late = { ...cluster, objects, read: createSlowReader(cluster) };
    const { workloads, waiting, blocked, tookMs } = await outcomeOf(late, drain("a"));
    expect({ waiting, blocked }).toEqual({ waiting: [], blocked: [] });
    expect(workloads[0]?.ready).toMatchObject({ before: 4, after: 4 });
    expect(tookMs).toBeLessThan(10_000);
    const named = { spec: { volumes: [{ name: "v", configMap: { name: "other" } }] } };
    const missing = await outcomeOf(late, put(DEPLOYMENTS, deployment(4, named)));
    expect(missing.waiting[0]?.text).toBe("needs configmap/other, which does not exist in default");
  });

  it("names the quota that blocks the requested replicas", async () => {
    const quota = { metadata: place, spec: { hard: { pods: "3" } } } as KubeObject;
    const cluster = await clusterWith(
      [RESOURCE_QUOTAS, quota],
      [DEPLOYMENTS, deployment(2, { cpu: "1m" })],
    );
    const { workloads, waiting } = await outcomeOf(cluster, scale(DEPLOYMENTS, place, 5));
    expect(workloads[0]).toMatchObject({
      wanted: { before: 2, after: 5 },
      ready: { before: 2, after: 3 },
    });
    expect(waiting).toHaveLength(1);
    expect(JSON.stringify(waiting)).toMatch(/exceeded quota: web, requested: pods=1, used: pods=3/);
  });

  it("lets a replacement pod use the quota that the evicted pod has freed", async () => {
    const { metadata, spec } = deployment(1) as KubeObject & { spec: object };
    const set = { metadata, spec: { ...spec, serviceName: "web" } } as KubeObject;
    const quota = { metadata: place, spec: { hard: { pods: "1" } } } as KubeObject;
    const cluster = await clusterWith([RESOURCE_QUOTAS, quota], [STATEFUL_SETS, set]);
    const { workloads, waiting } = await outcomeOf(cluster, drain("b"), drain("a"));
    expect(workloads[0]).toMatchObject({ wanted: { after: 1 }, ready: { before: 1, after: 0 } });
    expect(waiting[0]).toMatchObject({
      about: "pod/web-0",
      text: "waits for a node: none of 2 nodes accepts it",
    });
  });

  it("does not complete a rollout whose new pods Pod Security rejects", async () => {
    const labels = { "pod-security.kubernetes.io/enforce": "baseline" };
    const cluster = await clusterWith([DEPLOYMENTS, deployment(1)]);
    const outcome = await outcomeOf(
      cluster,
      put(NAMESPACES, { metadata: { name: "default", labels } }),
      put(DEPLOYMENTS, deployment(1, { spec: { hostPID: true } })),
    );
    expect(JSON.stringify(outcome.waiting)).toContain("violates PodSecurity");
    expect(isComplete(outcome)).toBe(false);
  });

  it("runs a new job, whose labels contain the uid that the server generated", async () => {
    const labels = { "batch.kubernetes.io/controller-uid": "other", "controller-uid": "other" };
    const selector = { matchLabels: { "batch.kubernetes.io/controller-uid": "other" } };
    const spec = { containers: [{ name: "main", image: "none:1" }], restartPolicy: "Never" };
    const job = {
      metadata: { ...place, uid: "other" },
      spec: { selector, template: { metadata: { labels }, spec } },
    } as KubeObject;
    const outcome = await outcomeOf(await clusterWith(), put(JOBS, job));
    expect(outcome.blocked).toEqual([]);
    expect(outcome.workloads).toMatchObject([{ about: "job/web", pods: { before: 0, after: 1 } }]);
    expect(isComplete(outcome)).toBe(true);
  });

  it("skips an object whose kind is handled only by an operator", async () => {
    const raft = {
      group: "example.com",
      version: "v1",
      resource: "rafts",
      kind: "Raft",
      namespaced: true,
    };
    const cluster = await clusterWith();
    const { blocked, workloads, unpredicted } = await outcomeOf(
      cluster,
      put(raft, { metadata: place }),
      put(DEPLOYMENTS, deployment(1)),
    );
    expect(blocked).toEqual([]);
    expect(unpredicted).toEqual([
      "whether new images start: none:1",
      "what the operator of raft/web does",
    ]);
    expect(workloads).toHaveLength(1);
  });
});
