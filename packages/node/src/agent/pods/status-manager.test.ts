import { ApiError, keyOf, PODS, type Stored } from "@sagong/api";
import type { Pod, PodStatus } from "@sagong/api/gen/core-v1";
import { silentLogger, VirtualClock } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { advanceClock, type MemoryCluster, openMemoryCluster, settle } from "@sagong/insight/fork";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { StatusManager } from "./status-manager.ts";

let clock: VirtualClock;
let cluster: MemoryCluster;
let manager: StatusManager;
let pod: Stored<Pod>;
let writes: number;
/** Errors for the next writes. */
let refusals: ApiError[];

beforeEach(async () => {
  clock = new VirtualClock();
  cluster = await openMemoryCluster({ clock });
  [writes, refusals] = [0, []];
  const { client } = cluster;
  pod = await client.create(PODS, {
    metadata: { namespace: "default", name: "p" },
    spec: { nodeName: "n", containers: [{ name: "c", image: "i" }] },
  });
  const patch: ObjectClient["patch"] = async (...call) => {
    const refusal = refusals.shift();
    if (refusal) throw refusal;
    writes++;
    return client.patch(...call);
  };
  // Contains all methods that the manager calls.
  const counted = { get: client.get.bind(client), patch } as unknown as ObjectClient;
  manager = new StatusManager({ client: counted, clock, logger: silentLogger });
});
afterEach(async () => {
  await manager.close();
  await cluster.close();
});

const getPod = (): Promise<Stored<Pod>> => cluster.client.get(PODS, keyOf(pod));
const statusWithReady = (status: string): PodStatus => ({
  phase: "Running",
  qosClass: "BestEffort",
  conditions: [{ type: "Ready", status }],
});

/** Sets a status like the worker does, with the pod from the informer. */
async function setStatus(status: PodStatus): Promise<void> {
  manager.set(await getPod(), status);
  await settle();
}

describe("StatusManager", () => {
  it("setStatus() writes a changed status once", async () => {
    await setStatus(statusWithReady("True"));
    expect((await getPod()).status).toMatchObject(statusWithReady("True"));
    await setStatus(statusWithReady("True"));
    await setStatus(statusWithReady("True"));
    expect(writes).toBe(1);
  });

  it("setStatus() keeps conditions of other components", async () => {
    const foreign = { type: "Mine", status: "True" };
    await cluster.client.patch(
      PODS,
      keyOf(pod),
      { status: { conditions: [foreign] } },
      { type: "merge", subresource: "status" },
    );
    await setStatus(statusWithReady("True"));
    const types = (await getPod()).status?.conditions?.map(({ type }) => type);
    expect(types).toEqual(["Ready", "Mine"]);
  });

  it("setStatus() keeps the pod's resourceClaimStatuses", async () => {
    const resourceClaimStatuses = [{ name: "gpu", resourceClaimName: "p-gpu-x" }];
    const options = { type: "merge", subresource: "status" } as const;
    await cluster.client.patch(PODS, keyOf(pod), { status: { resourceClaimStatuses } }, options);
    await setStatus(statusWithReady("True"));
    expect((await getPod()).status).toMatchObject({ phase: "Running", resourceClaimStatuses });
  });

  it("setStatus() restores a status that another client has changed", async () => {
    await setStatus(statusWithReady("True"));
    await cluster.client.patch(
      PODS,
      keyOf(pod),
      { status: statusWithReady("False") },
      { type: "merge", subresource: "status" },
    );
    await setStatus(statusWithReady("True"));
    expect((await getPod()).status).toMatchObject(statusWithReady("True"));
  });

  it("setStatus() never replaces a final phase", async () => {
    await setStatus({ ...statusWithReady("False"), phase: "Succeeded" });
    await setStatus({ ...statusWithReady("False"), phase: "Failed" });
    expect((await getPod()).status?.phase).toBe("Succeeded");
  });

  it("setStatus() writes only the latest of many updates", async () => {
    for (let i = 0; i < 10; i++) manager.set(pod, { ...statusWithReady("True"), message: `${i}` });
    await settle();
    expect((await getPod()).status?.message).toBe("9");
    expect(writes).toBeLessThanOrEqual(2);
  });

  it("retries with backoff until the write succeeds", async () => {
    refusals = Array.from({ length: 4 }, () => new ApiError("ServiceUnavailable", "not now"));
    await setStatus(statusWithReady("True"));
    await advanceClock(clock, 200 + 400 + 800 + 1_599);
    expect(writes).toBe(0);
    await advanceClock(clock, 1);
    expect((await getPod()).status).toMatchObject(statusWithReady("True"));
  });

  it("rereads the pod after a conflict, and retries a rejected status only if it changes", async () => {
    refusals = [new ApiError("Conflict", "changed")];
    await setStatus(statusWithReady("True"));
    expect(writes).toBe(1);
    refusals = [new ApiError("Invalid", "no")];
    await setStatus({ ...statusWithReady("True"), message: "bad" });
    await advanceClock(clock, 60_000);
    expect(writes).toBe(1);
    await setStatus({ ...statusWithReady("True"), message: "good" });
    expect((await getPod()).status?.message).toBe("good");
  });

  it("writes nothing for a pod that was deleted or replaced", async () => {
    await cluster.client.delete(PODS, keyOf(pod), { gracePeriodSeconds: 0 });
    manager.set(pod, statusWithReady("True"));
    await advanceClock(clock, 60_000);
    const { spec } = pod;
    await cluster.client.create(PODS, { metadata: { namespace: "default", name: "p" }, spec });
    manager.set(pod, statusWithReady("False"));
    await advanceClock(clock, 60_000);
    expect((await getPod()).status?.phase).toBe("Pending");
    expect(writes).toBe(0);
  });

  it("flush() waits for pending writes, and close() aborts them", async () => {
    refusals = Array.from({ length: 100 }, () => new ApiError("ServiceUnavailable", "not now"));
    await setStatus(statusWithReady("True"));
    let flushed = false;
    const flushing = manager
      .flush(pod.metadata.uid ?? "", new AbortController().signal)
      .then(() => {
        flushed = true;
      });
    await advanceClock(clock, 1_000);
    expect(flushed).toBe(false);
    await manager.close();
    await advanceClock(clock, 10);
    await flushing;
    expect(writes).toBe(0);
  });

  it("flush() does not wait for a server that is down while the agent closes", async () => {
    refusals = Array.from({ length: 100 }, () => new ApiError("ServiceUnavailable", "not now"));
    await setStatus(statusWithReady("True"));
    const closing = new AbortController();
    let flushed = false;
    const flushing = manager.flush(pod.metadata.uid ?? "", closing.signal).then(() => {
      flushed = true;
    });
    await advanceClock(clock, 1_000);
    expect(flushed).toBe(false);
    closing.abort();
    await advanceClock(clock, 10);
    await flushing;
  });

  it("drops a pod that kube-apiserver no longer associates with the node", async () => {
    const why = "no relationship found between node 'n' and this object";
    refusals = Array.from({ length: 100 }, () => new ApiError("Forbidden", why));
    await setStatus(statusWithReady("True"));
    await advanceClock(clock, 60_000);
    expect(refusals).toHaveLength(95);
  });
});
