/**
 * The main loop of the scheduler. Informers fill the cache and the queue. For one pod after the
 * other, a pure function chooses a node, and the cache assumes the pod there. The binding is sent
 * while the next decision is being made. The loop only waits in `next()`, and for bindings if too
 * many are in progress.
 *
 * S1 A pod is either in the queue or in the cache. It is in both only while it is being bound.
 * S2 A failed binding is removed from the cache before the pod is tried again.
 */
import { setImmediate } from "node:timers/promises";
import { keyOf, keyText, type Stored } from "@sagong/api";
import { loadDeviceSelectors } from "@sagong/api/cel";
import type { Node, ObjectReference, Pod } from "@sagong/api/gen/core-v1";
import {
  type BackoffPolicy,
  type Clock,
  errorText,
  type Logger,
  type MetricsRegistry,
  type Random,
  TaskGroup,
} from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import type { EventRecorder, RecordedEvent } from "@sagong/client/controller";
import { bindVolumes } from "./bind-volumes.ts";
import { Binder } from "./binder.ts";
import type { ClusterInformers } from "./cluster-informers.ts";
import type { Extenders } from "./extenders/extenders.ts";
import { type Choice, chooseNode, type ChooseOptions } from "./framework/choose-node.ts";
import { ClusterCache } from "./framework/cluster-cache.ts";
import { type ClusterChange, nodeEvents, assignedPodEvents } from "./framework/cluster-event.ts";
import type { CandidateNode, Plugins } from "./framework/plugin.ts";
import { type PodInfo, podInfoOf, podKey } from "./framework/pod-info.ts";
import { dynamicResources, usesClaims } from "./plugins/dynamic-resources/dynamic-resources.ts";
import {
  PodConditionWriter,
  type UnscheduledReason,
  type StatusUpdate,
} from "./pod-condition-writer.ts";
import { Preemptor } from "./preemptor.ts";
import { hasGates, SchedulingQueue } from "./queue/scheduling-queue.ts";
import type { RefusingPlugin } from "./queue/unschedulable-pods.ts";
import { ResourceClaimReserver } from "./resource-claim-reserver.ts";
import {
  type AttemptResult,
  type SchedulerMetrics,
  schedulerMetrics,
} from "./scheduler-metrics.ts";

/** Scheduler name of pods that do not specify one. */
export const DEFAULT_SCHEDULER_NAME = "default-scheduler";

export interface Decision {
  readonly result: "scheduled" | "unschedulable";
  readonly tookMs: number;
}

/** Settings for the pods with one scheduler name. */
export interface Profile {
  readonly plugins: Plugins;
  /** Event recorder with the profile's scheduler name. */
  readonly recorder: EventRecorder;
}

export interface SchedulerDependencies {
  readonly client: ObjectClient;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics?: MetricsRegistry | undefined;
  readonly informers: ClusterInformers;
  /** Profiles by scheduler name. Pods with other scheduler names are ignored. */
  readonly profiles: ReadonlyMap<string, Profile>;
  /** Undefined if no extenders are configured. */
  readonly extenders?: Extenders | undefined;
  readonly backoff?: BackoffPolicy | undefined;
  /** Resolves in a later turn of the event loop. Default: the event loop of Node.js. */
  readonly nextTurn?: (() => Promise<void>) | undefined;
  readonly onDecision?: ((decision: Decision) => void) | undefined;
}

/**
 * The scheduler makes decisions for this long before it yields to I/O. That is enough for about 100
 * decisions, whose bindings are then sent and committed together.
 */
const TURN_MS = 10;
/** Maximum length of Event.note. Longer messages are truncated. */
const MAX_NOTE_LENGTH = 1_024;
const VOLUMES_BEING_BOUND: RefusingPlugin = { name: "binding", helpedBy: ["storage-changed"] };
/**
 * Removes the nomination. The pod has used its reserved room and now needs another node.
 * kube-scheduler does the same.
 */
const NOT_NOMINATED: StatusUpdate = { nominatedNodeName: "" };
const GATED = "Scheduling is blocked due to non-empty scheduling gates";

export class Scheduler {
  readonly #dependencies: SchedulerDependencies;
  readonly #cache = new ClusterCache();
  readonly #queue: SchedulingQueue;
  readonly #binder: Binder;
  readonly #reserver: ResourceClaimReserver;
  readonly #conditions: PodConditionWriter;
  readonly #preemptor: Preemptor;
  readonly #tasks: TaskGroup;
  readonly #metrics: SchedulerMetrics | undefined;
  /** Index of the node at which the next search starts. */
  #nextStartIndex = 0;
  #closed = false;

