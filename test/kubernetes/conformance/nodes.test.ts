import type { Node, Pod } from "@sagong/api/gen/core-v1";
import { describe, expect, it } from "vitest";
import { retryUntil } from "../../support/until.ts";
import { WAIT_MS } from "./api.ts";
import { expectLifecycle, expectStatusEndpoint } from "./lifecycle.ts";
import { podSpec } from "./pod-spec.ts";
import { testCluster } from "./test-cluster.ts";

/** An extended resource of which one node has a single unit. */
const THING = "example.com/thing";
const NODES = "/api/v1/nodes";

describe.concurrent("nodes and scheduling", () => {
  const cluster = testCluster({ nodes: 2 });

  // Kubernetes: Conformance Tests should have at least two untainted nodes
  it("a cluster of two nodes has two untainted nodes", async () => {
    // A controller removes the taint of a new node a moment after the node is ready.
    const open = await retryUntil("the taints are removed", WAIT_MS, async () => {
      const nodes = await cluster.api.items<Node>(`${NODES}?labelSelector=kubernetes.io/os`);
      const found = nodes.filter(({ spec }) => !spec?.taints?.length && !spec?.unschedulable);
      expect(found).toHaveLength(2);
      return found;
    });
    for (const { status } of open) {
      expect(status?.conditions).toContainEqual(
        expect.objectContaining({ type: "Ready", status: "True" }),
      );
    }
  });

  // Kubernetes: Node Lifecycle should run through the lifecycle of a node
  it("nodes support every verb, and have a status", async () => {
    const sample = { spec: { providerID: "test://none" } };
    const change = { spec: { unschedulable: true } };
    await expectLifecycle(cluster.api, { path: NODES, sample, change });
    await cluster.api.create(NODES, { metadata: { name: "status" }, ...sample });
    const condition = { type: "Checked", status: "True", reason: "Test", message: "by a test" };
    await expectStatusEndpoint(cluster.api, `${NODES}/status`, {
      patch: { conditions: [condition] },
      update: { phase: "Running" },
    });
  });

  // Kubernetes: SchedulerPreemption [Serial] validates pod disruption condition is added to the preempted pod
  it("a preempted pod has the DisruptionTarget condition", async () => {
    const { api } = cluster;
    const { path } = await api.namespace();
    await api.patch(`${NODES}/node-1/status`, { status: { capacity: { [THING]: "1" } } });
    await api.waitUntil<Node>(`${NODES}/node-1`, ({ status }) => {
      expect(status?.allocatable).toHaveProperty([THING]);
    });
    const createPod = async (name: string, value: number): Promise<void> => {
      const classes = "/apis/scheduling.k8s.io/v1/priorityclasses";
      await api.create(classes, { metadata: { name }, value });
      const resources = { limits: { [THING]: "1" } };
      const container = { name: "main", image: "none", command: ["sleep", "infinity"], resources };
      await api.create(`${path}/pods`, {
        // The finalizer keeps the pod after its end, so that its status can be read.
        metadata: { name, finalizers: ["example.com/look"] },
        spec: podSpec([], { priorityClassName: name, containers: [container] }),
      });
    };
    await createPod("minor", 1);
    await api.waitUntil<Pod>(`${path}/pods/minor`, ({ status }) => status?.phase === "Running");
    await createPod("major", 1_000);
    await api.waitUntil<Pod>(`${path}/pods/minor`, ({ metadata, status }) => {
      expect(metadata.deletionTimestamp).toBeDefined();
      expect(status?.conditions).toContainEqual(
        expect.objectContaining({
          type: "DisruptionTarget",
          status: "True",
          reason: "PreemptionByScheduler",
        }),
      );
    });
    await api.waitUntil<Pod>(`${path}/pods/major`, ({ spec }) => spec?.nodeName === "node-1");
    for (const name of ["minor", "major"]) {
      await api.patch(`${path}/pods/${name}`, { metadata: { finalizers: null } });
    }
  });

  const CLASSES = "/apis/node.k8s.io/v1/runtimeclasses";
  const pod = (runtimeClassName: string): object => ({
    metadata: { name: "one" },
    spec: podSpec(undefined, { runtimeClassName }),
  });

  // Kubernetes: RuntimeClass should reject a Pod requesting a non-existent RuntimeClass
  it("a pod of an unknown runtime class is refused", async () => {
    const { path } = await cluster.api.namespace();
    await expect(cluster.api.create(`${path}/pods`, pod("unknown"))).rejects.toMatchObject({
      code: 403,
      message: expect.stringContaining('RuntimeClass "unknown" not found'),
    });
  });

  // Kubernetes: RuntimeClass should reject a Pod requesting a deleted RuntimeClass
  it("a pod of a deleted runtime class is refused", async () => {
    const { api } = cluster;
    const { path } = await api.namespace();
    await api.create(CLASSES, { metadata: { name: "deleted" }, handler: "any" });
    await api.create(`${path}/pods?dryRun=All`, pod("deleted"));
    await api.remove(`${CLASSES}/deleted`);
    await expect(api.create(`${path}/pods`, pod("deleted"))).rejects.toMatchObject({ code: 403 });
  });

  /** Creates a pod of a new runtime class, and returns its spec once it has a node. */
  async function schedule(name: string, more: object): Promise<Pod["spec"]> {
    const { api } = cluster;
    const { path } = await api.namespace();
    await api.create(CLASSES, { metadata: { name }, handler: "any", ...more });
    await api.create(`${path}/pods`, pod(name));
    return (
      await api.waitUntil<Pod>(`${path}/pods/one`, ({ spec }) => spec?.nodeName !== undefined)
    ).spec;
  }

  // Kubernetes: RuntimeClass should schedule a Pod requesting a RuntimeClass without PodOverhead
  it("a pod has no overhead if its runtime class has none", async () => {
    expect(await schedule("light", {})).not.toHaveProperty("overhead");
  });

  // Kubernetes: RuntimeClass should schedule a Pod requesting a RuntimeClass and initialize its Overhead
  it("a pod has the overhead of its runtime class", async () => {
    const podFixed = { cpu: "10m", memory: "1Mi" };
    expect(await schedule("heavy", { overhead: { podFixed } })).toMatchObject({
      overhead: podFixed,
    });
  });
});
