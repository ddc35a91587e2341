import {
  DEVICE_TAINT_RULES as RULES,
  keyOf,
  PODS,
  RESOURCE_CLAIMS,
  RESOURCE_SLICES,
} from "@sagong/api";
import type { DeviceTaintSelector, DeviceToleration } from "@sagong/api/gen/resource-v1";
import { consumerOf } from "@sagong/api/types";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { DeviceTaintEvictionController } from "./reconciler.ts";

let cluster: ControllerCluster;
beforeEach(async () => {
  cluster = await openControllerCluster({
    controllers: (context, events) => [new DeviceTaintEvictionController(context, events)],
  });
});
afterEach(() => cluster.close());

const TAINT = { key: "broken", effect: "NoExecute" };
const metadata = { name: "repair" };

/** Creates a bound pod with a claim for the device of the same name. */
async function runPod(name: string, tolerations: readonly DeviceToleration[] = []): Promise<void> {
  const { client } = cluster;
  const pod = await client.create(PODS, {
    metadata: { namespace: "default", name },
    spec: {
      nodeName: "n",
      containers: [{ name: "c", image: "i" }],
      resourceClaims: [{ name: "gpu", resourceClaimName: name }],
    },
  });
  const requests = [{ name: "gpu", exactly: { deviceClassName: "gpu", tolerations } }];
  await client.create(RESOURCE_CLAIMS, { metadata: keyOf(pod), spec: { devices: { requests } } });
  const results = [{ request: "gpu", driver: "a.com", pool: "p", device: name, tolerations }];
  const status = { allocation: { devices: { results } }, reservedFor: [consumerOf(pod)] };
  await client.patch(
    RESOURCE_CLAIMS,
    keyOf(pod),
    { status },
    { type: "merge", subresource: "status" },
  );
}

async function evictedAfter(waitMs: number): Promise<readonly unknown[]> {
  await cluster.elapse(waitMs);
  const { items } = await cluster.client.list(PODS);
  return items.flatMap((pod) => (pod.metadata.deletionTimestamp ? pod.metadata.name : []));
}

const getCondition = async () =>
  (await cluster.client.get(RULES, metadata)).status?.conditions?.[0];

describe("DeviceTaintEvictionController", () => {
  it.each<[DeviceTaintSelector | undefined, string[]]>([
    [undefined, []],
    [{}, ["a", "b"]],
    [{ driver: "a.com", pool: "p", device: "b" }, ["b"]],
    [{ pool: "other" }, []],
  ])("a rule with the selector %j evicts %j", async (deviceSelector, evicted) => {
    await Promise.all([runPod("a"), runPod("b")]);
    await cluster.client.create(RULES, { metadata, spec: { deviceSelector, taint: TAINT } });
    expect(await evictedAfter(2_000)).toEqual(evicted);
  });

  it("counts a toleration from the change of the effect, and reports the progress", async () => {
    await runPod("brief", [{ ...TAINT, tolerationSeconds: 10 }]);
    await runPod("forever", [TAINT]);
    const spec = { deviceSelector: {}, taint: { ...TAINT, effect: "None" } };
    await cluster.client.create(RULES, { metadata, spec });
    expect(await evictedAfter(20_000)).toEqual([]);
    expect((await getCondition())?.message).toMatch(/^1 pod would be evicted/);
    await cluster.client.patch(RULES, metadata, { spec: { taint: TAINT } }, { type: "merge" });
    expect(await evictedAfter(5_000)).toEqual([]);
    expect(await getCondition()).toMatchObject({ status: "True", observedGeneration: 2 });
    expect(await evictedAfter(10_000)).toEqual(["brief"]);
    expect(await getCondition()).toMatchObject({ status: "False", reason: "Completed" });
  });

  it("evicts for a driver's taint, unless the driver removes it in time", async () => {
    await Promise.all([runPod("a"), runPod("b", [{ ...TAINT, tolerationSeconds: 10 }])]);
    const devices = ["a", "b"].map((name) => ({ name, taints: [TAINT] }));
    const pool = { name: "p", generation: 1, resourceSliceCount: 1 };
    const spec = { driver: "a.com", nodeName: "n", pool, devices };
    await cluster.client.create(RESOURCE_SLICES, { metadata, spec });
    expect(await evictedAfter(2_000)).toEqual(["a"]);
    await cluster.client.create(RESOURCE_SLICES, {
      metadata: { name: "next" },
      spec: { ...spec, pool: { ...pool, generation: 2 }, devices: [{ name: "b" }] },
    });
    expect(await evictedAfter(20_000)).toEqual(["a"]);
  });
});