  constructor(dependencies: SchedulerDependencies) {
    this.#dependencies = dependencies;
    const queue = new SchedulingQueue(dependencies.clock, dependencies.backoff);
    this.#queue = queue;
    const { metrics } = dependencies;
    this.#metrics = metrics && schedulerMetrics(metrics, queue);
    const { client, informers } = dependencies;
    this.#reserver = new ResourceClaimReserver({ ...dependencies, ledger: informers.devices });
    const { extenders } = dependencies;
    this.#binder = new Binder({
      ...dependencies,
      bindElsewhere: extenders && ((pod, binding) => extenders.bind(pod, binding)),
      prepare: async (pod, nodeName, signal) => {
        const node = informers.nodes.get(nodeName);
        const { storage } = informers;
        if (node && !(await bindVolumes(pod, node, { client, storage, signal }))) return false;
        await this.#reserver.preBind(pod, signal);
        return true;
      },
    });
    this.#conditions = new PodConditionWriter({
      ...dependencies,
      pods: dependencies.informers.pods,
      isBeingBound: (pod) => this.#cache.hasPod(podKey(pod)),
    });
    this.#preemptor = new Preemptor({
      ...dependencies,
      recorderOf: (pod) => this.#profileOf(pod)?.recorder,
      cache: this.#cache,
      queue: this.#queue,
      conditions: this.#conditions,
    });
    this.#cache.onRoomLeft = ({ pod, nodeName }) =>
      this.#emitPodEvents(pod, this.#cache.node(nodeName), { event: "pod-removed" });
    this.#tasks = new TaskGroup((error, task) =>
      dependencies.logger.error("scheduling stopped unexpectedly", {
        task,
        error: errorText(error),
      }),
    );
  }

  /** Starts the loop. Call it after the informers have synced. */
  start(fixedPods: readonly PodInfo[] = []): void {
    const { nodes } = this.#dependencies.informers;
    this.#dependencies.informers.syncToCache(this.#cache);
    this.#dependencies.informers.onStorageChange((claim) =>
      this.#queue.onClusterEvent({ event: "storage-changed", claim }),
    );
    this.#dependencies.informers.devices.onChange(() =>
      this.#queue.onClusterEvent({ event: "devices-changed" }),
    );
    nodes.onChange((now, before, latest) => this.#onNode(latest.metadata.name, now, before));
    for (const info of fixedPods) this.#cache.setPod(info.pod, info.pod.spec?.nodeName ?? "", info);
    this.#tasks.run("schedule", () => this.#run());
  }

  /** Stops the loop, and waits for running decisions and bindings. */
  async close(): Promise<void> {
    this.#closed = true;
    this.#queue.close();
    this.#dependencies.extenders?.close();
    await Promise.all([this.#binder.close(), this.#preemptor.close()]);
    await this.#tasks.settled();
    await this.#conditions.close();
  }

  #onNode(name: string, now: Stored<Node> | undefined, before: Node | undefined): void {
    if (this.#closed) return;
    this.#cache.setNode(name, now);
    for (const event of nodeEvents(now, before))
      this.#queue.onClusterEvent({ event, node: this.#cache.node(name), nodeBefore: before });
  }

  #onPod(now: Pod | undefined, before: Pod | undefined): void {
    if (this.#closed) return;
    // This is a new pod with the same name. The informer did not see the old pod's deletion.
    if (before && before.metadata.uid !== now?.metadata.uid) {
      this.#cache.budgets.deletePod(before);
      this.#forgetPod(podKey(before));
    }
    if (!now) return;
    this.#cache.budgets.setPod(now);
    const key = podKey(now);
    if (now.spec?.nodeName) {
      this.#queue.remove(key);
      const podBefore = this.#cache.pod(key);
      this.#cache.setPod(now, now.spec.nodeName);
      const [pod, node] = [this.#cache.pod(key), this.#cache.nodeOf(key)];
      for (const event of assignedPodEvents(now, before))
        this.#emitPodEvents(pod, node, { event, podBefore });
    } else if (now.metadata.deletionTimestamp !== undefined || !this.#profileOf(now)) {
      this.#queue.remove(key);
    } else if (!this.#cache.hasPod(key) || this.#queue.stateOf(key) !== undefined) {
      // A pod that was just bound skips this branch, because this version is older than the
      // binding.
      this.#preemptor.onNominatedPod(now, before);
      this.#queue.set(now);
      if (this.#queue.stateOf(key) === "gated" && hasGates(now)) {
        this.#recordFailure(now, "SchedulingGated", GATED);
      }
    }
  }

  #forgetPod(key: string): void {
    this.#queue.remove(key);
    this.#cache.nominations.delete(key);
    this.#removeFromNode(key);
  }

  /** Removes the pod from its node, because it is gone or its binding failed. */
  #removeFromNode(key: string): void {
    const pod = this.#cache.pod(key);
    if (!pod) return;
    const node = this.#cache.nodeOf(key);
    this.#cache.removePod(key);
    this.#emitPodEvents(pod, node, { event: "pod-removed" });
    if (node) this.#preemptor.onPodLeftNode(key, node.node.metadata.name);
  }

  #emitPodEvents(
    pod: PodInfo | undefined,
    node: CandidateNode | undefined,
    change: Pick<ClusterChange, "event" | "podBefore">,
  ): void {
    const { namespaceLabels, nominations } = this.#cache;
    const name = node?.node.metadata.name ?? "";
    const waiting = (other: PodInfo): readonly PodInfo[] =>
      nominations.allWithPriorityAtLeast(other, name);
    this.#queue.onClusterEvent({ ...change, pod, node, namespaceLabels, waiting });
  }

  async #run(): Promise<void> {
    const { nextTurn = setImmediate, clock, extenders, informers } = this.#dependencies;
    await informers.pods.onChangeInSteps((now, before) => this.#onPod(now, before), nextTurn);
    let turnEndsMs = 0;
    while (!this.#closed) {
      const pod = await this.#queue.next();
      if (!pod) return;
      if (usesClaims(pod, this.#cache.devices)) await loadDeviceSelectors();
      if (extenders?.isAnyInterested(pod)) await this.#scheduleWithExtenders(extenders, pod);
      else this.#scheduleOne(pod);
      if (this.#binder.isBusy) await this.#binder.waitForCapacity();
      else if (this.#preemptor.isBusy) await this.#preemptor.waitForCapacity();
      else if (clock.monotonicMs() >= turnEndsMs) {
        await nextTurn();
        turnEndsMs = clock.monotonicMs() + TURN_MS;
      }
    }
  }

  #scheduleOne(pod: Pod): void {
    const beganMs = this.#dependencies.clock.monotonicMs();
    const search = this.#searchOptions(pod);
    if (!search) return;
    const info = podInfoOf(pod);
    this.#handleResult(info, chooseNode(info, this.#cache, search), beganMs);
  }

  /**
   * Tries to schedule the pod with the extenders. The pod may be deleted or bound while their
   * responses are pending.
   */
  async #scheduleWithExtenders(extenders: Extenders, pod: Pod): Promise<void> {
    const beganMs = this.#dependencies.clock.monotonicMs();
    const search = this.#searchOptions(pod);
    if (!search) return;
    const info = podInfoOf(pod);
    const isWaiting = (): boolean => !this.#closed && this.#queue.stateOf(info.key) === "trying";
    try {
      const choice = await extenders.choose(info, this.#cache, search);
      if (isWaiting()) this.#handleResult(info, choice, beganMs);
    } catch (error) {
      if (!isWaiting()) return;
      this.#observeAttempt(beganMs, "error", pod);
      this.#queue.addFailed(info.key);
      this.#reportFailure(pod, "SchedulerError", errorText(error));
    }
  }

  /** Settings for the search. Undefined if this scheduler is not responsible for the pod. */
  #searchOptions(pod: Pod): ChooseOptions | undefined {
    const { random } = this.#dependencies;
    const plugins = this.#profileOf(pod)?.plugins;
    return plugins && { plugins, random, start: this.#nextStartIndex, memory: this.#cache.memory };
  }

  #handleResult(info: PodInfo, choice: Choice, beganMs: number): void {
    const { logger, clock, onDecision } = this.#dependencies;
    const { pod } = info;
    const { length } = this.#cache.nodes();
    this.#nextStartIndex = length === 0 ? 0 : (this.#nextStartIndex + choice.examined) % length;
    const result = choice.kind === "node" ? "scheduled" : "unschedulable";
    const tookMs = clock.monotonicMs() - beganMs;
    this.#metrics?.recordSearch(tookMs / 1_000);
    onDecision?.({ result, tookMs });
    if (choice.kind === "none") {
      this.#observeAttempt(beganMs, "unschedulable", pod);
      logger.debug("no node fits", { pod: keyText(keyOf(pod)), reason: choice.message });
      this.#reportFailure(pod, "Unschedulable", choice.message);
      this.#preemptor.handleUnschedulable(info, choice);
      if (choice.refusedBy.includes(dynamicResources))
        this.#tasks.run("make way", () => this.#reserver.deallocateBlockingClaims(pod));
      return;
    }
    this.#reserver.reserve(pod, this.#cache.node(choice.nodeName)?.node);
    this.#cache.setPod(pod, choice.nodeName, info);
    // A bound pod has left the queue.
    const effort = this.#queue.attemptsOf(info.key);
    this.#tasks.run("bind", async () => {
      const outcome = await this.#bind(pod, choice.nodeName);
      if (outcome === "bound") this.#observeAttempt(beganMs, "scheduled", pod, effort);
      if (outcome === "failed") this.#observeAttempt(beganMs, "error", pod);
    });
  }

  /** `effort` is only given for a pod that was bound. */
  #observeAttempt(
    beganMs: number,
    result: AttemptResult,
    { spec }: Pod,
    effort?: ReturnType<SchedulingQueue["attemptsOf"]>,
  ): void {
    const nowMs = this.#dependencies.clock.monotonicMs();
    const pod = effort && { ...effort, seconds: (nowMs - effort.queuedMs) / 1_000 };
    const profile = spec?.schedulerName || DEFAULT_SCHEDULER_NAME;
    this.#metrics?.recordAttempt({ result, profile, seconds: (nowMs - beganMs) / 1_000, pod });
  }

  async #bind(pod: Pod, nodeName: string): Promise<string> {
    const { logger, informers } = this.#dependencies;
    const key = podKey(pod);
    const name = keyText(keyOf(pod));
    const outcome = await this.#binder.bind(pod, nodeName);
    if (outcome.kind === "bound") this.#reserver.postBind(pod);
    else await this.#reserver.unreserve(pod);
    switch (outcome.kind) {
      case "bound": {
        this.#queue.remove(key);
        logger.debug("pod bound", { pod: name, node: nodeName });
        const message = `Successfully assigned ${name} to ${nodeName}`;
        this.#recordEvent(pod, { type: "Normal", reason: "Scheduled", message });
        return outcome.kind;
      }
      case "gone":
        this.#forgetPod(key);
        return outcome.kind;
      case "waiting":
        this.#cache.removePod(key);
        this.#queue.addUnschedulable(key, [VOLUMES_BEING_BOUND]);
        this.#updateStatus(pod, NOT_NOMINATED);
        return outcome.kind;
      case "failed": {
        const known = informers.pods.get(name);
        // The pod is bound despite the error. Another program has bound it, or our own binding
        // succeeded and the response was lost.
        if (known?.spec?.nodeName && podKey(known) === key) return outcome.kind;
        logger.warn("binding failed", { pod: name, node: nodeName, error: outcome.message });
        this.#queue.addFailed(key);
        this.#removeFromNode(key);
        this.#updateStatus(pod, NOT_NOMINATED);
        this.#reportFailure(pod, "SchedulerError", `binding rejected: ${outcome.message}`);
        return outcome.kind;
      }
    }
  }

  #reportFailure(pod: Pod, reason: UnscheduledReason, message: string): void {
    const note = truncate(message, MAX_NOTE_LENGTH);
    this.#recordEvent(pod, { type: "Warning", reason: "FailedScheduling", message: note });
    this.#recordFailure(pod, reason, message);
  }

  #recordEvent(pod: Pod, event: Omit<RecordedEvent, "about">): void {
    this.#profileOf(pod)?.recorder.record({ about: referenceTo(pod), ...event });
  }

  #profileOf({ spec }: Pod): Profile | undefined {
    return this.#dependencies.profiles.get(spec?.schedulerName || DEFAULT_SCHEDULER_NAME);
  }

  #recordFailure(pod: Pod, reason: UnscheduledReason, message: string): void {
    this.#updateStatus(pod, { condition: { reason, message } });
  }

  #updateStatus(pod: Pod, status: StatusUpdate): void {
    if (!this.#closed) this.#conditions.enqueue(pod, status);
  }
}

function truncate(text: string, maxLength: number): string {
  const mark = " ...";
  return text.length <= maxLength ? text : `${text.slice(0, maxLength - mark.length)}${mark}`;
}

function referenceTo({ metadata }: Pod): ObjectReference {
  const { name, namespace, uid, resourceVersion } = metadata;
  return { kind: "Pod", apiVersion: "v1", name, namespace, uid, resourceVersion };
}
