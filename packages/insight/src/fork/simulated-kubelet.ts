/**
 * Simulates the kubelets of all nodes in a fork. New pods start after one second, and deleted pods
 * end after one second. The Jobs of Compose projects succeed at once, because services wait for them.
 */
import { isApiError, keyOf, PODS, type Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { timeText } from "@sagong/api/meta";
import { restartPolicyOf } from "@sagong/api/types";
import { type Clock, errorText, type Logger, TaskGroup } from "@sagong/base";
import type { ObjectClient } from "@sagong/client";
import type { Informer } from "@sagong/client/informer";

export interface SimulatedKubeletDependencies {
  readonly client: ObjectClient;
  readonly clock: Clock;
  readonly logger: Logger;
  readonly pods: Informer<Pod>;
  readonly canStart: (pod: Stored<Pod>) => Promise<boolean>;
}

const START_MS = 1_000;
const STOP_MS = 1_000;

export class SimulatedKubelet {
  readonly #dependencies: SimulatedKubeletDependencies;
  readonly #tasks: TaskGroup;
  /**
   * UIDs of pods that need no start, because they were already started by their real kubelet or by
   * this one.
   */
  readonly #started = new Set<string>();
  readonly #stopped = new Set<string>();

  constructor(dependencies: SimulatedKubeletDependencies) {
    this.#dependencies = dependencies;
    this.#tasks = new TaskGroup((error, task) =>
      dependencies.logger.error("a simulated pod broke", { task, error: errorText(error) }),
    );
  }

  /**
   * Starts the simulation. Call it after the informer has synced. Pods that already have a node
   * stay unchanged.
   */
  start(): void {
    const { pods } = this.#dependencies;
    for (const pod of pods.list()) if (pod.spec?.nodeName) this.#started.add(uidOf(pod));
    pods.onChange((now) => {
      if (now?.spec?.nodeName) this.#syncPod(now);
    });
  }

  close(): Promise<void> {
    return this.#tasks.settled();
  }

  #syncPod(pod: Stored<Pod>): void {
    const { clock } = this.#dependencies;
    const uid = uidOf(pod);
    if (pod.metadata.deletionTimestamp !== undefined) {
      if (this.#stopped.has(uid)) return;
      this.#stopped.add(uid);
      clock.schedule(STOP_MS, () => this.#tasks.run("stop", () => this.#stop(pod)));
    } else if (!this.#started.has(uid)) {
      this.#started.add(uid);
      clock.schedule(START_MS, () => this.#tasks.run("start", () => this.#run(pod)));
    }
  }

  async #run(pod: Stored<Pod>): Promise<void> {
    const { client, clock, canStart } = this.#dependencies;
    if (!(await canStart(pod))) return;
    const now = timeText(clock.wallMs());
    const condition = (type: string) => ({ type, status: "True", lastTransitionTime: now });
    const isDone = pod.spec?.restartPolicy === "Never" && restartPolicyOf(pod) !== undefined;
    const containerStatuses = (pod.spec?.containers ?? []).map(({ name, image = "" }) => ({
      name,
      image,
      imageID: "",
      ready: !isDone,
      started: !isDone,
      restartCount: 0,
      state: isDone
        ? { terminated: { exitCode: 0, finishedAt: now } }
        : { running: { startedAt: now } },
    }));
    const readiness = isDone ? [] : ["ContainersReady", "Ready"];
    const conditions = ["PodScheduled", "Initialized", ...readiness].map(condition);
    const status = {
      phase: isDone ? "Succeeded" : "Running",
      startTime: now,
      conditions,
      containerStatuses,
    };
    await ignoreIfGone(
      client.patch(PODS, keyOf(pod), { status }, { type: "merge", subresource: "status" }),
    );
  }

  async #stop(pod: Stored<Pod>): Promise<void> {
    const preconditions = { uid: uidOf(pod) };
    const options = { gracePeriodSeconds: 0, preconditions };
    await ignoreIfGone(this.#dependencies.client.delete(PODS, keyOf(pod), options));
  }
}

function uidOf({ metadata }: Stored<Pod>): string {
  return metadata.uid;
}

async function ignoreIfGone(written: Promise<unknown>): Promise<void> {
  try {
    await written;
  } catch (error) {
    if (!isApiError(error, "NotFound", "Conflict")) throw error;
  }
}
