/**
 * Simulates the kubelets of all nodes in a fork. New pods start after one second, and deleted pods
 * end after one second. The pods of a Job keep running, unless other pods wait for the Job or it
 * comes from a Compose project. Those succeed at once.
 */
import { pendingWorkloadsOf, restartPolicyOf } from "@sagong/addons/annotations";
import { CONFIG_MAPS, ignoreApiError, keyOf, NODES, PODS, SECRETS, type Stored } from "@sagong/api";
import type { Container, ContainerStatus, Pod, PodStatus } from "@sagong/api/gen/core-v1";
import { timeText } from "@sagong/api/meta";
import { hasEnded, isReady } from "@sagong/api/types";
import { errorText, TaskGroup } from "@sagong/base";
import {
  BY_NAMESPACE,
  type Controller,
  type ControllerContext,
  controllerOf,
} from "@sagong/client/controller";

const START_MS = 1_000;
const STOP_MS = 1_000;

export class SimulatedKubelet implements Controller {
  readonly name: string = "simulated-kubelet";
  readonly #context: ControllerContext;
  readonly #canStart: (pod: Stored<Pod>) => Promise<boolean>;
  readonly #fixedPods: readonly Pod[];
  readonly #tasks: TaskGroup;
  readonly #pods;
  readonly #nodes;
  readonly #configurations;
  /**
   * UIDs of pods that need no start, because they were already started by their real kubelet or by
   * this one.
   */
  readonly #started = new Set<string>();
  readonly #stopped = new Set<string>();
  /** Pods that could not start, by UID. They are tried again after a change of configuration. */
  readonly #blocked = new Map<string, Stored<Pod>>();
  /** Namespaces and names of the workloads for whose success pods wait. */
  readonly #awaited = new Set<string>();
  #addresses = 0;
  #isOnLoopback = false;

