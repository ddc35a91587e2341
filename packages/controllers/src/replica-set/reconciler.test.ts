import { ApiError, keyOf, NAMESPACES, PODS, REPLICA_SETS, type Stored } from "@sagong/api";
import type { ReplicaSet } from "@sagong/api/gen/apps-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { ObjectClient } from "@sagong/client";
import { type ControllerCluster, openControllerCluster } from "@sagong/fixtures/controller-cluster";
import { afterEach, describe, expect, it } from "vitest";
import { createUnreliableClient, type UnreliableClient } from "../testing/unreliable-client.ts";
import { ReplicaSetController } from "./reconciler.ts";

let cluster: ControllerCluster;
afterEach(() => cluster.close());

async function openCluster(
  through?: (client: ObjectClient) => ObjectClient,
  before?: (client: ObjectClient) => Promise<void>,
): Promise<void> {
  cluster = await openControllerCluster({
    controllers: (context, events) => [new ReplicaSetController(context, events)],
    ...(through ? { through } : {}),
    ...(before ? { before } : {}),
  });
}

const KEY = { namespace: "default", name: "web" };

function replicaSet(replicas: number): ReplicaSet {
  return {
    metadata: KEY,
    spec: {
      replicas,
      selector: { matchLabels: { app: "web" } },
      template: {
        metadata: { labels: { app: "web" } },
        spec: { containers: [{ name: "c", image: "i" }] },
      },
    },
  };
}

function orphan(name: string, labels: Record<string, string> = { app: "web" }): Pod {
  return {
    metadata: { namespace: "default", name, labels },
    spec: { containers: [{ name: "c", image: "i" }] },
  };
}

const make = (replicas: number): Promise<ReplicaSet> =>
  cluster.client.create(REPLICA_SETS, replicaSet(replicas));
const getReplicaSet = (): Promise<ReplicaSet> => cluster.client.get(REPLICA_SETS, KEY);
const scale = (replicas: number): Promise<ReplicaSet> =>
  cluster.client.patch(REPLICA_SETS, KEY, { spec: { replicas } }, { type: "merge" });
const listActivePods = async (): Promise<Pod[]> =>
  (await cluster.pods()).filter(({ metadata }) => metadata.deletionTimestamp === undefined);
const ownersOf = ({ metadata }: Pod): (string | undefined)[] =>
  (metadata.ownerReferences ?? []).map(({ name }) => name);

/** A client that calls `create` instead of creating pods directly. */
function clientWithCreateHook(
  client: ObjectClient,
  create: (pod: Pod, go: () => Promise<Pod>) => Promise<Pod>,
): ObjectClient {
  return overrideMethods(client, {
    create: async (resource, object, options) => {
      if (resource.resource !== "pods") return client.create(resource, object, options);
      const go = (): Promise<Pod> => client.create(PODS, object as Pod, options); // Checked above.
      return (await create(object as Pod, go)) as Stored<typeof object>; // The result is a pod, too.
    },
  });
}

/** The client with some of its methods replaced. */
function overrideMethods(client: ObjectClient, own: Partial<ObjectClient>): ObjectClient {
  const methods = [
    "get",
    "list",
    "watch",
    "create",
    "update",
    "patch",
    "delete",
    "resources",
  ] as const;
  const rest = Object.fromEntries(methods.map((name) => [name, client[name].bind(client)]));
  return { ...rest, ...own } as unknown as ObjectClient; // Contains all methods that a controller calls.
}

