import {
  ApiError,
  DEVICE_CLASSES,
  DEVICE_TAINT_RULES,
  NODES,
  PODS,
  RESOURCE_CLAIMS as CLAIMS,
  RESOURCE_SLICES,
} from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { ResourceClaim } from "@sagong/api/gen/resource-v1";
import type { ObjectClient } from "@sagong/client";
import type { RunningComponent } from "@sagong/client/controller";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { runScheduler } from "./start-scheduler.ts";
import { nodeOf } from "./testing/cluster-objects.ts";

let cluster: ControllerCluster;
/** Number of upcoming bindings to refuse. */
let refusals = 0;
beforeEach(async () => {
  refusals = 0;
  const stopped = new AbortController().signal;
  let running: Promise<RunningComponent> | undefined;
  cluster = await openControllerCluster({
    through: withRefusedBindings,
    before: async (client) => {
      for (const name of ["a", "b"]) {
        const { metadata, status } = nodeOf(name);
        const node = await client.create(NODES, { metadata: { name: metadata.name }, status });
        await client.update(NODES, { ...node, spec: {} }); // Removes the taints, as for a ready node.
        const pool = { name, generation: 1, resourceSliceCount: 1 };
        const spec = { driver: "a.com", nodeName: name, pool, devices: [{ name: "gpu" }] };
        await client.create(RESOURCE_SLICES, { metadata: { name }, spec });
      }
      await client.create(DEVICE_CLASSES, { metadata: { name: "gpu" }, spec: {} });
    },
    controllers: (context) => [
      {
        name: "scheduler",
        start: () => {
          running = runScheduler({}, context, stopped);
        },
        close: async () => (await running)?.close(),
      },
    ],
  });
});
afterEach(() => cluster.close());

function withRefusedBindings(client: ObjectClient): ObjectClient {
  const createSubresource: ObjectClient["createSubresource"] = async (...call) => {
    if (refusals-- > 0) throw new ApiError("InternalError", "no bindings today");
    return client.createSubresource(...call);
  };
  return new Proxy(client, {
    get: (_, name) => {
      if (name === "createSubresource") return createSubresource;
      const method: unknown = Reflect.get(client, name);
      return typeof method === "function" ? method.bind(client) : method;
    },
  });
}

const keyOf = (name: string) => ({ namespace: "default", name });
const makeClaim = (name: string): Promise<ResourceClaim> =>
  cluster.client.create(CLAIMS, {
    metadata: keyOf(name),
    spec: { devices: { requests: [{ name: "gpu", exactly: { deviceClassName: "gpu" } }] } },
  });
const makePod = (name: string, resourceClaimName: string): Promise<Pod> =>
  cluster.client.create(PODS, {
    metadata: keyOf(name),
    spec: {
      containers: [{ name: "c", image: "i" }],
      resourceClaims: [{ name: "gpu", resourceClaimName }],
    },
  });
const listPodNodes = async (): Promise<readonly string[]> =>
  (await cluster.pods()).map(({ spec }) => spec?.nodeName ?? "none");
const poolOf = async (name: string): Promise<string | undefined> => {
  const { status } = await cluster.client.get(CLAIMS, keyOf(name));
  return status?.allocation?.devices?.results?.[0]?.pool;
};

describe("extended resources", () => {
  const GPU = "a.com/gpu";
  const requestResource = (name: string, resource = GPU): Promise<Pod> => {
    const container = { image: "i", resources: { limits: { [resource]: "1" } } };
    const spec = {
      initContainers: [{ name: "init", ...container }],
      containers: [{ name: "main", ...container }],
    };
    return cluster.client.create(PODS, { metadata: keyOf(name), spec });
  };
  const nameResource = (): Promise<unknown> =>
    cluster.client.patch(
      DEVICE_CLASSES,
      { name: "gpu" },
      { spec: { extendedResourceName: GPU } },
      { type: "merge" },
    );

  it("waiting pods get a device each once a class provides their resource", async () => {
    for (const name of ["p1", "p2", "p3"]) await requestResource(name);
    await cluster.elapse(2_000);
    await nameResource();
    await cluster.elapse(5_000);
    expect((await listPodNodes()).toSorted()).toEqual(["a", "b", "none"]);
    const pod = (await cluster.pods()).find(({ spec }) => spec?.nodeName === "a");
    const status = pod?.status?.extendedResourceClaimStatus;
    expect(await poolOf(status?.resourceClaimName ?? "")).toBe("a");
    expect(status?.requestMappings).toEqual(
      ["main", "init"].map((containerName) => ({
        containerName,
        resourceName: GPU,
        requestName: "container-1-request-0",
      })),
    );
  });

  it("a node with a device plug-in needs no claim", async () => {
    const patch = { status: { allocatable: { [GPU]: "1" } } };
    await cluster.client.patch(NODES, { name: "a" }, patch, {
      type: "merge",
      subresource: "status",
    });
    await nameResource();
    for (const name of ["p1", "p2", "p3"]) await requestResource(name);
    await cluster.elapse(5_000);
    expect((await listPodNodes()).toSorted()).toEqual(["a", "b", "none"]);
    expect((await cluster.client.list(CLAIMS)).items).toHaveLength(1);
  });

  it("the claim of a failed binding is replaced", async () => {
    refusals = Infinity;
    await requestResource("p1", "deviceclass.resource.kubernetes.io/gpu");
    const getMetadata = async () => (await cluster.client.list(CLAIMS)).items[0]?.metadata;
    await cluster.until(async () => (await getMetadata())?.deletionTimestamp !== undefined);
    refusals = 0;
    const name = (await getMetadata())?.name ?? "";
    // The claim controller does this in a cluster.
    await cluster.client.patch(
      CLAIMS,
      keyOf(name),
      { metadata: { finalizers: null } },
      { type: "merge" },
    );
    await cluster.until(async () => !(await listPodNodes()).includes("none"));
    expect(await listPodNodes()).toEqual([await poolOf(name)]);
  });
});