  constructor(
    context: ControllerContext,
    canStart: (pod: Stored<Pod>) => Promise<boolean>,
    fixedPods: readonly Pod[],
  ) {
    this.#fixedPods = fixedPods;
    this.#context = context;
    this.#canStart = canStart;
    this.#pods = context.informer(PODS);
    this.#nodes = context.informer(NODES);
    this.#configurations = [context.informer(CONFIG_MAPS), context.informer(SECRETS)];
    this.#tasks = new TaskGroup((error, task) =>
      context.logger.error("a simulated pod broke", { task, error: errorText(error) }),
    );
  }

  /** Starts the simulation. Pods that already have a node stay unchanged. */
  start(): void {
    const example = [...this.#pods.list(), ...this.#fixedPods].find(
      ({ spec, status }) => status?.podIP && !spec?.hostNetwork,
    );
    const address =
      example?.status?.podIP ?? this.#nodes.list()[0]?.status?.addresses?.[0]?.address;
    this.#isOnLoopback = address?.startsWith("127.") ?? false;
    for (const pod of this.#pods.list())
      if (pod.spec?.nodeName) this.#started.add(pod.metadata.uid);
    this.#pods.onChange((now) => {
      if (now?.spec?.nodeName) this.#syncPod(now);
      else if (now) this.#finishAwaitedJobs(now);
    });
    for (const informer of this.#configurations)
      informer.onChange((now) => this.#retryBlocked(now?.metadata.namespace));
  }

  /** Starts a copied pod once the config maps and secrets that it lacks exist. */
  markBlocked(pod: Stored<Pod>): void {
    this.#blocked.set(pod.metadata.uid, pod);
  }

  close(): Promise<void> {
    return this.#tasks.settled();
  }

  #syncPod(pod: Stored<Pod>): void {
    const node = this.#nodes.get(pod.spec?.nodeName ?? "");
    if (node && !isReady(node)) return;
    const { uid, deletionTimestamp } = pod.metadata;
    if (deletionTimestamp !== undefined) {
      if (this.#stopped.has(uid)) return;
      this.#stopped.add(uid);
      this.#context.clock.schedule(STOP_MS, () => this.#tasks.run("stop", () => this.#stop(pod)));
    } else if (!this.#started.has(uid)) {
      this.#started.add(uid);
      this.#scheduleStart(pod);
    }
  }

  #scheduleStart(pod: Stored<Pod>): void {
    this.#context.clock.schedule(START_MS, () => this.#tasks.run("start", () => this.#run(pod)));
  }

  #retryBlocked(namespace: string | undefined): void {
    for (const [uid, pod] of this.#blocked) {
      if (pod.metadata.namespace !== namespace) continue;
      this.#blocked.delete(uid);
      this.#scheduleStart(pod);
    }
  }

  #finishAwaitedJobs(waiting: Stored<Pod>): void {
    const { namespace = "" } = waiting.metadata;
    for (const { name, condition } of pendingWorkloadsOf(waiting)) {
      const key = `${namespace}/${name}`;
      if (condition === "started" || this.#awaited.has(key)) continue;
      this.#awaited.add(key);
      for (const pod of this.#pods.index(BY_NAMESPACE).get(namespace))
        if (jobOf(pod) === key && isReady(pod)) this.#scheduleStart(pod);
    }
  }

  async #run(pod: Stored<Pod>): Promise<void> {
    if (this.#stopped.has(pod.metadata.uid)) return;
    if (!(await this.#canStart(pod))) return this.markBlocked(pod);
    const isOfCompose = pod.spec?.restartPolicy === "Never" && restartPolicyOf(pod) !== undefined;
    const isDone = isOfCompose || this.#awaited.has(jobOf(pod) ?? "");
    const now = timeText(this.#context.clock.wallMs());
    await this.#setStatus(pod, statusOf(pod, { isDone, now, ip: this.#addressOf(pod) }));
  }

  /**
   * New addresses come from 198.18.0.0/15, which is reserved for benchmarks. Without a pod network
   * they are on loopback, where network policies have no effect.
   */
  #addressOf({ status }: Pod): string {
    const n = ++this.#addresses;
    const [first, second] = this.#isOnLoopback ? [127, 254] : [198, 18];
    return status?.podIP ?? `${first}.${second + ((n >> 16) & 1)}.${(n >> 8) & 255}.${n & 255}`;
  }

  async #stop(pod: Stored<Pod>): Promise<void> {
    const { uid, finalizers = [] } = pod.metadata;
    // A Job may hold its pod until the pod has ended.
    if (finalizers.length > 0 && !hasEnded(pod)) await this.#setStatus(pod, { phase: "Failed" });
    const options = { gracePeriodSeconds: 0, preconditions: { uid } };
    await ignoreIfGone(this.#context.client.delete(PODS, keyOf(pod), options));
  }

  #setStatus(pod: Stored<Pod>, status: PodStatus): Promise<void> {
    // A stateful set's next pod has the same name.
    const patch = { metadata: { uid: pod.metadata.uid }, status };
    const options = { type: "merge", subresource: "status" } as const;
    return ignoreIfGone(this.#context.client.patch(PODS, keyOf(pod), patch, options));
  }
}

/** Namespace and name of the pod's Job. */
function jobOf(pod: Pod): string | undefined {
  const owner = controllerOf(pod);
  return owner?.kind === "Job" ? `${pod.metadata.namespace}/${owner.name}` : undefined;
}

function statusOf(
  { spec }: Pod,
  { isDone, now, ip }: { readonly isDone: boolean; readonly now: string; readonly ip: string },
): PodStatus {
  const containerStatus = ({ name, image = "" }: Container, runs: boolean): ContainerStatus => ({
    name,
    image,
    imageID: "",
    ready: runs,
    started: runs,
    restartCount: 0,
    state: runs
      ? { running: { startedAt: now } }
      : { terminated: { exitCode: 0, finishedAt: now } },
  });
  const types = ["PodScheduled", "Initialized", ...(isDone ? [] : ["ContainersReady", "Ready"])];
  return {
    phase: isDone ? "Succeeded" : "Running",
    startTime: now,
    podIP: ip,
    podIPs: [{ ip }],
    conditions: types.map((type) => ({ type, status: "True", lastTransitionTime: now })),
    initContainerStatuses: (spec?.initContainers ?? []).map((one) =>
      containerStatus(one, !isDone && one.restartPolicy === "Always"),
    ),
    containerStatuses: (spec?.containers ?? []).map((one) => containerStatus(one, !isDone)),
  };
}

async function ignoreIfGone(written: Promise<unknown>): Promise<void> {
  await ignoreApiError(written, "NotFound", "Conflict");
}