describe("ReplicaSetController", () => {
  it("creates pods with an owner and an event, and reports total and ready replicas", async () => {
    await openCluster();
    await make(3);
    await cluster.elapse(100);
    const pods = await cluster.pods();
    expect(pods).toHaveLength(3);
    for (const pod of pods) {
      expect(pod.metadata.name).toMatch(/^web-[a-z0-9]{5}$/);
      expect(pod.metadata.ownerReferences).toMatchObject([
        { kind: "ReplicaSet", name: "web", controller: true, blockOwnerDeletion: true },
      ]);
    }
    await cluster.markPodsReady();
    await cluster.elapse(100);
    expect((await getReplicaSet()).status).toMatchObject({ replicas: 3, readyReplicas: 3 });
    const created = pods.map(({ metadata }) => `SuccessfulCreate: Created pod: ${metadata.name}`);
    expect((await cluster.events()).toSorted()).toEqual(created.toSorted());
  });

  it("replaces a pod that was deleted or has failed", async () => {
    await openCluster();
    await make(2);
    await cluster.elapse(100);
    const [first, second] = await cluster.pods();
    if (!first || !second) throw new Error("pods are missing");
    await cluster.client.delete(PODS, keyOf(first));
    const failed = { status: { phase: "Failed" } };
    await cluster.client.patch(PODS, keyOf(second), failed, {
      type: "merge",
      subresource: "status",
    });
    await cluster.elapse(100);
    const active = (await listActivePods()).filter(({ status }) => status?.phase !== "Failed");
    expect(active).toHaveLength(2);
  });

  it("deletes unready pods first", async () => {
    await openCluster();
    await make(4);
    await cluster.elapse(100);
    const ready = (await cluster.pods()).slice(1, 3);
    await cluster.markPodsReady(ready);
    await scale(2);
    await cluster.elapse(100);
    const names = (pods: readonly Pod[]) => pods.map(({ metadata }) => metadata.name);
    expect(names(await listActivePods())).toEqual(names(ready));
  });

  it("reports the number of terminating pods", async () => {
    await openCluster();
    await make(3);
    await cluster.until(async () => (await listActivePods()).length === 3);
    await cluster.markPodsReady();
    await scale(1);
    const getTerminatingReplicas = async () => (await getReplicaSet()).status?.terminatingReplicas;
    await cluster.until(async () => (await getTerminatingReplicas()) === 2);
    expect((await getReplicaSet()).status?.replicas).toBe(1);
    await cluster.finish();
    await cluster.until(async () => (await getTerminatingReplicas()) === 0);
  });

  it("batches status updates when many pods change at once", async () => {
    const counts: (number | undefined)[] = [];
    await openCluster((client) => {
      const patch: ObjectClient["patch"] = async (...request) => {
        const object = await client.patch(...request);
        counts.push((object as ReplicaSet).status?.readyReplicas); // Only replica sets are patched here.
        return object;
      };
      return overrideMethods(client, { patch });
    });
    await make(120);
    await cluster.until(async () => (await getReplicaSet()).status?.replicas === 120);
    await cluster.elapse(10);
    counts.length = 0;
    await cluster.markPodsReady();
    await cluster.elapse(3);
    expect(counts.at(-1)).toBe(120);
    expect(counts.length).toBeLessThanOrEqual(2);
  });

  it("adopts matching orphans, and creates only the missing pods", async () => {
    await openCluster(undefined, async (client) => {
      await client.create(PODS, orphan("mine"));
      await client.create(PODS, orphan("other", { app: "else" }));
    });
    await make(2);
    await cluster.elapse(100);
    const pods = await cluster.pods();
    expect(pods.map(({ metadata }) => metadata.name)).toHaveLength(3);
    const byName = new Map(pods.map((pod) => [pod.metadata.name, ownersOf(pod)]));
    expect([byName.get("mine"), byName.get("other")]).toEqual([["web"], []]);
  });

  it("adopts an orphan that appears later, and deletes the surplus", async () => {
    await openCluster();
    await make(1);
    await cluster.elapse(100);
    await cluster.client.create(PODS, orphan("late"));
    await cluster.elapse(100);
    expect(await listActivePods()).toHaveLength(1);
    expect((await getReplicaSet()).status?.replicas).toBe(1);
  });

  it("releases a pod that no longer matches, and creates a replacement", async () => {
    await openCluster();
    await make(1);
    await cluster.elapse(100);
    const [pod] = await cluster.pods();
    if (!pod) throw new Error("the pod is missing");
    const labels = { app: "debug" };
    await cluster.client.patch(PODS, keyOf(pod), { metadata: { labels } }, { type: "merge" });
    await cluster.elapse(100);
    const pods = await cluster.pods();
    expect(pods).toHaveLength(2);
    const released = pods.find(({ metadata }) => metadata.name === pod.metadata.name);
    expect(released && ownersOf(released)).toEqual([]);
  });

  it("does not adopt pods while it is being deleted", async () => {
    await openCluster();
    await cluster.client.create(REPLICA_SETS, {
      ...replicaSet(0),
      metadata: { ...KEY, finalizers: ["example.com/hold"] },
    });
    await cluster.client.delete(REPLICA_SETS, KEY);
    await cluster.client.create(PODS, orphan("late"));
    await cluster.elapse(100);
    expect((await cluster.pods()).map(ownersOf)).toEqual([[]]);
  });

  it("slow start: stops after one rejected pod, and reports the failure", async () => {
    let asked = 0;
    let refusing = true;
    await openCluster((client) =>
      clientWithCreateHook(client, (_pod, go) => {
        asked++;
        if (!refusing) return go();
        return Promise.reject(new ApiError("Forbidden", "exceeded quota"));
      }),
    );
    await make(100);
    await cluster.elapse(0);
    expect(asked).toBeLessThanOrEqual(2); // The replica set's own status change triggers one more run.
    expect((await getReplicaSet()).status?.conditions).toMatchObject([
      { type: "ReplicaFailure", status: "True", reason: "FailedCreate", message: "exceeded quota" },
    ]);
    await cluster.elapse(20);
    expect(asked).toBeLessThan(6); // The retries have a backoff.
    refusing = false;
    await cluster.until(async () => (await cluster.pods()).length === 100);
    await cluster.elapse(1_000);
    expect((await getReplicaSet()).status?.conditions).toBeUndefined();
    expect(await cluster.events()).toContain("FailedCreate: Error creating: exceeded quota");
  });

  it("creates no more pods until the informer has seen the pods that it created", async () => {
    let asked = 0;
    await openCluster((client) =>
      clientWithCreateHook(client, async (pod) => {
        asked++; // The response says "created", but the pod never appears.
        const { namespace } = pod.metadata;
        return { ...pod, metadata: { namespace, name: `ghost-${asked}`, uid: `ghost-${asked}` } };
      }),
    );
    await make(3);
    await cluster.elapse(100);
    expect(asked).toBe(3);
    await scale(5);
    await cluster.elapse(200_000);
    expect(asked).toBe(3);
    await cluster.elapse(100_001); // After five minutes the controller trusts its informer again.
    expect(asked).toBe(8);
  });

  it("does not wait for a pod that was deleted before its create response arrived", async () => {
    let made = 0;
    await openCluster((client) =>
      clientWithCreateHook(client, async (_pod, go) => {
        const pod = await go();
        if (++made > 1) return pod;
        await client.delete(PODS, keyOf(pod), { gracePeriodSeconds: 0 });
        await new Promise((resolve) => setImmediate(resolve));
        return pod;
      }),
    );
    await make(1);
    await cluster.elapse(1_000);
    expect(await cluster.pods()).toHaveLength(1);
  });

  it("stops without an error in a terminating namespace", async () => {
    await openCluster();
    await cluster.client.create(NAMESPACES, { metadata: { name: "going" } });
    await cluster.client.create(REPLICA_SETS, {
      ...replicaSet(0),
      metadata: { namespace: "going", name: "web" },
    });
    await cluster.client.delete(NAMESPACES, { name: "going" });
    const key = { namespace: "going", name: "web" };
    await cluster.client.patch(REPLICA_SETS, key, { spec: { replicas: 2 } }, { type: "merge" });
    await cluster.elapse(10_000);
    expect(await cluster.events()).toEqual([]);
  });

  describe("with lost responses and a lagging informer", () => {
    let link: UnreliableClient;
    const openUnreliable = (): Promise<void> =>
      openCluster((client) => (link = createUnreliableClient(client)));

    it("creates no duplicate pod, and continues when the informer catches up", async () => {
      await openUnreliable();
      link.hold(PODS);
      link.loseAnswer("create", PODS);
      await make(2);
      await cluster.elapse(10_000);
      expect(await listActivePods()).toHaveLength(1);
      link.release();
      await cluster.elapse(100);
      expect(await listActivePods()).toHaveLength(2);
    });

    it("does not delete a second pod when a delete response is lost", async () => {
      await openUnreliable();
      await make(3);
      await cluster.elapse(100);
      link.hold(PODS);
      link.loseAnswer("delete", PODS);
      await scale(2);
      await cluster.elapse(10_000);
      expect(await listActivePods()).toHaveLength(2);
      link.release();
      await cluster.elapse(100);
      expect((await getReplicaSet()).status?.replicas).toBe(2);
    });

    it("retries after one second if the pod was not created", async () => {
      let tries = 0;
      await openCluster((client) =>
        clientWithCreateHook(client, async (_pod, go) => {
          if (++tries === 1) throw new ApiError("ServiceUnavailable", "the connection is gone");
          return go();
        }),
      );
      await make(1);
      await cluster.elapse(500);
      expect(tries).toBe(1);
      await cluster.elapse(1_000);
      expect(await listActivePods()).toHaveLength(1);
    });
  });
});
