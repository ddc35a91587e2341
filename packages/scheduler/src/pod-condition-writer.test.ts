import { keyOf, PODS } from "@sagong/api";
import type { Pod, PodCondition } from "@sagong/api/gen/core-v1";
import { silentLogger, VirtualClock } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { Informer } from "@sagong/client/informer";
import { type MemoryCluster, openMemoryCluster } from "@sagong/insight/fork";
import { afterEach, beforeEach, describe, expect, it, vi } from "vitest";
import { Binder } from "./binder.ts";
import { PodConditionWriter } from "./pod-condition-writer.ts";

const NO_ROOM = { reason: "Unschedulable", message: "0/1 nodes are available: …" } as const;

describe("PodConditionWriter", () => {
  let clock: VirtualClock;
  let cluster: MemoryCluster;
  let pods: Informer<Pod>;
  let writer: PodConditionWriter;
  const bound = new Set<string | undefined>();
  const isBeingBound = ({ metadata }: Pod): boolean => bound.has(metadata.name);

  beforeEach(async () => {
    clock = new VirtualClock();
    cluster = await openMemoryCluster({ clock });
    const dependencies = { client: cluster.client, clock, logger: silentLogger };
    pods = new Informer({ resource: PODS }, dependencies).start();
    await pods.synced();
    writer = new PodConditionWriter({ ...dependencies, pods, isBeingBound });
  });

  afterEach(async () => {
    await writer.close();
    await pods.close();
    await cluster.close();
  });

  const create = async (name: string): Promise<Pod> => {
    const pod = await cluster.client.create(PODS, {
      metadata: { name, namespace: "default" },
      spec: { containers: [{ name: "main", image: "a" }] },
    });
    await vi.waitFor(() => expect(pods.get(`default/${name}`)).toBeDefined());
    return pod;
  };
  const read = (pod: Pod): Promise<Pod> => cluster.client.get(PODS, keyOf(pod));
  const conditionOf = ({ status }: Pod): PodCondition | undefined =>
    status?.conditions?.find(({ type }) => type === "PodScheduled");
  const waitForCondition = (pod: Pod, message: string): Promise<PodCondition> =>
    vi.waitFor(async () => {
      const condition = conditionOf(await read(pod));
      if (condition?.message !== message) throw new Error("not written yet");
      return condition;
    });

  it("enqueue() writes the condition", async () => {
    const pod = await create("web");
    writer.enqueue(pod, { condition: NO_ROOM });
    expect(await waitForCondition(pod, NO_ROOM.message)).toEqual({
      type: "PodScheduled",
      observedGeneration: 1,
      status: "False",
      ...NO_ROOM,
      lastTransitionTime: "2026-01-01T00:00:00Z",
    });
  });

  it("enqueue() keeps the transition time if only the message changes", async () => {
    const pod = await create("web");
    writer.enqueue(pod, { condition: NO_ROOM });
    await waitForCondition(pod, NO_ROOM.message);
    await vi.waitFor(() => expect(conditionOf(pods.get("default/web") ?? pod)).toBeDefined());
    clock.advance(60_000);
    const condition2 = { ...NO_ROOM, message: "0/2 nodes are available: …" };
    writer.enqueue(pod, { condition: condition2 });
    const condition = await waitForCondition(pod, "0/2 nodes are available: …");
    expect(condition.lastTransitionTime).toBe("2026-01-01T00:00:00Z");
  });

  it("enqueue() sets and clears the nominated node", async () => {
    const pod = await create("web");
    const readNominatedNode = async (): Promise<string | undefined> =>
      (await read(pod)).status?.nominatedNodeName;
    writer.enqueue(pod, { condition: NO_ROOM });
    writer.enqueue(pod, { nominatedNodeName: "node-1" });
    await vi.waitFor(async () => expect(await readNominatedNode()).toBe("node-1"));
    await waitForCondition(pod, NO_ROOM.message);
    await vi.waitFor(() =>
      expect(pods.get("default/web")?.status?.nominatedNodeName).toBe("node-1"),
    );
    writer.enqueue(pod, { nominatedNodeName: "" });
    await vi.waitFor(async () => expect(await readNominatedNode()).toBeUndefined());
  });

  it("enqueue() writes a delayed status only if it still applies after the delay", async () => {
    const [brief, long] = [await create("brief"), await create("long")];
    for (const pod of [brief, long]) {
      writer.enqueue(pod, { condition: NO_ROOM });
      writer.enqueue(pod, { nominatedNodeName: "node-1" }, 1_000);
    }
    const binder = new Binder({ client: cluster.client, clock });
    expect(await binder.bind(brief, "node-1")).toEqual({ kind: "bound" });
    await vi.waitFor(() => expect(pods.get("default/brief")?.spec?.nodeName).toBe("node-1"));
    const { resourceVersion } = (await read(brief)).metadata;
    expect(conditionOf(await read(long))).toBeUndefined();
    clock.advance(1_000);
    await waitForCondition(long, NO_ROOM.message);
    expect((await read(long)).status?.nominatedNodeName).toBe("node-1");
    expect((await read(brief)).metadata.resourceVersion).toBe(resourceVersion);
  });

  it("enqueue() defers the write while the pod is being bound, and writes if binding fails", async () => {
    const pod = await create("web");
    const { resourceVersion } = pod.metadata;
    bound.add("web");
    writer.enqueue(pod, { condition: NO_ROOM });
    // The writer's timer for the next check comes before the watch's timer for the next bookmark.
    await vi.waitFor(() => expect(clock.nextAtMs()).toBe(1_000));
    expect((await read(pod)).metadata.resourceVersion).toBe(resourceVersion);
    bound.delete("web");
    clock.advance(1_000);
    await waitForCondition(pod, NO_ROOM.message);
  });

  it("enqueue() writes nothing if the condition is already set", async () => {
    const pod = await create("web");
    writer.enqueue(pod, { condition: NO_ROOM });
    await waitForCondition(pod, NO_ROOM.message);
    await vi.waitFor(() => expect(conditionOf(pods.get("default/web") ?? pod)).toBeDefined());
    const { resourceVersion } = (await read(pod)).metadata;
    writer.enqueue(pod, { condition: NO_ROOM });
    const other = await create("other");
    writer.enqueue(other, { condition: NO_ROOM });
    await waitForCondition(other, NO_ROOM.message);
    expect((await read(pod)).metadata.resourceVersion).toBe(resourceVersion);
  });

  it("enqueue() does not mark a pod unschedulable that is bound in the meantime (PC1)", async () => {
    const pod = await create("web");
    const binder = new Binder({ client: cluster.client, clock });
    let patches = 0;
    const late = new Proxy(cluster.client, {
      get: (target, name) => {
        const method: unknown = Reflect.get(target, name);
        if (typeof method !== "function" || name !== "patch") return method;
        return async (...args: unknown[]): Promise<unknown> => {
          if (patches++ === 0) await binder.bind(pod, "node-1");
          return Reflect.apply(method, target, args);
        };
      },
    });
    await writer.close();
    writer = new PodConditionWriter({
      client: late,
      clock,
      logger: silentLogger,
      pods,
      isBeingBound,
    });
    writer.enqueue(pod, { condition: NO_ROOM });
    await vi.waitFor(() => expect(pods.get("default/web")?.spec?.nodeName).toBe("node-1"));
    // The write was refused. The retry comes before the watch's timer for the next bookmark.
    await vi.waitFor(() => expect(clock.nextAtMs()).toBeLessThan(1_000));
    clock.advance(10_000);
    await writer.close();
    expect(patches).toBe(1);
    expect(conditionOf(await read(pod))?.status).toBe("True");
  });

  it("close() does not wait for a server that never answers", async () => {
    const pod = await create("web");
    const called = vi.fn<(signal: AbortSignal | undefined) => void>();
    const silent = new Proxy(cluster.client, {
      get: (target, name) => {
        if (name !== "patch") return Reflect.get(target, name);
        const patch: ObjectClient["patch"] = (_resource, _key, _patch, { signal }) => {
          called(signal);
          return new Promise((_resolve, reject) => {
            signal?.addEventListener("abort", () => reject(signal.reason));
          });
        };
        return patch;
      },
    });
    await writer.close();
    writer = new PodConditionWriter({
      client: silent,
      clock,
      logger: silentLogger,
      pods,
      isBeingBound,
    });
    const bookmarkMs = clock.nextAtMs();
    writer.enqueue(pod, { condition: NO_ROOM });
    await vi.waitFor(() => expect(called).toHaveBeenCalledOnce());
    await writer.close();
    expect(clock.nextAtMs()).toBe(bookmarkMs);
  });
});
