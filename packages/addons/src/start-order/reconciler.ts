/**
 * Starts pods in order. A pod lists workloads in its `sagong.dev/wait-for` annotation. Once these
 * workloads have started, this controller removes the pod's scheduling gate. The StartOrder
 * admission plugin sets the gate. A stopped pod waits in the same way, by its run request.
 */
import {
  DAEMON_SETS,
  DEPLOYMENTS,
  ifFound,
  JOBS,
  keyOf,
  keyText,
  type KubeObject,
  PODS,
  STATEFUL_SETS,
} from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { matchesLabels } from "@sagong/api/selectors";
import {
  BY_NAMESPACE,
  type ControllerContext,
  patchIfUnchanged,
  QueueController,
} from "@sagong/client/controller";
import {
  type AwaitedWorkload,
  findDependencyFailures,
  hasStarted,
  isWaitingForWorkloads,
  parseWaitFor,
  resumeRequest,
  resumptionOf,
  RUN_REQUEST,
  WAIT_FOR,
} from "../annotations/index.ts";
import type { AddOnAccount } from "../roles.ts";
import { hasJobFailed, isFulfilled } from "./plan.ts";

export class StartOrderController extends QueueController {
  readonly name: string = "start-order";
  readonly #pods;
  readonly #deployments;
  readonly #statefulSets;
  readonly #daemonSets;
  readonly #jobs;
  /** Keys of the pods with a closed gate, by namespace. Usually there are none. */
  readonly #waiting = new Map<string, Set<string>>();

  constructor(shared: ControllerContext) {
    const context = shared.as<AddOnAccount>("start-order-controller");
    super(context, "start_order");
    this.#pods = context.informer(PODS);
    this.#deployments = context.informer(DEPLOYMENTS);
    this.#statefulSets = context.informer(STATEFUL_SETS);
    this.#daemonSets = context.informer(DAEMON_SETS);
    this.#jobs = context.informer(JOBS);
  }

  start(): void {
    const changed = (now: KubeObject | undefined, before: KubeObject | undefined): void =>
      this.#checkWaitingPods((now ?? before)?.metadata.namespace);
    this.#pods.onChange((now, before) => {
      this.#onPodChange(now, before);
      changed(now, before);
    });
    this.#deployments.onChange(changed);
    this.#statefulSets.onChange(changed);
    this.#daemonSets.onChange(changed);
    this.#jobs.onChange(changed);
  }

  #onPodChange(now: Pod | undefined, before: Pod | undefined): void {
    const pod = now ?? before;
    if (!pod) return;
    const { namespace = "" } = pod.metadata;
    const known = this.#waiting.get(namespace);
    if (now && isWaitingForWorkloads(now)) {
      this.#waiting.set(namespace, (known ?? new Set()).add(keyText(keyOf(now))));
    } else if (known?.delete(keyText(keyOf(pod))) && known.size === 0) {
      this.#waiting.delete(namespace);
    }
  }

  /** Checks all waiting pods of a namespace. */
  #checkWaitingPods(namespace: string = ""): void {
    for (const key of this.#waiting.get(namespace) ?? []) this.queue.add(key);
  }

  protected async reconcile(key: string): Promise<void> {
    const pod = this.#pods.get(key);
    if (!pod || !isWaitingForWorkloads(pod)) return;
    const resumption = resumptionOf(pod);
    if (resumption?.step === "hold") return;
    const { namespace = "", annotations = {} } = pod.metadata;
    const awaited = parseWaitFor(annotations[WAIT_FOR] ?? "");
    const peers = this.#pods
      .index(BY_NAMESPACE)
      .get(namespace)
      .filter(({ metadata }) => !metadata.deletionTimestamp);
    this.queue.throttle(key, peers.length);
    const failures = findDependencyFailures(awaited, pod, peers);
    const isOver = (one: AwaitedWorkload): boolean =>
      failures.has(one) ? one.isOptional === true : this.#isWaitOver(one, pod, peers);
    if (!awaited.every(isOver)) return;
    const schedulingGates = (pod.spec?.schedulingGates ?? []).filter(
      ({ name }) => name !== WAIT_FOR,
    );
    const start = resumption && resumeRequest(pod, { ...resumption, step: "start" });
    const patch = start
      ? { metadata: { annotations: { [RUN_REQUEST]: start } } }
      : { spec: { schedulingGates } };
    await ifFound(patchIfUnchanged(this.context.client, PODS, pod, patch));
  }

  /** Whether the pod need not wait for the workload any more. `peers` are the pods of its namespace. */
  #isWaitOver(awaited: AwaitedWorkload, pod: Pod, peers: readonly Pod[]): boolean {
    const key = keyText({ namespace: pod.metadata.namespace, name: awaited.name });
    const workloads = {
      deployment: this.#deployments.get(key),
      statefulSet: this.#statefulSets.get(key),
      daemonSet: this.#daemonSets.get(key),
      job: this.#jobs.get(key),
    };
    if (awaited.isOptional && hasJobFailed(workloads)) return true;
    return isFulfilled(awaited, workloads, (selector) =>
      peers.some((peer) => hasStarted(peer) && matchesLabels(selector, peer.metadata.labels ?? {})),
    );
  }
}
