/**
 * Tracks the nodes on which room was made for a pod (status.nominatedNodeName). Until that pod is
 * bound, pods with lower priority must leave the room free. Pure.
 */
import { type PodInfo, priorityOf } from "./pod-info.ts";

export interface Nomination {
  readonly pod: PodInfo;
  readonly nodeName: string;
  /** Keys of the pods that this scheduler evicts for the pod. */
  readonly victims: ReadonlySet<string>;
}

export class Nominations {
  readonly #byPod = new Map<string, Nomination>();
  readonly #byNode = new Map<string, readonly Nomination[]>();
  readonly #onChange: (nodeName: string, left?: Nomination) => void;

  /**
   * `onChange` is called with a node whose nominations have changed. If a nomination was removed,
   * it is passed too.
   */
  constructor(onChange: (nodeName: string, left?: Nomination) => void = () => {}) {
    this.#onChange = onChange;
  }

  get size(): number {
    return this.#byPod.size;
  }

  of(key: string): Nomination | undefined {
    return this.#byPod.get(key);
  }

  /** The nominations for a node. */
  forNode(nodeName: string): readonly Nomination[] {
    return this.#byNode.get(nodeName) ?? NOBODY;
  }

  set(nomination: Nomination): void {
    const { pod, nodeName } = nomination;
    this.delete(pod.key);
    this.#byPod.set(pod.key, nomination);
    this.#byNode.set(nodeName, [...this.forNode(nodeName), nomination]);
    this.#onChange(nodeName);
  }

  delete(key: string): void {
    const nomination = this.#byPod.get(key);
    if (!nomination) return;
    this.#byPod.delete(key);
    const { nodeName } = nomination;
    const left = this.forNode(nodeName).filter((one) => one !== nomination);
    if (left.length > 0) this.#byNode.set(nodeName, left);
    else this.#byNode.delete(nodeName);
    this.#onChange(nodeName, nomination);
  }

  /** The other pods that are nominated for the node with at least the priority of `pod`. */
  othersWithPriorityAtLeast({ key, pod }: PodInfo, nodeName: string): readonly PodInfo[] {
    const there = this.forNode(nodeName);
    if (there.length === 0) return NONE;
    const priority = priorityOf(pod);
    return there.flatMap((one) =>
      one.pod.key !== key && priorityOf(one.pod.pod) >= priority ? [one.pod] : [],
    );
  }

  /**
   * Returns the nominated pods with at least this pod's priority, including the pod itself if it is
   * nominated. A change to that node is reported to the other pods. The pod itself is retried when
   * its room is free.
   */
  allWithPriorityAtLeast({ pod }: PodInfo, nodeName: string): readonly PodInfo[] {
    const priority = priorityOf(pod);
    return this.forNode(nodeName).flatMap((one) =>
      priorityOf(one.pod.pod) >= priority ? one.pod : [],
    );
  }

  /** The pods that are nominated for the node with a lower priority than `pod`. */
  othersWithLowerPriority({ key, pod }: PodInfo, nodeName: string): readonly PodInfo[] {
    const priority = priorityOf(pod);
    return this.forNode(nodeName).flatMap((one) =>
      one.pod.key !== key && priorityOf(one.pod.pod) < priority ? [one.pod] : [],
    );
  }
}

const NONE: readonly PodInfo[] = [];
const NOBODY: readonly Nomination[] = [];
