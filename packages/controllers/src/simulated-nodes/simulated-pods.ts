/**
 * Acts as the kubelet of all simulated nodes, with one watch of pods.
 *
 * SP1 A status is written only when the pod starts or is deleted, when its annotation, readiness
 * gates or spec change, or when its node is ready again. A status that a test writes thus stays.
 * SP2 Every write names the version that it is based on.
 */
import { isApiError, keyOf, keyText, PODS, type Stored } from "@sagong/api";
import type { Node, Pod, PodStatus } from "@sagong/api/gen/core-v1";
import { mergePatchBetween } from "@sagong/api/patch";
import { hasEnded, isReady } from "@sagong/api/types";
import {
  BY_NODE,
  type Controller,
  type ControllerContext,
  WorkQueue,
} from "@sagong/client/controller";
import type { Informer } from "@sagong/client/informer";
import { nodeAddressOf, PodAddresses } from "./addresses.ts";
import { nodeNumberOf } from "./node-object.ts";
import {
  behaviorOf,
  isUnreported,
  killedStatus,
  simulatedStatus,
  withCurrentSpec,
  withReadiness,
} from "./pod-status.ts";
import { SimulatedVolumes } from "./simulated-volumes.ts";
import { isSummarized, WATCHED_PODS } from "./watched-pods.ts";

/** The scheduler binds hundreds of pods at once. */
const WORKERS = 128;

/** The inputs that a pod's status was last based on. */
interface Inputs {
  readonly behavior: string;
  /** States of the readiness gates. Undefined: the condition Ready must be computed again. */
  readonly gates: string | undefined;
}

export class SimulatedPods implements Controller {
  readonly name: string = "simulated-pods";
  readonly #context: ControllerContext;
  readonly #nodes: Informer<Node>;
  readonly #pods: Informer<Pod>;
  readonly #signal: AbortSignal;
  readonly #queue: WorkQueue;
  readonly #volumes: SimulatedVolumes;
  readonly #addresses = new PodAddresses();
  /** By UID. */
  readonly #inputs = new Map<string, Inputs>();

  constructor(context: ControllerContext, nodes: Informer<Node>, signal: AbortSignal) {
    this.#context = context;
    this.#nodes = nodes;
    this.#pods = context.informer(PODS, WATCHED_PODS);
    this.#signal = signal;
    this.#queue = new WorkQueue((key) => this.#sync(key), context, WORKERS);
    this.#volumes = new SimulatedVolumes(context, signal);
  }

