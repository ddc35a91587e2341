/**
 * Records in a pod's status why the pod has no node yet (condition PodScheduled=False), and which
 * node is nominated for it. Only the latest state per pod is kept. Nothing is written for a pod
 * that got a node or is gone.
 *
 * States that are probably short-lived are written with a delay. For example, if the victims end
 * immediately, the pod gets its node before anybody could react to the condition. An event still
 * records the wait.
 *
 * PC1 A pod that has a node never gets the condition PodScheduled=False. The write only succeeds
 *     for the version that was checked.
 */
import { setMaxListeners } from "node:events";
import { ifFound, keyOf, keyText, PODS } from "@sagong/api";
import type { Pod, PodCondition } from "@sagong/api/gen/core-v1";
import { timeText } from "@sagong/api/meta";
import type { Clock, Logger } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import { WorkQueue } from "@sagong/client/controller";
import type { Informer } from "@sagong/client/informer";

/** Reasons of the condition in the API (core/v1, PodReason…). */
export type UnscheduledReason = "Unschedulable" | "SchedulingGated" | "SchedulerError";

export interface PodConditionWriterDependencies {
  readonly client: ObjectClient;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly pods: Informer<Pod>;
  /** Whether a binding of the pod is in progress. If it succeeds, nothing needs to be written. */
  readonly isBeingBound: (pod: Pod) => boolean;
}

/** Changes of the status. Missing fields stay unchanged. */
export interface StatusUpdate {
  readonly condition?: { readonly reason: UnscheduledReason; readonly message: string };
  /** Name of the nominated node. An empty string removes the nomination. */
  readonly nominatedNodeName?: string;
}

interface PendingStatus extends StatusUpdate {
  readonly uid: string | undefined;
  /** Earliest time of the write. */
  readonly fromMs: number;
}

/** Maximum number of concurrent writes. */
const MAX_WRITES = 64;
/** Interval between checks of whether a binding is still in progress. */
const BINDING_MS = 1_000;

export class PodConditionWriter {
  readonly #dependencies: PodConditionWriterDependencies;
  /**
   * Pending changes by `namespace/name`. Holds at most one entry for each of this scheduler's pods.
   */
  readonly #pending = new Map<string, PendingStatus>();
  readonly #queue: WorkQueue;
  readonly #closing = new AbortController();

  constructor(dependencies: PodConditionWriterDependencies) {
    this.#dependencies = dependencies;
    // Every write listens to this signal.
    setMaxListeners(0, this.#closing.signal);
    this.#queue = new WorkQueue((key) => this.#write(key), dependencies, MAX_WRITES);
  }

  /**
   * Schedules a change of the pod's status. `delayMs` delays all pending changes of the pod,
   * because they may no longer be needed by then.
   */
  enqueue(pod: Pod, status: StatusUpdate, delayMs = 0): void {
    const key = keyText(keyOf(pod));
    const { uid } = pod.metadata;
    const before = this.#pending.get(key);
    const fromMs = this.#dependencies.clock.monotonicMs() + delayMs;
    this.#pending.set(key, { ...(before?.uid === uid ? before : {}), ...status, uid, fromMs });
    this.#queue.add(key);
  }

  /** Aborts the running writes. The next leader writes the same conditions again. */
  async close(): Promise<void> {
    this.#closing.abort(new Error("the scheduler is closing"));
    await this.#queue.close();
  }

  async #write(key: string): Promise<void> {
    const { client, clock, pods, isBeingBound } = this.#dependencies;
    const wanted = this.#pending.get(key);
    const pod = pods.get(key);
    if (!wanted) return;
    const waitMs = wanted.fromMs - clock.monotonicMs();
    if (waitMs > 0) return this.#queue.addAfter(key, waitMs);
    if (pod && !pod.spec?.nodeName && isBeingBound(pod))
      return this.#queue.addAfter(key, BINDING_MS);
    const status = pod && pod.metadata.uid === wanted.uid && statusPatchOf(pod, wanted, clock);
    if (pod && status) {
      const patch = { metadata: { resourceVersion: pod.metadata.resourceVersion }, status };
      const { signal } = this.#closing;
      const options = { type: "strategic-merge", subresource: "status", signal } as const;
      // After a Conflict the queue retries with the new version.
      await ifFound(client.patch(PODS, keyOf(pod), patch, options));
    }
    if (this.#pending.get(key) === wanted) this.#pending.delete(key);
  }
}

/** The patch for the status. Undefined if nothing needs to be written. */
function statusPatchOf(pod: Pod, wanted: PendingStatus, clock: Clock): object | undefined {
  if (pod.spec?.nodeName) return undefined;
  const condition = wanted.condition && conditionOf(pod, wanted.condition, clock);
  const { nominatedNodeName } = wanted;
  const isNominated =
    nominatedNodeName === undefined || nominatedNodeName === (pod.status?.nominatedNodeName ?? "");
  if (!condition && isNominated) return undefined;
  return {
    ...(condition ? { conditions: [condition] } : {}),
    ...(isNominated ? {} : { nominatedNodeName: nominatedNodeName || null }),
  };
}

function conditionOf(
  { metadata, status }: Pod,
  { reason, message }: NonNullable<StatusUpdate["condition"]>,
  clock: Clock,
): PodCondition | undefined {
  const known = status?.conditions?.find(({ type }) => type === "PodScheduled");
  const isFalse = known?.status === "False";
  if (isFalse && known.reason === reason && known.message === message) return undefined;
  const nowText = timeText(clock.wallMs());
  const lastTransitionTime = isFalse ? known.lastTransitionTime : nowText;
  return {
    type: "PodScheduled",
    observedGeneration: metadata.generation,
    status: "False",
    reason,
    message,
    lastTransitionTime,
  };
}
