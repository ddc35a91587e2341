/**
 * Applies a node's state to its pods. Pods of a silent node become unready. Pods that do not
 * tolerate the node's NoExecute taints (any longer) are evicted (kube-controller-manager's
 * taint-eviction-controller).
 */
import { isApiError, keyOf, PODS, type Stored } from "@sagong/api";
import type { Node, Pod, PodCondition, Taint } from "@sagong/api/gen/core-v1";
import { timeText } from "@sagong/api/meta";
import { isReady } from "@sagong/api/types";
import { type ControllerContext, type EventRecorder, referenceTo } from "@sagong/client/controller";
import { evictionMs } from "./plan.ts";

export class NodePods {
  readonly #context: ControllerContext;
  readonly #events: EventRecorder;
  /** The monotonic time at which each NoExecute taint was first observed, by node UID and taint. */
  readonly #taintsSeen = new Map<string, ReadonlyMap<string, number>>();

  constructor(context: ControllerContext, events: EventRecorder) {
    this.#context = context;
    this.#events = events;
  }

  /** Marks the pods of a silent node as not ready, so that they get no traffic. */
  async markNotReady(pods: readonly Pod[]): Promise<void> {
    for (const pod of pods.filter(isReady)) {
      await this.#ignoreIfPodGone(pod, async () => {
        await this.#writeCondition(pod, { type: "Ready", status: "False" });
        const message = "Node is not ready";
        this.#events.record({
          about: referenceTo(PODS, pod),
          type: "Warning",
          reason: "NodeNotReady",
          message,
        });
      });
    }
  }

  /**
   * Evicts the pods whose toleration has expired. Returns the time until the next pod must be
   * evicted.
   */
  async evict(
    node: Stored<Node>,
    { taints, pods }: { readonly taints: readonly Taint[]; readonly pods: readonly Pod[] },
  ): Promise<number | undefined> {
    const nowMs = this.#context.clock.monotonicMs();
    const seen = this.#observeTaints(node.metadata.uid, taints, nowMs);
    let waitMs: number | undefined;
    for (const pod of pods) {
      if (pod.metadata.deletionTimestamp !== undefined) continue;
      const atMs = evictionMs(pod, taints, (taint) => seen.get(taintKey(taint)) ?? nowMs);
      if (atMs === undefined) continue;
      if (atMs > nowMs) waitMs = Math.min(waitMs ?? Number.POSITIVE_INFINITY, atMs - nowMs);
      else await this.#evictPod(pod);
    }
    return waitMs;
  }

  /** Removes the data of a deleted node. */
  forget(nodeUid: string): void {
    this.#taintsSeen.delete(nodeUid);
  }

  #observeTaints(
    uid: string,
    taints: readonly Taint[],
    nowMs: number,
  ): ReadonlyMap<string, number> {
    const before = this.#taintsSeen.get(uid);
    const keys = taints.filter(({ effect }) => effect === "NoExecute").map(taintKey);
    const seen = new Map(keys.map((key) => [key, before?.get(key) ?? nowMs]));
    this.#taintsSeen.set(uid, seen);
    return seen;
  }

  async #evictPod(pod: Pod): Promise<void> {
    const { uid, namespace, name } = pod.metadata;
    await this.#ignoreIfPodGone(pod, async () => {
      const condition = {
        type: "DisruptionTarget",
        status: "True",
        reason: "DeletionByTaintManager",
        message: "Taint manager: deleting due to NoExecute taint",
      };
      await this.#writeCondition(pod, condition);
      const message = `Marking for deletion Pod ${namespace}/${name}`;
      this.#events.record({
        about: referenceTo(PODS, pod),
        type: "Normal",
        reason: "TaintManagerEviction",
        message,
      });
      await this.#context.client.delete(PODS, keyOf(pod), { preconditions: { uid } });
    });
  }

  /** Sets one condition and keeps all others. Rejects with NotFound or Conflict if the pod is gone or was replaced. */
  async #writeCondition(pod: Pod, condition: PodCondition): Promise<void> {
    const { client, clock } = this.#context;
    const conditions = [{ ...condition, lastTransitionTime: timeText(clock.wallMs()) }];
    const patch = { metadata: { uid: pod.metadata.uid }, status: { conditions } };
    const options = { type: "strategic-merge", subresource: "status" } as const;
    await client.patch(PODS, keyOf(pod), patch, options);
  }

  /** Ignores pods that are gone or were replaced. */
  async #ignoreIfPodGone(pod: Pod, call: () => Promise<void>): Promise<void> {
    try {
      await call();
    } catch (error) {
      if (!isApiError(error, "NotFound", "Conflict")) throw error;
      this.#context.logger.debug("pod was gone", { pod: pod.metadata.name });
    }
  }
}

function taintKey({ key, value = "" }: Taint): string {
  return `${key}=${value}`;
}