  start(): void {
    this.#pods.onChange((now, _before, latest) => {
      if (nodeNumberOf(latest.spec?.nodeName) === undefined) return;
      this.#track(latest, now !== undefined && !hasEnded(now));
      if (now) this.#queue.add(keyText(keyOf(now)));
    });
    this.#nodes.onChange((now, before) => {
      if (!now || !isReady(now) || isReady(before)) return;
      for (const pod of this.#podsOn(now.metadata.name)) {
        // The node controller has marked the pods of an unready node as unready.
        const inputs = before && this.#inputs.get(pod.metadata.uid);
        if (inputs) this.#inputs.set(pod.metadata.uid, { ...inputs, gates: undefined });
        this.#queue.add(keyText(keyOf(pod)));
      }
    });
    this.#volumes.start((nodeName) => {
      for (const pod of this.#podsOn(nodeName))
        if (isUnreported(pod)) this.#queue.add(keyText(keyOf(pod)));
    });
  }

  async close(): Promise<void> {
    await Promise.all([this.#queue.close(), this.#volumes.close()]);
  }

  #podsOn(nodeName: string): Iterable<Stored<Pod>> {
    return this.#pods.index(BY_NODE).get(nodeName);
  }

  #track(pod: Stored<Pod>, isAlive: boolean): void {
    const { uid } = pod.metadata;
    if (!isAlive) {
      this.#addresses.release(uid);
      this.#inputs.delete(uid);
    } else if (!isUnreported(pod)) {
      if (pod.status?.podIP) this.#addresses.occupy(uid, pod.status.podIP);
      if (!this.#inputs.has(uid)) this.#inputs.set(uid, inputsOf(pod));
    }
  }

  async #sync(key: string): Promise<void> {
    const pod = this.#pods.get(key);
    const number = nodeNumberOf(pod?.spec?.nodeName);
    if (!pod || number === undefined || !isReady(this.#nodes.get(pod.spec?.nodeName ?? ""))) return;
    try {
      if (pod.metadata.deletionTimestamp !== undefined) await this.#finishDeletion(pod);
      else if (!hasEnded(pod)) await this.#report(pod, number);
    } catch (error) {
      // The watch delivers the newer version.
      if (!isApiError(error, "NotFound", "Conflict")) throw error;
    }
  }

  async #report(cached: Stored<Pod>, nodeNumber: number): Promise<void> {
    if (isUnreported(cached) && !(await this.#volumes.prepare(cached))) return;
    if (!this.#needsStatus(cached)) return;
    const pod = isSummarized(cached)
      ? await this.#context.client.get(PODS, keyOf(cached), { signal: this.#signal })
      : cached;
    const { uid, resourceVersion } = pod.metadata;
    // The watch delivers a newer version. A pod that was deleted meanwhile must not take an address.
    if (this.#pods.get(keyText(keyOf(pod)))?.metadata.resourceVersion !== resourceVersion) return;
    if (resourceVersion !== cached.metadata.resourceVersion) return;
    await this.#writeStatus(pod, this.#nextStatus(pod, nodeNumber));
    const latest = this.#pods.get(keyText(keyOf(pod)));
    if (latest?.metadata.uid === uid && !hasEnded(latest)) this.#inputs.set(uid, inputsOf(pod));
  }

  #needsStatus(pod: Stored<Pod>): boolean {
    const { uid, generation } = pod.metadata;
    const [before, inputs] = [this.#inputs.get(uid), inputsOf(pod)];
    if (before?.behavior !== inputs.behavior || before.gates !== inputs.gates) return true;
    // A status without this field was written by a test.
    return (pod.status?.observedGeneration ?? generation) !== generation;
  }

  #nextStatus(pod: Stored<Pod>, nodeNumber: number): PodStatus {
    const { metadata, spec } = pod;
    const now = this.#context.nowText();
    const [before, inputs] = [this.#inputs.get(metadata.uid), inputsOf(pod)];
    if (before?.behavior !== inputs.behavior) {
      const hostIp = nodeAddressOf(nodeNumber);
      const podIp = spec?.hostNetwork ? hostIp : this.#addresses.assign(metadata.uid, nodeNumber);
      return simulatedStatus(pod, { now, hostIp, podIp });
    }
    return before.gates === inputs.gates ? withCurrentSpec(pod, now) : withReadiness(pod, now);
  }

  async #finishDeletion(pod: Stored<Pod>): Promise<void> {
    const { uid, finalizers = [], deletionGracePeriodSeconds } = pod.metadata;
    // A Job holds its pod until the pod has ended.
    if (finalizers.length > 0 && !hasEnded(pod))
      await this.#writeStatus(pod, killedStatus(pod, this.#context.nowText()));
    if (finalizers.length > 0 && deletionGracePeriodSeconds === 0) return;
    const options = { gracePeriodSeconds: 0, preconditions: { uid }, signal: this.#signal };
    await this.#context.client.delete(PODS, keyOf(pod), options);
  }

  async #writeStatus(pod: Stored<Pod>, status: PodStatus): Promise<void> {
    const { resourceVersion } = pod.metadata;
    const patch = { metadata: { resourceVersion }, status: mergePatchBetween(pod.status, status) };
    const options = { type: "merge", subresource: "status", signal: this.#signal } as const;
    await this.#context.client.patch(PODS, keyOf(pod), patch, options);
  }
}

function inputsOf(pod: Pod): Inputs {
  const gates = (pod.spec?.readinessGates ?? []).map(
    ({ conditionType }) =>
      pod.status?.conditions?.find(({ type }) => type === conditionType)?.status,
  );
  return { behavior: behaviorOf(pod), gates: gates.join() };
}
