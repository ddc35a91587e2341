import { keyOf, LEASES, NAMESPACES, NODES, PODS } from "@sagong/api";
import type { Node, Pod, Toleration } from "@sagong/api/gen/core-v1";
import { isReady } from "@sagong/api/types";
import { type Controller, WorkQueue } from "@sagong/client/controller";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { NodeLifecycleController } from "./reconciler.ts";

let cluster: ControllerCluster;
/** Running controllers, so that a test can stop one and start another. */
let running: Controller[];
let startAnother: () => Controller;
beforeEach(async () => {
  cluster = await openControllerCluster({
    before: async (client) => {
      await client.create(NAMESPACES, { metadata: { name: "kube-node-lease" } });
      for (const name of ["node-1", "node-2"]) {
        await client.create(NODES, { metadata: { name } });
        await client.create(LEASES, { metadata: { namespace: "kube-node-lease", name }, spec: {} });
      }
    },
    controllers: (context, events) => {
      startAnother = () => {
        const controller = new NodeLifecycleController(context, events);
        controller.start();
        return controller;
      };
      running = [new NodeLifecycleController(context, events)];
      return running;
    },
  });
  for (const name of ["node-1", "node-2"]) await postReadyCondition(name);
});
afterEach(() => cluster.close());

const nowText = (): string => new Date(cluster.clock.wallMs()).toISOString();

/** Posts a node's Ready condition, as its agent does. */
async function postReadyCondition(name: string, status = "True"): Promise<void> {
  const conditions = [{ type: "Ready", status, lastHeartbeatTime: nowText() }];
  await cluster.client.patch(
    NODES,
    { name },
    { status: { conditions } },
    { type: "strategic-merge", subresource: "status" },
  );
}

/** Advances the time. Only the given nodes renew their leases. */
async function advanceTime(durationMs: number, ...living: string[]): Promise<void> {
  for (let leftMs = durationMs; leftMs > 0; leftMs -= 10_000) {
    for (const name of living) {
      const key = { namespace: "kube-node-lease", name };
      const renewTime = nowText().replace("Z", "000Z");
      await cluster.client.patch(LEASES, key, { spec: { renewTime } }, { type: "merge" });
    }
    await cluster.elapse(Math.min(10_000, leftMs));
  }
}

const node = (name: string): Promise<Node> => cluster.client.get(NODES, { name });
const getReadyStatus = async (name: string): Promise<string | undefined> =>
  (await node(name)).status?.conditions?.find(({ type }) => type === "Ready")?.status;
const listTaints = async (name: string): Promise<string[]> =>
  ((await node(name)).spec?.taints ?? []).map(({ key, effect }) => `${key}:${effect}`);

async function runPod(
  name: string,
  nodeName: string,
  tolerations: Toleration[] = [],
): Promise<Pod> {
  const pod = await cluster.client.create(PODS, {
    metadata: { namespace: "default", name },
    spec: { nodeName, tolerations, containers: [{ name: "c", image: "i" }] },
  });
  await cluster.markPodsReady([pod]);
  return pod;
}

const getPod = (pod: Pod): Promise<Pod> => cluster.client.get(PODS, keyOf(pod));
const isGoing = async (pod: Pod): Promise<boolean> =>
  (await getPod(pod)).metadata.deletionTimestamp !== undefined;

const unreachableFor = (tolerationSeconds: number): Toleration[] => [
  {
    key: "node.kubernetes.io/unreachable",
    operator: "Exists",
    effect: "NoExecute",
    tolerationSeconds,
  },
];
const TAINTED = [
  "node.kubernetes.io/unreachable:NoSchedule",
  "node.kubernetes.io/unreachable:NoExecute",
];

