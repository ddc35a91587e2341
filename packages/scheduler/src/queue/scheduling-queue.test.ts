import type { Pod } from "@sagong/api/gen/core-v1";
import { VirtualClock } from "@sagong/base";
import { beforeEach, describe, expect, it } from "vitest";
import type { ClusterEvent } from "../framework/cluster-event.ts";
import { podKey } from "../framework/pod-info.ts";
import { podOf } from "../testing/cluster-objects.ts";
import { SchedulingQueue } from "./scheduling-queue.ts";
import type { RefusingPlugin } from "./unschedulable-pods.ts";

const refuser = (...helpedBy: ClusterEvent[]): readonly RefusingPlugin[] => [
  { name: "Test", helpedBy },
];
const NOTHING = refuser();
const ROOM = refuser("pod-removed");

describe("SchedulingQueue", () => {
  let clock: VirtualClock;
  let queue: SchedulingQueue;

  beforeEach(() => {
    clock = new VirtualClock();
    queue = new SchedulingQueue(clock);
  });

  const pod = (name: string, priority?: number): Pod =>
    podOf(name, priority === undefined ? {} : { spec: { priority } });
  const nextPodName = async (): Promise<string | undefined> => (await queue.next())?.metadata.name;
  const key = (name: string): string => podKey(pod(name));
  /** Tries the pod once without success. */
  const fail = async (name: string, helpedBy = ROOM): Promise<void> => {
    expect(await nextPodName()).toBe(name);
    queue.addUnschedulable(key(name), helpedBy);
  };

  it("next() returns pods by priority, and pods of equal priority in arrival order (SQ1)", async () => {
    for (const one of [pod("a"), pod("b", 10), pod("c"), pod("d", 10), pod("e", -1)])
      queue.set(one);
    const order = [
      await nextPodName(),
      await nextPodName(),
      await nextPodName(),
      await nextPodName(),
      await nextPodName(),
    ];
    expect(order).toEqual(["b", "d", "a", "c", "e"]);
  });

  it("attemptsOf() returns the attempts and the time since the pod was added", async () => {
    clock.advance(5);
    queue.set(pod("a"));
    await fail("a");
    expect(queue.attemptsOf(key("a"))).toEqual({ attempts: 2, queuedMs: 5 });
    expect(queue.attemptsOf(key("other"))).toBeUndefined();
  });

  it("next() waits for a pod if the queue is empty", async () => {
    const waiting = nextPodName();
    queue.set(pod("late"));
    expect(await waiting).toBe("late");
  });

  it("next() ends when the queue is closed", async () => {
    const waiting = nextPodName();
    queue.close();
    expect(await waiting).toBeUndefined();
    expect(clock.nextAtMs()).toBeUndefined();
  });

  it("remove() removes a pod from any sub-queue", async () => {
    queue.set(pod("active"));
    queue.remove(key("active"));
    queue.set(pod("trying"));
    expect(await nextPodName()).toBe("trying");
    queue.remove(key("trying"));
    queue.addUnschedulable(key("trying"), ROOM);
    queue.onClusterEvent({ event: "pod-removed" });
    expect(queue.size).toBe(0);
    queue.set(pod("last"));
    expect(await nextPodName()).toBe("last");
  });

  it("onClusterEvent() requeues only the pods that the event may help", async () => {
    queue.set(pod("a"));
    await fail("a", ROOM);
    queue.set(pod("b"));
    await fail("b", refuser("node-added", "node-labels"));
    queue.onClusterEvent({ event: "node-taints" });
    expect([queue.stateOf(key("a")), queue.stateOf(key("b"))]).toEqual([
      "unschedulable",
      "unschedulable",
    ]);
    queue.onClusterEvent({ event: "node-labels" });
    expect([queue.stateOf(key("a")), queue.stateOf(key("b"))]).toEqual([
      "unschedulable",
      "backoff",
    ]);
  });

  it("resume() restores a pod's original position ahead of later pods (SQ1)", async () => {
    for (const one of [pod("a"), pod("b"), pod("c", 10)]) queue.set(one);
    await fail("c");
    await fail("a");
    queue.resume(key("a"));
    expect([await nextPodName(), await nextPodName()]).toEqual(["a", "b"]);
    queue.set(pod("d"));
    queue.onClusterEvent({ event: "pod-removed" });
    queue.resume(key("c"));
    expect([await nextPodName(), await nextPodName()]).toEqual(["c", "d"]);
  });

  it("resume() restores a pod's position even if it has become active meanwhile (SQ1)", async () => {
    for (const one of [pod("a"), pod("b"), pod("c")]) queue.set(one);
    await fail("a");
    queue.onClusterEvent({ event: "pod-removed" });
    clock.advance(10_000);
    expect(await nextPodName()).toBe("b"); // Ends the delays that are over.
    queue.resume(key("a"));
    expect([await nextPodName(), await nextPodName()]).toEqual(["a", "c"]);
  });

  it("onPreemptionFailed() moves an unschedulable pod to the error backoff", async () => {
    queue.set(pod("a"));
    await fail("a");
    queue.onPreemptionFailed(key("a"));
    queue.onClusterEvent({ event: "pod-removed" });
    expect(queue.stateOf(key("a"))).toBe("failed");
    const waiting = nextPodName();
    clock.advance(1_000);
    expect(await waiting).toBe("a");
  });

  it("onClusterEvent() also requeues a pod whose scheduling attempt is in progress (SQ2)", async () => {
    queue.set(pod("a"));
    expect(await nextPodName()).toBe("a");
    queue.onClusterEvent({ event: "pod-removed" });
    queue.addUnschedulable(key("a"), ROOM);
    expect(queue.stateOf(key("a"))).toBe("backoff");
  });

  it("onClusterEvent() ignores events from before the attempt", async () => {
    queue.onClusterEvent({ event: "pod-removed" });
    queue.set(pod("a"));
    await fail("a");
    expect(queue.stateOf(key("a"))).toBe("unschedulable");
  });

  it("next() prefers active pods, and returns a pod in backoff if no pod is active", async () => {
    queue.set(pod("a", 100));
    await fail("a");
    queue.onClusterEvent({ event: "pod-removed" });
    queue.set(pod("b"));
    expect(await nextPodName()).toBe("b");
    expect(await nextPodName()).toBe("a");
    expect(clock.monotonicMs()).toBe(0);
  });

  it("next() orders a pod by priority again once its backoff is over", async () => {
    queue.set(pod("a", 100));
    await fail("a");
    queue.onClusterEvent({ event: "pod-removed" });
    clock.advance(999);
    queue.set(pod("b"));
    queue.set(pod("c"));
    expect(await nextPodName()).toBe("b");
    clock.advance(1);
    expect(await nextPodName()).toBe("a");
    expect(await nextPodName()).toBe("c");
  });

  it("addFailed() backs off from 1 s to 10 s, even if the queue is otherwise empty", async () => {
    queue.set(pod("a"));
    expect(await nextPodName()).toBe("a");
    for (const waitMs of [1_000, 2_000, 4_000, 8_000, 10_000, 10_000]) {
      queue.addFailed(key("a"));
      const waiting = nextPodName();
      clock.advance(waitMs - 1);
      expect(queue.stateOf(key("a"))).toBe("failed");
      clock.advance(1);
      expect(await waiting).toBe("a");
    }
  });

  it("set() requeues an unschedulable pod on a spec or label change, but not on a status change", async () => {
    queue.set(pod("a"));
    await fail("a", NOTHING);
    queue.set({ ...pod("a"), status: { phase: "Pending" } });
    expect(queue.stateOf(key("a"))).toBe("unschedulable");
    const changed = pod("a");
    queue.set({ ...changed, metadata: { ...changed.metadata, generation: 2 } });
    expect(queue.stateOf(key("a"))).toBe("backoff");
  });

  it("next() returns the latest version of the pod", async () => {
    queue.set(pod("a"));
    queue.set({ ...pod("a"), status: { phase: "Pending" } });
    expect((await queue.next())?.status?.phase).toBe("Pending");
  });

  it("set() holds a gated pod until its gates are gone, and then applies no backoff", async () => {
    const gated = podOf("a", { spec: { schedulingGates: [{ name: "quota" }] } });
    queue.set(gated);
    queue.onClusterEvent({ event: "node-added" });
    expect(queue.stateOf(key("a"))).toBe("gated");
    queue.set(pod("a"));
    expect(await nextPodName()).toBe("a");
  });

  it("requeues a pod that has been unschedulable for 5 minutes", async () => {
    queue.set(pod("a"));
    await fail("a", NOTHING);
    clock.advance(299_999);
    expect(queue.stateOf(key("a"))).toBe("unschedulable");
    clock.advance(30_000);
    expect(await nextPodName()).toBe("a");
  });
});
