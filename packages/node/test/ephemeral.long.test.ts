import { PODS } from "@sagong/api";
import type { ContainerStatus, Pod } from "@sagong/api/gen/core-v1";
import {
  type AgentCluster,
  conditionOf,
  openAgentCluster,
  PROCESS_TEST_TIMEOUT_MS,
  statusOf,
} from "@sagong/fixtures/agent-cluster";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";

vi.setConfig({ testTimeout: PROCESS_TEST_TIMEOUT_MS, hookTimeout: PROCESS_TEST_TIMEOUT_MS });

let cluster: AgentCluster;
beforeAll(async () => {
  cluster = await openAgentCluster({ podCidr: "127.110.0.0/16" });
});
afterAll(() => cluster.close());

const main = { name: "main", command: ["sleep", "1000"] };

/** Adds an ephemeral container, as kubectl debug does. */
const look = async (
  pod: string,
  name: string,
  script: string,
  targetContainerName?: string,
): Promise<Pod> => {
  const container = { name, image: "tools", command: ["sh", "-c", script], targetContainerName };
  const patch = { spec: { ephemeralContainers: [container] } };
  const options = { type: "strategic-merge", subresource: "ephemeralcontainers" } as const;
  return cluster.client.patch(PODS, { namespace: "default", name: pod }, patch, options);
};

const findEphemeralStatus = ({ status }: Pod, name: string): ContainerStatus | undefined =>
  status?.ephemeralContainerStatuses?.find((one) => one.name === name);

describe("ephemeral containers", () => {
  it("run once in a running pod, keep their log, and do not affect other containers", async () => {
    await cluster.run("web", [main]);
    const before = await cluster.until("web", (pod) =>
      expect(conditionOf(pod, "Ready")).toBe("True"),
    );
    await look("web", "first", "echo seen; exit 3");
    await look("web", "second", "sleep 1000", "main");
    const pod = await cluster.until("web", (now) => {
      expect(findEphemeralStatus(now, "first")?.state?.terminated?.exitCode).toBe(3);
      expect(findEphemeralStatus(now, "second")?.state?.running).toBeDefined();
    });
    expect(findEphemeralStatus(pod, "first")).toMatchObject({
      restartCount: 0,
      ready: false,
      image: "tools",
    });
    expect(conditionOf(pod, "Ready")).toBe("True");
    expect(statusOf(pod, "main").containerID).toBe(statusOf(before, "main").containerID);
    expect(await cluster.log("web", "first")).toBe("seen\n");
    // A new agent must know that the container has run.
    await cluster.restart();
    await look("web", "third", "true");
    const later = await cluster.until("web", (now) =>
      expect(findEphemeralStatus(now, "third")?.state?.terminated).toBeDefined(),
    );
    expect(findEphemeralStatus(later, "first")).toEqual(findEphemeralStatus(pod, "first"));
    await cluster.remove("web", 0);
    await cluster.waitUntilGone("web");
  });

  it("start while an init container is still running", async () => {
    const init = { name: "init", image: "none", command: ["sleep", "1000"] };
    await cluster.run("stuck", [main], { initContainers: [init] });
    await cluster.until("stuck", (pod) =>
      expect(statusOf(pod, "init").state?.running).toBeDefined(),
    );
    await look("stuck", "debugger", "sleep 1000");
    await cluster.until("stuck", (pod) =>
      expect(findEphemeralStatus(pod, "debugger")?.state?.running).toBeDefined(),
    );
    await look("stuck", "early", "true", "main");
    await cluster.until("stuck", (pod) =>
      expect(findEphemeralStatus(pod, "early")?.state?.waiting?.message).toBe(
        'the target container "main" is not running',
      ),
    );
  });

  it("do not block a pod's termination", async () => {
    const brief = { name: "main", command: ["sh", "-c", "until [ -e go ]; do sleep 0.05; done"] };
    await cluster.run("brief", [brief], { restartPolicy: "Never" });
    await cluster.until("brief", (pod) => expect(conditionOf(pod, "Ready")).toBe("True"));
    await look("brief", "debugger", "trap 'exit 0' TERM; while :; do sleep 0.05; done");
    await cluster.until("brief", (pod) =>
      expect(findEphemeralStatus(pod, "debugger")?.state?.running).toBeDefined(),
    );
    await look(
      "brief",
      "ends",
      'for root in "$SAGONG_ROOT"/../../*/root; do touch "$root/go"; done',
    );
    await cluster.until("brief", (pod) => {
      expect(pod.status?.phase).toBe("Succeeded");
      expect(findEphemeralStatus(pod, "debugger")?.state?.terminated).toBeDefined();
    });
  });
});
