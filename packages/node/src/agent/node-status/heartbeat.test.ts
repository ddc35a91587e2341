import { ApiError, LEASES, NAMESPACES, NODES } from "@sagong/api";
import type { Lease } from "@sagong/api/gen/coordination-v1";
import type { Node } from "@sagong/api/gen/core-v1";
import { silentLogger, VirtualClock } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { advanceClock, type MemoryCluster, openMemoryCluster } from "@sagong/insight/fork";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import type { NodeFacts } from "../node-object.ts";
import { NO_PRESSURE, type NodePressure } from "../pressure/node-pressure.ts";
import { Heartbeat, LEASE_NAMESPACE } from "./heartbeat.ts";

let clock: VirtualClock;
let cluster: MemoryCluster;
let heartbeat: Heartbeat;
let isDown: boolean;
let pressure: NodePressure;
const events: string[] = [];

const FACTS: NodeFacts = {
  name: "n",
  addresses: ["10.0.0.1", "fd00::1"],
  port: 10_250,
  podCidr: "127.64.0.0/16",
  labels: { zone: "z" },
  cpus: 2,
  memoryBytes: 2 ** 30,
  ephemeralStorageBytes: 2 ** 34,
  maxPods: 110,
  system: {
    machineId: "m",
    systemUuid: "s",
    bootId: "b",
    kernelVersion: "6",
    osImage: "Linux",
    operatingSystem: "linux",
    architecture: "amd64",
    runtimeVersion: "process://1",
    agentVersion: "1",
  },
};

beforeEach(async () => {
  clock = new VirtualClock();
  cluster = await openMemoryCluster({ clock });
  isDown = false;
  await cluster.client.create(NAMESPACES, { metadata: { name: LEASE_NAMESPACE } });
  pressure = NO_PRESSURE;
  heartbeat = new Heartbeat(FACTS, {
    client: flakyClient(),
    clock,
    logger: silentLogger,
    readPressure: () => pressure,
    onCondition: (reason) => events.push(reason),
  });
  heartbeat.start();
  await advanceClock(clock, 10);
});
afterEach(async () => {
  await heartbeat.close();
  await cluster.close();
});

function flakyClient(): ObjectClient {
  const { client } = cluster;
  const methods = ["get", "create", "patch"] as const;
  const calls = methods.map((name) => [
    name,
    (...call: unknown[]): unknown => {
      if (isDown) return Promise.reject(new ApiError("ServiceUnavailable", "down"));
      // Arguments are passed on unchanged.
      return (client[name] as (...args: unknown[]) => unknown).apply(client, call);
    },
  ]);
  // Contains all methods that the heartbeat calls.
  return Object.fromEntries(calls) as ObjectClient;
}

const node = (): Promise<Node> => cluster.client.get(NODES, { name: "n" });
const getReadyCondition = async () =>
  (await node()).status?.conditions?.find(({ type }) => type === "Ready");
const lease = (): Promise<Lease> =>
  cluster.client.get(LEASES, { namespace: LEASE_NAMESPACE, name: "n" });

