/**
 * Handles pods that fit on no node. If evictions make room for a pod, it is nominated for that
 * node, and tried again after the last victim is gone.
 *
 * PR1 A pod whose victims still exist gets no further victims (see `planPreemption()`).
 */
import { keyOf, keyText } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { errorText, type Logger, TaskGroup } from "@sagong/base";
import type { Informer } from "@sagong/client/informer";
import { Evictor, type EvictorDependencies } from "./evictor.ts";
import type { ClusterCache } from "./framework/cluster-cache.ts";
import { type PodInfo, podInfoOf, podKey } from "./framework/pod-info.ts";
import type { PreemptionPlan } from "./framework/preemption/plan-preemption.ts";
import type { PodConditionWriter } from "./pod-condition-writer.ts";
import type { SchedulingQueue } from "./queue/scheduling-queue.ts";
import type { RefusingPlugin } from "./queue/unschedulable-pods.ts";

export interface PreemptorDependencies extends EvictorDependencies {
  readonly logger: Logger;
  readonly cache: ClusterCache;
  readonly queue: SchedulingQueue;
  readonly conditions: PodConditionWriter;
  readonly informers: { readonly pods: Informer<Pod> };
}

export interface SchedulingFailure {
  readonly refusedBy: readonly RefusingPlugin[];
  readonly preemption: PreemptionPlan | undefined;
}

/** Maximum time that a busy API server needs for the evictions. */
const EVICTED_MS = 5_000;
/** Expected time until victims without a grace period are gone and the pod is bound. */
const AT_ONCE_MS = 1_000;
const NOBODY: ReadonlySet<string> = new Set();

export class Preemptor {
  readonly #dependencies: PreemptorDependencies;
  readonly #evictor: Evictor;
  readonly #tasks: TaskGroup;

  constructor(dependencies: PreemptorDependencies) {
    this.#dependencies = dependencies;
    this.#evictor = new Evictor(dependencies);
    this.#tasks = new TaskGroup((error) =>
      dependencies.logger.error("preemption stopped unexpectedly", { error: errorText(error) }),
    );
  }

  get isBusy(): boolean {
    return this.#evictor.isBusy;
  }

  waitForCapacity(): Promise<void> {
    return this.#evictor.waitForCapacity();
  }

  /** Aborts the running evictions and waits for their end. */
  async close(): Promise<void> {
    await this.#evictor.close();
    await this.#tasks.settled();
  }

  /**
   * Handles a pending pod's `status.nominatedNodeName`. Another scheduler may have written the
   * field before this scheduler started.
   */
  onNominatedPod(now: Pod, before: Pod | undefined): void {
    const nodeName = now.status?.nominatedNodeName ?? "";
    if (nodeName === (before?.status?.nominatedNodeName ?? "")) return;
    const { nominations } = this.#dependencies.cache;
    const key = podKey(now);
    // This scheduler's own decision is newer than the written status.
    if ((nominations.of(key)?.victims.size ?? 0) > 0) return;
    if (nodeName === "") nominations.delete(key);
    else nominations.set({ pod: podInfoOf(now), nodeName, victims: NOBODY });
  }

  /**
   * Retries the node's nominated pods after a pod has left the node. A nominated pod keeps waiting
   * only if the departed pod was one of its victims and other victims remain.
   */
  onPodLeftNode(key: string, nodeName: string): void {
    const { cache, queue } = this.#dependencies;
    for (const { pod, victims } of cache.nominations.forNode(nodeName)) {
      const isOneOfMany = victims.has(key) && [...victims].some((one) => cache.hasPod(one));
      if (!isOneOfMany) queue.resume(pod.key);
    }
  }

  /** Returns the pod to the queue, and starts the evictions if the plan contains any. */
  handleUnschedulable(pod: PodInfo, { preemption, refusedBy }: SchedulingFailure): void {
    const { cache, queue, conditions } = this.#dependencies;
    if (preemption?.kind === "not-helpful") {
      cache.nominations.delete(pod.key);
      conditions.enqueue(pod.pod, { nominatedNodeName: "" });
    }
    queue.addUnschedulable(pod.key, refusedBy);
    if (preemption?.kind === "evict")
      this.#tasks.run("evict", () => this.#evictVictims(pod, preemption));
  }

  async #evictVictims(
    pod: PodInfo,
    { nodeName, victims }: Extract<PreemptionPlan, { kind: "evict" }>,
  ): Promise<void> {
    const { cache, queue, conditions, logger, informers } = this.#dependencies;
    const names = { pod: keyText(keyOf(pod.pod)), node: nodeName };
    const nomination = { pod, nodeName, victims: new Set(victims.map(({ key }) => key)) };
    this.#clearLowerNominations(cache.nominations.othersWithLowerPriority(pod, nodeName));
    cache.nominations.set(nomination);
    for (const victim of victims) cache.budgets.markEvicted(victim.pod);
    const goAtOnce = victims.every((victim) => terminatesImmediately(victim.pod));
    conditions.enqueue(pod.pod, { nominatedNodeName: nodeName }, goAtOnce ? EVICTED_MS : 0);
    try {
      await this.#evictor.evict(pod.pod, { nodeName, victims: victims.map((one) => one.pod) });
      if (goAtOnce && cache.nominations.of(pod.key) === nomination)
        conditions.enqueue(pod.pod, { nominatedNodeName: nodeName }, AT_ONCE_MS);
      logger.info("evicted pods to make room for another pod", {
        ...names,
        victims: victims.length,
      });
    } catch (error) {
      logger.warn("pods were not evicted", { ...names, error: errorText(error) });
      for (const victim of victims) {
        const known = informers.pods.get(keyText(keyOf(victim.pod)));
        if (known) cache.budgets.unmarkEvicted(known);
      }
      // The pod may have found another node in the meantime.
      if (cache.nominations.of(pod.key) !== nomination) return;
      cache.nominations.delete(pod.key);
      conditions.enqueue(pod.pod, { nominatedNodeName: "" });
      queue.onPreemptionFailed(pod.key);
    }
  }

  /**
   * Clears the nominations of lower-priority pods on the node, and requeues these pods immediately.
   */
  #clearLowerNominations(pods: readonly PodInfo[]): void {
    const { cache, queue, conditions, informers } = this.#dependencies;
    for (const { key, pod } of pods) {
      cache.nominations.delete(key);
      conditions.enqueue(pod, { nominatedNodeName: "" });
      const known = informers.pods.get(keyText(keyOf(pod)));
      if (!known || queue.stateOf(key) !== "unschedulable") continue;
      queue.remove(key);
      queue.set(known);
    }
  }
}

/** Whether the pod ends immediately: it has no finalizers and no grace period. */
function terminatesImmediately({ metadata, spec }: Pod): boolean {
  return spec?.terminationGracePeriodSeconds === 0 && !metadata.finalizers?.length;
}
