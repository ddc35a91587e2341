import { ApiError, ENDPOINT_SLICES, NODES } from "@sagong/api";
import { silentLogger, VirtualClock } from "@sagong/base";
import {
  type AgentCluster,
  conditionOf,
  eventually,
  openAgentCluster,
  PROCESS_TEST_TIMEOUT_MS,
  processesIn,
} from "@sagong/fixtures/agent-cluster";
import { advanceClock, type MemoryCluster, openMemoryCluster } from "@sagong/insight/fork";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { announceShutdown } from "./announce-shutdown.ts";

const LIMIT_MS = 2_000;
const SLICE = { namespace: "default", name: "web-1" };

async function createNode({ client }: Pick<AgentCluster, "client">, address: string) {
  const name = `at-${address}`;
  await client.create(NODES, { metadata: { name } });
  const status = {
    addresses: [{ type: "InternalIP", address }],
    conditions: [{ type: "Ready", status: "True" }],
  };
  await client.patch(NODES, { name }, { status }, { type: "merge", subresource: "status" });
}

/** Writes the slice as the endpoint slice controller does. */
async function setServing({ client }: Pick<AgentCluster, "client">, serving: boolean) {
  const endpoint = { addresses: ["10.0.0.9"], nodeName: "node-1", conditions: { serving } };
  await client.patch(ENDPOINT_SLICES, SLICE, { endpoints: [endpoint] }, { type: "merge" });
}

async function createSlice(cluster: Pick<AgentCluster, "client">) {
  const managedBy = "endpointslice-controller.k8s.io";
  const labels = { "endpointslice.kubernetes.io/managed-by": managedBy };
  const metadata = { ...SLICE, labels };
  await cluster.client.create(ENDPOINT_SLICES, { metadata, addressType: "IPv4", endpoints: [] });
  await setServing(cluster, true);
}

describe("announceShutdown()", () => {
  let clock: VirtualClock;
  let cluster: MemoryCluster;
  let steps: string[];

  beforeEach(async () => {
    clock = new VirtualClock();
    cluster = await openMemoryCluster({ clock });
    steps = [];
    await createSlice(cluster);
  });
  afterEach(() => cluster.close());

  const step = (name: string) => async (): Promise<void> => void steps.push(name);

  function announce(reportShutdown = step("node")): Promise<void> {
    return announceShutdown(
      { nodeName: "node-1", address: "10.0.0.1", limitMs: LIMIT_MS },
      {
        client: cluster.client,
        clock,
        logger: silentLogger,
        heartbeat: { reportShutdown },
        statuses: { markAllUnready: step("pods") },
      },
    ).then(step("containers"));
  }

  it("updates the node, then the pods, and waits until their endpoints are removed", async () => {
    await createNode(cluster, "10.0.0.2");
    const announced = announce();
    await advanceClock(clock, LIMIT_MS / 2);
    expect(steps).toEqual(["node", "pods"]);
    await setServing(cluster, false);
    await advanceClock(clock, 10);
    expect(steps).toEqual(["node", "pods", "containers"]);
    await announced;
  });

  it("does not wait for endpoints that no other machine uses", async () => {
    await createNode(cluster, "10.0.0.1");
    const announced = announce();
    await advanceClock(clock, 10);
    expect(steps).toEqual(["node", "pods", "containers"]);
    await announced;
  });

  it("gives up if the API server fails, and times out if it hangs", async () => {
    await announce(() => Promise.reject(new ApiError("ServiceUnavailable", "down")));
    expect(steps).toEqual(["containers"]);
    const announced = announce(() => new Promise(() => {}));
    await advanceClock(clock, LIMIT_MS - 1);
    expect(steps).toEqual(["containers"]);
    await advanceClock(clock, 1);
    expect(steps).toEqual(["containers", "containers"]);
    await announced;
  });
});

it.skipIf(process.platform !== "linux")(
  "an agent removes its pods from services before stopping them, and is ready after a restart",
  async () => {
    const cluster = await openAgentCluster({ podCidr: "127.113.0.0/16", shutdownGraceMs: 60_000 });
    const readyNode = async () => {
      const { status } = await cluster.client.get(NODES, { name: "node-1" });
      return status?.conditions?.find(({ type }) => type === "Ready");
    };
    await createNode(cluster, "10.0.0.2");
    await createSlice(cluster);
    await cluster.run("web", [{ name: "main", command: ["sleep", "1000"] }]);
    await cluster.until("web", (pod) => expect(conditionOf(pod, "Ready")).toBe("True"));
    const restarted = cluster.restart(async () => {
      expect(processesIn(cluster.dataDir)).toEqual([]);
    });
    const { status } = await cluster.until("web", (pod) =>
      expect(conditionOf(pod, "Ready")).toBe("False"),
    );
    expect(status?.containerStatuses).toMatchObject([{ ready: false, state: { running: {} } }]);
    expect(await readyNode()).toMatchObject({
      status: "False",
      reason: "KubeletNotReady",
      message: "node is shutting down",
    });
    expect(processesIn(cluster.dataDir)).toHaveLength(1);
    await setServing(cluster, false);
    await restarted;
    await eventually(async () => expect((await readyNode())?.status).toBe("True"));
    await cluster.until("web", (pod) => expect(conditionOf(pod, "Ready")).toBe("True"));
    await cluster.close();
  },
  PROCESS_TEST_TIMEOUT_MS,
);