describe("Heartbeat", () => {
  it("registers the node with its info and capacity, and creates its lease", async () => {
    expect(await node()).toMatchObject({
      metadata: { labels: { "kubernetes.io/hostname": "n", zone: "z" } },
      spec: { podCIDR: "127.64.0.0/16" },
      status: {
        capacity: {
          cpu: "2",
          memory: "1Gi",
          "ephemeral-storage": "17179869184",
          pods: "110",
        },
        addresses: [
          { type: "InternalIP", address: "10.0.0.1" },
          { type: "InternalIP", address: "fd00::1" },
          { type: "Hostname" },
        ],
        daemonEndpoints: { kubeletEndpoint: { Port: 10_250 } },
      },
    });
    expect((await getReadyCondition())?.status).toBe("True");
    const { metadata, spec } = await lease();
    expect(metadata.ownerReferences).toMatchObject([{ kind: "Node", name: "n" }]);
    expect(spec).toMatchObject({ holderIdentity: "n", leaseDurationSeconds: 40 });
  });

  it("renews the lease every 10 s, and the status every 5 min", async () => {
    const times = new Set<string | undefined>();
    for (let i = 0; i < 29; i++) {
      await advanceClock(clock, 10_000);
      times.add((await lease()).spec?.renewTime);
    }
    expect(times.size).toBe(29);
    expect((await getReadyCondition())?.lastHeartbeatTime).toBe("2026-01-01T00:00:00Z");
    await advanceClock(clock, 10_000);
    expect((await getReadyCondition())?.lastHeartbeatTime).toBe("2026-01-01T00:05:00Z");
    expect((await getReadyCondition())?.lastTransitionTime).toBe("2026-01-01T00:00:00Z");
  });

  it("reports extended resources as allocatable while they are advertised", async () => {
    const advertise = (count: string | null): Promise<Node> => {
      const patch = { status: { capacity: { "example.com/gpu": count } } };
      const options = { type: "merge", subresource: "status" } as const;
      return cluster.client.patch(NODES, { name: "n" }, patch, options);
    };
    const getAllocatableGpus = async () => (await node()).status?.allocatable?.["example.com/gpu"];
    await advertise("4");
    await advanceClock(clock, 10_000);
    expect(await getAllocatableGpus()).toBe("4");
    await advertise(null);
    await advanceClock(clock, 10_000);
    expect(await getAllocatableGpus()).toBeUndefined();
  });

  it("updates the status immediately if the node was marked as unreachable", async () => {
    const conditions = [{ type: "Ready", status: "Unknown", reason: "NodeStatusUnknown" }];
    await cluster.client.patch(
      NODES,
      { name: "n" },
      { status: { conditions } },
      { type: "merge", subresource: "status" },
    );
    await advanceClock(clock, 10_000);
    expect(await getReadyCondition()).toMatchObject({ status: "True", reason: "KubeletReady" });
  });

  it("does not register a deleted node again until the agent restarts", async () => {
    await cluster.client.delete(NODES, { name: "n" });
    await advanceClock(clock, 60_000);
    await expect(node()).rejects.toMatchObject({ reason: "NotFound" });
    await heartbeat.close();
    heartbeat = new Heartbeat(FACTS, { client: flakyClient(), clock, logger: silentLogger });
    heartbeat.start();
    await advanceClock(clock, 10);
    expect((await getReadyCondition())?.status).toBe("True");
  });

  it("reports a change of node pressure immediately, and records an event", async () => {
    const condition = async (type: string) =>
      (await node()).status?.conditions?.find((one) => one.type === type);
    for (const type of ["MemoryPressure", "DiskPressure", "PIDPressure"]) {
      expect((await condition(type))?.status).toBe("False");
    }
    events.length = 0;
    pressure = { ...NO_PRESSURE, disk: true };
    await advanceClock(clock, 10_000);
    expect(await condition("DiskPressure")).toMatchObject({
      status: "True",
      reason: "KubeletHasDiskPressure",
    });
    expect(events).toEqual(["NodeHasDiskPressure"]);
  });

  it("retries every second while the server is down", async () => {
    isDown = true;
    await advanceClock(clock, 60_000);
    const before = (await lease()).spec?.renewTime;
    isDown = false;
    await advanceClock(clock, 1_000);
    expect((await lease()).spec?.renewTime).not.toBe(before);
  });
});

it("renews the lease five times within the timeout of the Node's annotation", async () => {
  const { client } = cluster;
  const { name } = FACTS;
  const metadata = { annotations: { "sagong.dev/heartbeat-timeout": "10s" } };
  await client.patch(NODES, { name }, { metadata }, { type: "merge" });
  await advanceClock(clock, 10_000);
  const times = new Set<string | undefined>();
  for (let second = 0; second < 10; second++) {
    times.add((await client.get(LEASES, { namespace: LEASE_NAMESPACE, name })).spec?.renewTime);
    await advanceClock(clock, 1_000);
  }
  expect(times.size).toBe(5);
});
