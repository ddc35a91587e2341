import {
  conditionOf,
  eventually,
  openAgentCluster,
  PROCESS_TEST_TIMEOUT_MS,
  processesIn,
} from "@sagong/fixtures/agent-cluster";
import { expect, it, vi } from "vitest";

vi.setConfig({ testTimeout: PROCESS_TEST_TIMEOUT_MS, hookTimeout: PROCESS_TEST_TIMEOUT_MS });

it.skipIf(process.platform !== "linux")(
  "containers that stop with their agent are not restarted, even on a slow machine",
  async () => {
    let look: Promise<void> | undefined;
    const held = vi.fn<() => void>();
    const cluster = await openAgentCluster({
      podCidr: "127.112.0.0/16",
      shutdownGraceMs: 1_000,
      beforePortLook: async () => {
        if (look) held();
        await look;
      },
    });
    const ports = [{ containerPort: 9 }];
    await cluster.run("web", [{ name: "main", command: ["sleep", "1000"], ports }]);
    await cluster.until("web", (pod) => expect(conditionOf(pod, "Ready")).toBe("True"));
    let release = (): void => {};
    look = new Promise((resolve) => {
      release = resolve;
    });
    await eventually(() => expect(held).toHaveBeenCalled());
    const [before] = processesIn(cluster.dataDir);
    const closed = cluster.restart(async () => expect(processesIn(cluster.dataDir)).toEqual([]));
    await eventually(() => expect(processesIn(cluster.dataDir)).not.toContain(before));
    // Let the event loop run a few times, so that a wrong container restart would show up.
    await new Promise((resolve) => setImmediate(resolve));
    release();
    look = undefined;
    await closed;
    await cluster.close();
  },
);
