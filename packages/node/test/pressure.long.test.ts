import {
  type AgentCluster,
  conditionOf,
  openAgentCluster,
  PROCESS_TEST_TIMEOUT_MS,
} from "@sagong/fixtures/agent-cluster";
import { afterAll, beforeAll, expect, it, vi } from "vitest";
import type { Signals } from "../src/agent/stats/signals.ts";

vi.setConfig({ testTimeout: PROCESS_TEST_TIMEOUT_MS, hookTimeout: PROCESS_TEST_TIMEOUT_MS });

const GIB = 1024 ** 3;
let available = 4 * GIB;
const readSignals = (): Signals => ({ "memory.available": { available, capacity: 8 * GIB } });

let cluster: AgentCluster;
beforeAll(async () => {
  cluster = await openAgentCluster({ podCidr: "127.112.0.0/16", readSignals });
});
afterAll(() => cluster.close());

it("a node under memory pressure evicts one pod, and rejects BestEffort pods", async () => {
  const main = { name: "main", command: ["sleep", "1000"] };
  const isReady = (pod: Parameters<typeof conditionOf>[0]): void =>
    expect(conditionOf(pod, "Ready")).toBe("True");
  const requests = { memory: "1Gi" };
  await cluster.run("modest", [{ ...main, resources: { requests } }]);
  await cluster.run("greedy", [main]);
  await cluster.until("modest", isReady);
  await cluster.until("greedy", isReady);
  available = GIB / 1024;
  const evicted = await cluster.until("greedy", (pod) => {
    expect(pod.status).toMatchObject({ phase: "Failed", reason: "Evicted" });
  });
  available = 4 * GIB;
  expect(evicted.status?.message).toMatch(
    /^The node was low on resource: memory\. Threshold quantity: 100Mi, available: 1Mi\. /,
  );
  expect(conditionOf(evicted, "DisruptionTarget")).toBe("True");
  await cluster.run("late", [main]);
  const refused = await cluster.until("late", (pod) => expect(pod.status?.phase).toBe("Failed"));
  expect(refused.status).toMatchObject({
    reason: "Evicted",
    message: "Pod was rejected: The node had condition: [MemoryPressure]. ",
  });
  await cluster.until("modest", isReady);
});

it("a pod that exceeds an emptyDir's sizeLimit is evicted without node pressure", async () => {
  const volumes = [{ name: "cache", emptyDir: { sizeLimit: "1Mi" } }];
  const volumeMounts = [{ name: "cache", mountPath: "/cache" }];
  const script = "head -c 2097152 /dev/zero > cache/x; sleep 1000";
  // A node that was short of memory rejects pods without a memory request for some time.
  const resources = { requests: { memory: "1Mi" } };
  const main = { name: "main", command: ["sh", "-c", script], volumeMounts, resources };
  await cluster.run("filler", [main], { volumes });
  const evicted = await cluster.until("filler", (pod) => expect(pod.status?.phase).toBe("Failed"));
  expect(evicted.status).toMatchObject({
    reason: "Evicted",
    message: 'Usage of EmptyDir volume "cache" exceeds the limit "1Mi". ',
  });
});
