/** A node as plugins see it: the API object, and the sums over its pods. Pure. */
import type { Stored } from "@sagong/api";
import type { Node } from "@sagong/api/gen/core-v1";
import { type Amounts, amountsOf, subtractAmounts, addAmounts } from "./amounts.ts";
import type { HostPort } from "./host-ports.ts";
import { type Images, imagesOf } from "./image-spread.ts";
import type { PodInfo } from "./pod-info.ts";

export class NodeInfo {
  #node: Stored<Node> | undefined;
  #allocatable: Amounts = {};
  #images: Images = imagesOf(undefined);
  #requested: Amounts = {};
  #nonZeroRequested: Amounts = {};
  #pods = new Map<string, PodInfo>();
  /** Index of the node in the cluster's list. */
  slot = 0;

  /** The API object. Undefined while only pods of the node are known. */
  get node(): Stored<Node> | undefined {
    return this.#node;
  }

  set node(node: Stored<Node> | undefined) {
    this.#node = node;
    this.#allocatable = amountsOf(node?.status?.allocatable);
    this.#images = imagesOf(node);
  }

  /** Container images on the node. */
  get images(): Images {
    return this.#images;
  }

  get allocatable(): Amounts {
    return this.#allocatable;
  }

  get requested(): Amounts {
    return this.#requested;
  }

  /** Requested CPU and memory. Containers without a request count with a small default. */
  get nonZeroRequested(): Amounts {
    return this.#nonZeroRequested;
  }

  get podCount(): number {
    return this.#pods.size;
  }

  pods(): IterableIterator<PodInfo> {
    return this.#pods.values();
  }

  *hostPorts(): Generator<HostPort> {
    for (const { hostPorts } of this.#pods.values()) yield* hostPorts;
  }

  /**
   * Adds a pod. An existing version of the pod is replaced, because its requests may have changed.
   */
  add(pod: PodInfo): void {
    this.remove(pod.key);
    this.#pods.set(pod.key, pod);
    this.#requested = addAmounts(this.#requested, pod.requests);
    this.#nonZeroRequested = addAmounts(this.#nonZeroRequested, pod.nonZeroRequests);
  }

  /** Replaces the object of an existing pod. The sums stay the same. */
  refresh(pod: PodInfo): void {
    if (this.#pods.has(pod.key)) this.#pods.set(pod.key, pod);
  }

  remove(key: string): void {
    const pod = this.#pods.get(key);
    if (!pod) return;
    this.#pods.delete(key);
    this.#requested = subtractAmounts(this.#requested, pod.requests);
    this.#nonZeroRequested = subtractAmounts(this.#nonZeroRequested, pod.nonZeroRequests);
  }

  /** A copy of this node with additional pods. */
  withPods(pods: readonly PodInfo[]): NodeInfo {
    const copy = this.#copy();
    for (const pod of pods) copy.add(pod);
    return copy;
  }

  /** A copy of this node without the given pods. */
  withoutPods(pods: readonly PodInfo[]): NodeInfo {
    const copy = this.#copy();
    for (const { key } of pods) copy.remove(key);
    return copy;
  }

  #copy(): NodeInfo {
    const copy = new NodeInfo();
    copy.#node = this.#node;
    copy.#allocatable = this.#allocatable;
    copy.#images = this.#images;
    copy.#requested = this.#requested;
    copy.#nonZeroRequested = this.#nonZeroRequested;
    copy.#pods = new Map(this.#pods);
    return copy;
  }
}
