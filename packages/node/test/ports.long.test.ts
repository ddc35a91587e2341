import { once } from "node:events";
import { createServer } from "node:net";
import { SERVICES } from "@sagong/api";
import type { Container, Pod } from "@sagong/api/gen/core-v1";
import { freePort } from "@sagong/base/testing";
import {
  type AgentCluster,
  conditionOf,
  eventually,
  openAgentCluster,
  PROCESS_TEST_TIMEOUT_MS,
} from "@sagong/fixtures/agent-cluster";
import { afterAll, beforeAll, describe, expect, it, vi } from "vitest";

vi.setConfig({ testTimeout: PROCESS_TEST_TIMEOUT_MS, hookTimeout: PROCESS_TEST_TIMEOUT_MS });

let cluster: AgentCluster;
beforeAll(async () => {
  cluster = await openAgentCluster({ podCidr: "127.105.0.0/16" });
});
afterAll(() => cluster.close());

/** A container that answers HTTP requests on `host`, which is a JavaScript expression. */
function httpServerContainer(port: number, host: string, more: Partial<Container> = {}): Container {
  const listen = `createServer((ask, answer) => answer.end()).listen(${port}, ${host})`;
  const script = `require("node:http").${listen}; process.on("SIGTERM", () => process.exit())`;
  return {
    name: "main",
    command: ["node", "-e", script],
    ports: [{ containerPort: port }],
    ...more,
  };
}

const readiness = (port: number): Partial<Container> => ({
  readinessProbe: { httpGet: { port }, periodSeconds: 1 },
});
const sleepingContainer = (port: number, more: Partial<Container> = {}): Container => ({
  name: "main",
  command: ["sleep", "1000"],
  ports: [{ containerPort: port }],
  ...more,
});

const expectReady = (pod: Pod): void => expect(conditionOf(pod, "Ready")).toBe("True");
const expectUnready = (pod: Pod): void => expect(conditionOf(pod, "Ready")).toBe("False");
const addressOf = async (name: string): Promise<string> =>
  (await cluster.get(name)).status?.podIP ?? "";

/** Resolves with the message of the pod's latest event with this reason. */
const waitForEventMessage = (name: string, reason: string): Promise<string> =>
  eventually(async () => {
    const found = (await cluster.events(name)).filter((text) => text.startsWith(`${reason}: `));
    expect(found).not.toEqual([]);
    return found.at(-1)?.slice(reason.length + 2) ?? "";
  });