describe("NodeLifecycleController", () => {
  it("a node with a heartbeat timeout loses its traffic after that time", async () => {
    const metadata = { annotations: { "sagong.dev/heartbeat-timeout": "10s" } };
    for (const name of ["node-1", "node-2"])
      await cluster.client.patch(NODES, { name }, { metadata }, { type: "merge" });
    const lost = await runPod("lost", "node-1");
    for (let i = 0; i < 5; i++) await advanceTime(2_000, "node-1", "node-2");
    for (let i = 0; i < 4; i++) await advanceTime(2_000, "node-2");
    expect(isReady(await getPod(lost))).toBe(true);
    for (let i = 0; i < 2; i++) await advanceTime(2_000, "node-2");
    expect(isReady(await getPod(lost))).toBe(false);
    expect(await getReadyStatus("node-2")).toBe("True");
  });

  it("a node whose service restarts keeps its traffic for the usual time", async () => {
    const annotations = { "sagong.dev/heartbeat-timeout": "10s", "sagong.dev/service-restart": "" };
    for (const name of ["node-1", "node-2"])
      await cluster.client.patch(NODES, { name }, { metadata: { annotations } }, { type: "merge" });
    const pod = await runPod("db", "node-1");
    for (let i = 0; i < 15; i++) await advanceTime(2_000, "node-2");
    expect(isReady(await getPod(pod))).toBe(true);
    for (let i = 0; i < 15; i++) await advanceTime(2_000, "node-2");
    expect(isReady(await getPod(pod))).toBe(false);
  });

  it("missed heartbeats make a node Unknown and tainted, and its pods not ready", async () => {
    const lost = await runPod("lost", "node-1", unreachableFor(300));
    const kept = await runPod("kept", "node-2", unreachableFor(300));
    await advanceTime(40_000, "node-2");
    expect(await getReadyStatus("node-1")).toBe("True");
    await advanceTime(20_000, "node-2");
    expect([await getReadyStatus("node-1"), await getReadyStatus("node-2")]).toEqual([
      "Unknown",
      "True",
    ]);
    expect([await listTaints("node-1"), await listTaints("node-2")]).toEqual([
      TAINTED.slice(0, 1),
      [],
    ]);
    await advanceTime(10_000, "node-2");
    expect([await listTaints("node-1"), await listTaints("node-2")]).toEqual([TAINTED, []]);
    expect([isReady(await getPod(lost)), isReady(await getPod(kept))]).toEqual([false, true]);
    expect((await getPod(lost)).status?.phase).toBe("Running");
    expect(await cluster.events()).toContain(
      "NodeNotReady: Node node-1 status is now: NodeNotReady",
    );
  });

  it("evicts each pod when its toleration expires, and reports the reason", async () => {
    const patient = await runPod("patient", "node-1", unreachableFor(300));
    const impatient = await runPod("impatient", "node-1", unreachableFor(5));
    const eternal = await runPod("eternal", "node-1", [{ operator: "Exists" }]);
    const elsewhere = await runPod("elsewhere", "node-2");
    await advanceTime(80_000, "node-2");
    expect(await isGoing(impatient)).toBe(true);
    expect(await isGoing(patient)).toBe(false);
    await advanceTime(240_000, "node-2");
    expect(await isGoing(patient)).toBe(false);
    await advanceTime(60_000, "node-2");
    expect(await isGoing(patient)).toBe(true);
    expect((await getPod(patient)).status?.conditions).toContainEqual(
      expect.objectContaining({
        type: "DisruptionTarget",
        status: "True",
        reason: "DeletionByTaintManager",
      }),
    );
    await advanceTime(600_000, "node-2");
    expect([await isGoing(eternal), await isGoing(elsewhere)]).toEqual([false, false]);
    expect(await cluster.events()).toContain(
      "TaintManagerEviction: Marking for deletion Pod default/patient",
    );
  });

  it("a node that comes back in time loses its taints and keeps its pods", async () => {
    const pod = await runPod("p", "node-1", unreachableFor(300));
    await advanceTime(120_000, "node-2");
    expect(await listTaints("node-1")).toEqual(TAINTED);
    await postReadyCondition("node-1");
    await advanceTime(600_000, "node-1", "node-2");
    expect([await listTaints("node-1"), await isGoing(pod)]).toEqual([[], false]);
  });

  it("a manually added taint also evicts pods when their toleration expires", async () => {
    const pod = await runPod("p", "node-2", [
      { key: "drain", operator: "Exists", effect: "NoExecute", tolerationSeconds: 20 },
    ]);
    const spec = { taints: [{ key: "drain", effect: "NoExecute" }] };
    await cluster.client.patch(NODES, { name: "node-2" }, { spec }, { type: "merge" });
    await advanceTime(15_000, "node-1", "node-2");
    expect(await isGoing(pod)).toBe(false);
    await advanceTime(10_000, "node-1", "node-2");
    expect(await isGoing(pod)).toBe(true);
  });

  it("no pod is evicted when all nodes become unreachable, or when the first node returns", async () => {
    const pods = [
      await runPod("a", "node-1", unreachableFor(5)),
      await runPod("b", "node-2", unreachableFor(5)),
    ];
    const areTerminating = () => Promise.all(pods.map(isGoing));
    // The last heartbeats of the two nodes are up to one renewal period apart.
    await advanceTime(10_000, "node-2");
    await advanceTime(3_600_000);
    expect([await getReadyStatus("node-1"), await getReadyStatus("node-2")]).toEqual([
      "Unknown",
      "Unknown",
    ]);
    expect([await listTaints("node-1"), await listTaints("node-2")]).toEqual([
      TAINTED.slice(0, 1),
      TAINTED.slice(0, 1),
    ]);
    expect(await areTerminating()).toEqual([false, false]);
    await postReadyCondition("node-1");
    await advanceTime(10_000, "node-1");
    expect(await areTerminating()).toEqual([false, false]);
    await postReadyCondition("node-2");
    await advanceTime(600_000, "node-1", "node-2");
    expect(await areTerminating()).toEqual([false, false]);
    expect([await listTaints("node-1"), await listTaints("node-2")]).toEqual([[], []]);
  });

  it("toleration timers on an unreachable node restart when other nodes return", async () => {
    const pod = await runPod("a", "node-1", unreachableFor(300));
    await advanceTime(3_600_000);
    await postReadyCondition("node-2");
    await advanceTime(300_000, "node-2");
    expect([await isGoing(pod), await listTaints("node-1")]).toEqual([false, TAINTED]);
    await advanceTime(30_000, "node-2");
    expect(await isGoing(pod)).toBe(true);
  });

  it("toleration timers on an unreachable node restart after the controller restarts", async () => {
    const pod = await runPod("a", "node-1", unreachableFor(300));
    const [first] = running;
    await advanceTime(80_000, "node-2");
    expect(await listTaints("node-1")).toEqual(TAINTED);
    await first?.close();
    await advanceTime(3_600_000);
    running.push(startAnother());
    await advanceTime(300_000, "node-2");
    expect(await isGoing(pod)).toBe(false);
    await advanceTime(20_000, "node-2");
    expect(await isGoing(pod)).toBe(true);
  });

  it("records events for added and removed nodes", async () => {
    await cluster.client.delete(NODES, { name: "node-1" });
    await advanceTime(5_000, "node-2");
    const events = await cluster.events();
    expect(events).toContain(
      "RegisteredNode: Node node-2 event: Registered Node node-2 in Controller",
    );
    expect(events).toContain(
      "RemovingNode: Node node-1 event: Removing Node node-1 from Controller",
    );
  });

  it("a failed update of one node does not block the other nodes", async () => {
    await cluster.client.create(NODES, {
      metadata: { name: "aaa", finalizers: ["example.com/x"] },
    });
    await cluster.client.delete(NODES, { name: "aaa" });
    await advanceTime(70_000);
    expect([await getReadyStatus("node-1"), await getReadyStatus("node-2")]).toEqual([
      "Unknown",
      "Unknown",
    ]);
  });
});

it("NodeLifecycleController queues only the node whose heartbeats are missing", async () => {
  await advanceTime(10_000, "node-1", "node-2");
  const add = vi.spyOn(WorkQueue.prototype, "add");
  onTestFinished(() => add.mockRestore());
  await advanceTime(30_000, "node-1");
  expect(add).not.toHaveBeenCalled();
  await advanceTime(30_000, "node-1");
  expect(new Set(add.mock.calls.flat())).toEqual(new Set(["node-2"]));
});