describe("ResourceClaimReserver", () => {
  it("skips a device while a rule taints it", async () => {
    const metadata = { name: "repair" };
    const spec = { deviceSelector: { pool: "a" }, taint: { key: "broken", effect: "NoSchedule" } };
    await cluster.client.create(DEVICE_TAINT_RULES, { metadata, spec });
    for (const name of ["p1", "p2"]) await Promise.all([makeClaim(name), makePod(name, name)]);
    await cluster.elapse(5_000);
    expect((await listPodNodes()).toSorted()).toEqual(["b", "none"]);
    await cluster.client.delete(DEVICE_TAINT_RULES, metadata);
    await cluster.until(async () => (await listPodNodes()).includes("a"));
  });

  it("allocates each device once when many pods arrive at the same time", async () => {
    const names = ["p1", "p2", "p3"];
    await Promise.all(names.map(makeClaim));
    await Promise.all(names.map((name) => makePod(name, name)));
    await cluster.until(
      async () => (await listPodNodes()).filter((one) => one !== "none").length === 2,
    );
    await cluster.elapse(5_000);
    expect((await listPodNodes()).toSorted()).toEqual(["a", "b", "none"]);
    const pools = await Promise.all(names.map(poolOf));
    expect(pools).toEqual(
      (await listPodNodes()).map((name) => (name === "none" ? undefined : name)),
    );
  });

  it("schedules pods that share a claim to the node of its device", async () => {
    await makeClaim("shared");
    const names = ["p1", "p2", "p3", "p4"];
    await Promise.all(names.map((name) => makePod(name, "shared")));
    await cluster.until(async () => !(await listPodNodes()).includes("none"));
    expect(new Set(await listPodNodes())).toEqual(new Set([await poolOf("shared")]));
    const { status } = await cluster.client.get(CLAIMS, keyOf("shared"));
    expect((status?.reservedFor ?? []).map(({ name }) => name).toSorted()).toEqual(names);
  });

  it("releases devices if the pod is not bound, and allocates them again", async () => {
    refusals = 1;
    await makeClaim("one");
    await makePod("p1", "one");
    await cluster.until(() => refusals === 0);
    await cluster.elapse(100);
    expect(await poolOf("one")).toBeUndefined();
    await cluster.until(async () => !(await listPodNodes()).includes("none"));
    expect(await listPodNodes()).toEqual([await poolOf("one")]);
  });

  it("keeps a pod pending if its selector fails for a device of any node", async () => {
    const devices = [{ name: "gpu", attributes: { fast: { bool: true } } }];
    const merge = { type: "merge" } as const;
    await cluster.client.patch(RESOURCE_SLICES, { name: "a" }, { spec: { devices } }, merge);
    const selectors = [{ cel: { expression: 'device.attributes["a.com"].fast' } }];
    await cluster.client.patch(DEVICE_CLASSES, { name: "gpu" }, { spec: { selectors } }, merge);
    await makeClaim("one");
    await cluster.elapse(100);
    await makePod("p1", "one");
    const readMessage = async () => (await cluster.pods())[0]?.status?.conditions?.[0]?.message;
    await cluster.until(async () => (await readMessage()) !== undefined);
    expect(await readMessage()).toMatch(/^running "DynamicResources" .*CEL runtime error/);
    expect(await listPodNodes()).toEqual(["none"]);

    await cluster.client.delete(RESOURCE_SLICES, { name: "b" });
    await cluster.until(async () => (await listPodNodes()).includes("a"));
  });

  it("frees a claim whose device is on an unschedulable node", async () => {
    await makeClaim("one");
    const matchFields = [{ key: "metadata.name", operator: "In", values: ["a"] }];
    const nodeSelector = { nodeSelectorTerms: [{ matchFields }] };
    const results = [{ request: "gpu", driver: "a.com", pool: "a", device: "gpu" }];
    const status = { allocation: { devices: { results }, nodeSelector } };
    const options = { type: "merge", subresource: "status" } as const;
    await cluster.client.patch(CLAIMS, keyOf("one"), { status }, options);
    const closed = { spec: { unschedulable: true } };
    await cluster.client.patch(NODES, { name: "a" }, closed, { type: "merge" });
    await cluster.elapse(100);
    await makePod("p1", "one");
    await cluster.until(async () => !(await listPodNodes()).includes("none"));
    expect([await listPodNodes(), await poolOf("one")]).toEqual([["b"], "b"]);
  });
});
