/**
 * Removes pods that no agent can end (kube-controller-manager's podgc): pods of deleted nodes, and
 * pods that were deleted before they got a node. The pods are marked as Failed first, so that
 * watchers and owners of finalizers learn the result.
 */
import { ifFound, isApiError, keyOf, NODES, PODS } from "@sagong/api";
import type { Pod, PodCondition } from "@sagong/api/gen/core-v1";
import { hasEnded } from "@sagong/api/types";
import { errorText, TaskGroup, type Timer } from "@sagong/base";
import { BY_NODE, type Controller, type ControllerContext } from "@sagong/client/controller";
import type { IndexDefinition } from "@sagong/client/informer";

/** Deleted pods that have no node and are only kept by a finalizer. */
const NOWHERE: IndexDefinition<Pod> = {
  keysOf: (pod) =>
    pod.metadata.deletionTimestamp !== undefined && !pod.spec?.nodeName && !hasEnded(pod)
      ? [""]
      : [],
};

const LOST_NODE: PodCondition = {
  type: "DisruptionTarget",
  status: "True",
  reason: "DeletionByPodGC",
  message: "PodGC: node no longer exists",
};

const PERIOD_MS = 20_000;
/** Time to wait for a missing node to register again. */
const QUARANTINE_MS = 40_000;

export class PodGarbageCollector implements Controller {
  readonly name: string = "podgc";
  readonly #context: ControllerContext;
  readonly #nodes;
  readonly #pods;
  readonly #tasks: TaskGroup;
  /**
   * The time at which each node was first found missing, by node name. Covers only nodes that still
   * have pods.
   */
  readonly #missing = new Map<string, number>();
  #timer: Timer | undefined;
  #closed = false;

  constructor(shared: ControllerContext) {
    const context = shared.as("pod-garbage-collector");
    this.#context = context;
    this.#nodes = context.informer(NODES);
    this.#pods = context.informer(PODS);
    this.#tasks = new TaskGroup((error) =>
      context.logger.warn("pods of deleted nodes could not be removed", {
        error: errorText(error),
      }),
    );
  }

  start(): void {
    this.#tasks.run("collect", async () => {
      try {
        await this.#collect();
      } finally {
        if (!this.#closed) {
          this.#timer = this.#context.clock.schedule(PERIOD_MS, () => this.start());
        }
      }
    });
  }

  async close(): Promise<void> {
    this.#closed = true;
    this.#timer?.cancel();
    await this.#tasks.settled();
  }

  async #collect(): Promise<void> {
    const nowMs = this.#context.clock.monotonicMs();
    const pods = this.#pods.index(BY_NODE);
    for (const pod of this.#pods.index(NOWHERE).get("")) await this.#remove(pod);
    const names = new Set(pods.keys().filter((name) => !this.#nodes.get(name)));
    for (const name of this.#missing.keys()) if (!names.has(name)) this.#missing.delete(name);
    for (const name of names) {
      const sinceMs = this.#missing.getOrInsert(name, nowMs);
      if (nowMs - sinceMs < QUARANTINE_MS || (await this.#nodeExists(name))) continue;
      for (const pod of pods.get(name)) await this.#remove(pod, LOST_NODE);
    }
  }

  /**
   * Asks the API server whether the node exists. The informer may be late, and no pod must be
   * removed by mistake.
   */
  async #nodeExists(name: string): Promise<boolean> {
    return (await ifFound(this.#context.client.get(NODES, { name }))) !== undefined;
  }

  async #remove(pod: Pod, why?: PodCondition): Promise<void> {
    const { client, logger } = this.#context;
    const { uid } = pod.metadata;
    try {
      if (!hasEnded(pod)) await this.#markFailed(pod, why);
      const preconditions = { uid };
      await client.delete(PODS, keyOf(pod), { gracePeriodSeconds: 0, preconditions });
    } catch (error) {
      if (!isApiError(error, "NotFound", "Conflict")) throw error; // The pod is gone or was replaced.
      logger.debug("pod was gone", { pod: pod.metadata.name });
    }
  }

  async #markFailed(pod: Pod, why: PodCondition | undefined): Promise<void> {
    const conditions = why && [{ ...why, lastTransitionTime: this.#context.nowText() }];
    const status = { phase: "Failed", ...(conditions ? { conditions } : {}) };
    const patch = { metadata: { uid: pod.metadata.uid }, status };
    const options = { type: "strategic-merge", subresource: "status" } as const;
    await this.#context.client.patch(PODS, keyOf(pod), patch, options);
  }
}