describe.skipIf(process.platform !== "linux")("pods that share the machine's network", () => {
  it("get events about a host port that is not forwarded, and about a stop signal", async () => {
    const ports = [{ containerPort: 8080, hostPort: 8081 }];
    const container = sleepingContainer(8080, { ports, lifecycle: { stopSignal: "SIGQUIT" } });
    await cluster.run("mapped", [container], { os: { name: "linux" } });
    expect(await waitForEventMessage("mapped", "HostPortNotApplied")).toContain(
      "8081 to port 8080",
    );
    expect(await waitForEventMessage("mapped", "StopSignalNotApplied")).toContain(
      "not with SIGQUIT",
    );
    await cluster.remove("mapped", 0);
  });

  it("a server that listens on all addresses does not make another pod ready, and both pods get a hint", async () => {
    const port = await freePort();
    await cluster.run("greedy", [httpServerContainer(port, '"0.0.0.0"', readiness(port))]);
    await cluster.until("greedy", expectReady);
    expect(await waitForEventMessage("greedy", "PortOnAllAddresses")).toBe(
      `Container main listens on 0.0.0.0:${port}. This uses the port on the whole machine: it is open to the network, and no other pod here can use it. Listen on the pod's own address instead, $POD_IP (here ${await addressOf("greedy")})`,
    );
    await cluster.run("probed", [sleepingContainer(port, readiness(port))]);
    await cluster.run("declared", [sleepingContainer(port)]);
    const message = await waitForEventMessage("declared", "PortConflict");
    expect(message).toContain(
      `Port ${port} of this pod is answered by pod default/greedy, which listens on 0.0.0.0:${port}, so the pod is not ready`,
    );
    expect(message).toContain(`$POD_IP (here ${await addressOf("declared")})`);
    await cluster.until("declared", expectUnready);
    expect(await waitForEventMessage("probed", "Unhealthy")).toBe(
      `Readiness probe failed: ${await addressOf("probed")}:${port} is answered by pod default/greedy, which listens on 0.0.0.0:${port}`,
    );
    await cluster.until("probed", expectUnready);
    // The condition recovers: without the pod `greedy`, the port is no longer taken.
    await cluster.remove("greedy", 0);
    await cluster.until("declared", expectReady);
  });

  it("servers in different pods can use the same port if they listen on $POD_IP", async () => {
    const port = await freePort();
    for (const name of ["left", "right"]) {
      await cluster.run(name, [httpServerContainer(port, "process.env.POD_IP", readiness(port))]);
    }
    for (const name of ["left", "right"]) {
      await cluster.until(name, expectReady);
      const events = (await cluster.events(name)).filter((text) => text.startsWith("Port"));
      expect(events).toEqual([]);
    }
  });

  it("a pod that exits because its port is taken gets a hint that says who uses the port", async () => {
    const port = await freePort();
    await cluster.run("first", [httpServerContainer(port, "process.env.POD_IP", readiness(port))]);
    await cluster.until("first", expectReady);
    await cluster.run("second", [httpServerContainer(port, '"::"')], { restartPolicy: "Never" });
    expect(await waitForEventMessage("second", "PortConflict")).toBe(
      `Container main ended because port ${port} is taken by pod default/first, which listens on ${await addressOf("first")}:${port}. Pods here share the network of the machine: each must listen on its own address, $POD_IP (here ${await addressOf("second")}), and not on 0.0.0.0 or ::`,
    );
  });

  it("a pod is unready if another pod listens on its service's target port, even an undeclared port", async () => {
    const port = await freePort();
    await cluster.run("everywhere", [httpServerContainer(port, '"0.0.0.0"')]);
    await waitForEventMessage("everywhere", "PortOnAllAddresses");
    await cluster.run("silent", [{ name: "main", command: ["sleep", "1000"] }]);
    await cluster.until("silent", expectReady);
    await cluster.client.create(SERVICES, {
      metadata: { namespace: "default", name: "silent" },
      spec: { selector: { app: "silent" }, ports: [{ port: 80, targetPort: port }] },
    });
    await cluster.until("silent", expectUnready);
  });

  it("a daemon that left its container's session still counts as part of its pod", async () => {
    const port = await freePort();
    const script = `require("node:net").createServer().listen(${port}, process.env.POD_IP)`;
    // The shell that starts the server ends at once, so the server has no parent in the container.
    const start = `(setsid sh -c 'echo $$$$ > pid; exec node -e "$0"' '${script}' &); exec sleep 1000`;
    const main: Container = {
      name: "main",
      command: ["sh", "-c", start],
      readinessProbe: { tcpSocket: { port }, periodSeconds: 1 },
      lifecycle: { preStop: { exec: { command: ["sh", "-c", "kill $(cat pid)"] } } },
    };
    await cluster.run("daemon", [main]);
    await cluster.until("daemon", expectReady);
    await cluster.remove("daemon");
    await cluster.waitUntilGone("daemon");
  });

  it("a host server is not attributed to any pod", async () => {
    const port = await freePort();
    const machine = createServer().listen(port, "0.0.0.0");
    await once(machine, "listening");
    await cluster.run("shadowed", [
      sleepingContainer(port, { readinessProbe: { tcpSocket: { port }, periodSeconds: 1 } }),
    ]);
    expect(await waitForEventMessage("shadowed", "Unhealthy")).toContain(
      `is answered by process ${process.pid} (`,
    );
    machine.close();
  });
});
