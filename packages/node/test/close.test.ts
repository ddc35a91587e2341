import { once } from "node:events";
import { connect } from "node:net";
import { EVENTS, NODES } from "@sagong/api";
import { createLogger, type LogRecord } from "@sagong/base";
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

it("closes although the API server never answers", async () => {
  const logged: LogRecord[] = [];
  const logger = createLogger("warn", (record) => logged.push(record));
  const cluster = await openAgentCluster({ podCidr: "127.112.0.0/16", logger });
  const hang = (): Promise<never> => new Promise(() => {});
  const held = vi.fn<typeof hang>(hang);
  await cluster.restart(async () => {
    vi.spyOn(cluster.client, "get").mockImplementation(held);
    vi.spyOn(cluster.client, "create").mockImplementation(held);
  });
  await eventually(() =>
    expect(held.mock.calls.flat()).toEqual(expect.arrayContaining([NODES, EVENTS])),
  );
  await cluster.close();
  expect(logged).toContainEqual(
    expect.objectContaining({
      message: "heartbeat failed",
      fields: expect.objectContaining({ error: "the node agent is stopping" }),
    }),
  );
});

it("closes although a client has not finished its TLS handshake", async () => {
  const cluster = await openAgentCluster({ podCidr: "127.112.0.0/16" });
  const port = await eventually(async () => {
    const { status } = await cluster.client.get(NODES, { name: "node-1" });
    const { Port = 0 } = status?.daemonEndpoints?.kubeletEndpoint ?? {};
    expect(Port).toBeGreaterThan(0);
    return Port;
  });
  const socket = connect(port, "127.0.0.1");
  await once(socket, "connect");
  await cluster.log("none", "none"); // The server accepts connections in order.
  await Promise.all([cluster.close(), once(socket, "close")]);
  expect(socket.destroyed).toBe(true);
});
