import { availableParallelism } from "node:os";
import { PODS } from "@sagong/api";
import type { Container, Pod, PodCondition } from "@sagong/api/gen/core-v1";
import {
  type AgentCluster,
  conditionOf,
  eventually,
  openAgentCluster,
  PROCESS_TEST_TIMEOUT_MS,
  statusOf,
} from "@sagong/fixtures/agent-cluster";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";

vi.setConfig({ testTimeout: PROCESS_TEST_TIMEOUT_MS, hookTimeout: PROCESS_TEST_TIMEOUT_MS });

let cluster: AgentCluster;
beforeAll(async () => {
  cluster = await openAgentCluster({ podCidr: "127.111.0.0/16" });
});
afterAll(() => cluster.close());

const ALL_MILLI = availableParallelism() * 1_000;
const MEMORY = "16Mi";

const containerWithCpu = (cpu: string, more: Partial<Container> = {}): Container => ({
  name: "main",
  command: ["sh", "-c", 'echo "$CPU"; exec sleep 1000'],
  env: [
    { name: "CPU", valueFrom: { resourceFieldRef: { resource: "requests.cpu", divisor: "1m" } } },
  ],
  resources: { requests: { cpu, memory: MEMORY } },
  ...more,
});

async function run(name: string, container: Container): Promise<Pod> {
  await cluster.run(name, [container]);
  return cluster.until(name, (pod) => expect(conditionOf(pod, "Ready")).toBe("True"));
}

const resize = (name: string, cpu: string): Promise<Pod> => {
  const containers = [{ name: "main", resources: { requests: { cpu, memory: MEMORY } } }];
  const options = { type: "strategic-merge", subresource: "resize" } as const;
  return cluster.client.patch(
    PODS,
    { namespace: "default", name },
    { spec: { containers } },
    options,
  );
};

const allocatedResourcesOf = (pod: Pod): unknown => statusOf(pod, "main").allocatedResources;
const findResizePending = ({ status }: Pod): PodCondition | undefined =>
  status?.conditions?.find(({ type }) => type === "PodResizePending");

describe("a resize", () => {
  it("raises a running pod's resources without a restart, and reports it", async () => {
    const before = await run("grows", containerWithCpu("10m"));
    await resize("grows", "20m");
    const pod = await cluster.until("grows", (now) =>
      expect(allocatedResourcesOf(now)).toEqual({ cpu: "20m", memory: MEMORY }),
    );
    expect(statusOf(pod, "main").containerID).toBe(statusOf(before, "main").containerID);
    expect(statusOf(pod, "main").resources).toEqual(pod.spec?.containers[0]?.resources);
    expect(findResizePending(pod)).toBeUndefined();
    await cluster.until("grows", () => {});
    const told = await vi.waitFor(async () => {
      const events = (await cluster.events("grows")).filter((text) => text.startsWith("Resize"));
      expect(events).toHaveLength(2);
      return events;
    });
    expect(told.join()).toMatch(
      /ResizeStarted: Pod resize started: .*"cpu":"20m".*ResizeCompleted/,
    );
  });

  it("changes pod-level resources without restarting containers", async () => {
    const amounts = (cpu: string, memory: string) => ({
      requests: { cpu, memory },
      limits: { cpu, memory },
    });
    const container: Container = { name: "main", command: ["sleep", "1000"] };
    await cluster.run("whole", [container], { resources: amounts("20m", "64Mi") });
    const before = await cluster.until("whole", (pod) => {
      expect(conditionOf(pod, "Ready")).toBe("True");
      expect(pod.status?.resources).toEqual(amounts("20m", "64Mi"));
    });
    const target = { namespace: "default", name: "whole" };
    const options = { type: "strategic-merge", subresource: "resize" } as const;
    for (const resources of [amounts("50m", "128Mi"), amounts("10m", "32Mi")]) {
      await cluster.client.patch(PODS, target, { spec: { resources } }, options);
      const pod = await cluster.until("whole", ({ status, ...rest }) => {
        expect(status?.allocatedResources).toEqual(resources.requests);
        expect(status?.resources).toEqual(resources);
        expect(conditionOf({ ...rest, status }, "PodResizeInProgress")).toBeUndefined();
      });
      expect(statusOf(pod, "main").containerID).toBe(statusOf(before, "main").containerID);
    }
  });

  it("restarts a container if its resize policy says so", async () => {
    const resizePolicy = [{ resourceName: "cpu", restartPolicy: "RestartContainer" }];
    await run("restarts", containerWithCpu("10m", { resizePolicy }));
    await resize("restarts", "30m");
    await cluster.until("restarts", (pod) =>
      expect(statusOf(pod, "main")).toMatchObject({
        restartCount: 1,
        ready: true,
        resources: { requests: { cpu: "30m" } },
      }),
    );
    await eventually(async () => {
      expect(await cluster.log("restarts", "main")).toBe("30\n");
      expect(await cluster.events("restarts")).toContain(
        "Killing: Container main resize requires restart",
      );
    });
    await cluster.until("restarts", (pod) =>
      expect(conditionOf(pod, "PodResizeInProgress")).toBeUndefined(),
    );
  });

  it("is deferred until resources are free, even across restarts, and is rejected if it can never fit", async () => {
    await run("small", containerWithCpu("10m"));
    const others = ALL_MILLI - 300;
    await run("large", containerWithCpu(`${others}m`));
    await resize("small", "500m");
    const waiting = await cluster.until("small", (pod) =>
      expect(findResizePending(pod)).toMatchObject({ status: "True", reason: "Deferred" }),
    );
    expect(findResizePending(waiting)?.message).toMatch(
      /^Node didn't have enough resource: cpu, requested: 500, used: \d+, capacity: \d+$/,
    );
    expect(allocatedResourcesOf(waiting)).toEqual({ cpu: "10m", memory: MEMORY });
    await expect(resize("small", "9999")).rejects.toThrow(
      "node didn't have enough allocatable resources: cpu, requested: 9999000",
    );
    await resize("small", "400m");
    await cluster.until("small", (pod) => expect(findResizePending(pod)?.reason).toBe("Deferred"));
    await cluster.restart();
    expect(allocatedResourcesOf(await cluster.get("small"))).toEqual({
      cpu: "10m",
      memory: MEMORY,
    });
    await cluster.remove("large", 0);
    await cluster.waitUntilGone("large");
    await cluster.until("small", (pod) => {
      expect(allocatedResourcesOf(pod)).toEqual({ cpu: "400m", memory: MEMORY });
      expect(findResizePending(pod)).toBeUndefined();
    });
  });
});
