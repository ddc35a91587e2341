/**
 * Groups assigned pods, so that a decision reads each group once instead of each pod. A "class"
 * holds pods that no selector can distinguish, usually the pods of one workload. A "circle" holds
 * pods with the same affinity terms. Pods with individual labels, as in a stateful set, still share
 * a circle. Pure.
 *
 * PC1 A pod is counted in the groups and on the node that it had when it was added.
 */
import type { AffinityTerms, PodIdentity } from "./affinity-term.ts";
import { DomainCounter, type Topology } from "./domain-tally.ts";
import type { PodInfo } from "./pod-info.ts";

export interface PodGroup {
  readonly pods: DomainCounter;
}

export interface PodClass extends PodGroup, PodIdentity {
  readonly isTerminating: boolean;
}

/** Pods with the same affinity or anti-affinity terms. */
export interface AffinityGroup extends PodGroup {
  readonly terms: AffinityTerms;
}

export class PodClasses {
  readonly #topology: Topology;
  readonly #classes = new Map<string, Groups<PodClass>>();
  readonly #circles: Groups<AffinityGroup>;

  constructor(topology: Topology) {
    this.#topology = topology;
    this.#circles = new Groups(topology);
  }

  *all(): Generator<PodClass> {
    for (const classes of this.#classes.values()) yield* classes.values();
  }

  inNamespace(namespace: string): Iterable<PodClass> {
    return this.#classes.get(namespace)?.values() ?? [];
  }

  affinityGroups(): Iterable<AffinityGroup> {
    return this.#circles.values();
  }

  add(pod: PodInfo, nodeName: string): void {
    const { namespace, labels, isTerminating, terms } = pod;
    const classes = this.#classes.get(namespace) ?? new Groups<PodClass>(this.#topology);
    this.#classes.set(namespace, classes);
    classes.add(pod.classKey, nodeName, (pods) => ({ namespace, labels, isTerminating, pods }));
    if (pod.circleKey !== "") {
      this.#circles.add(pod.circleKey, nodeName, (pods) => ({ terms, pods }));
    }
  }

  remove({ namespace, classKey, circleKey }: PodInfo, nodeName: string): void {
    const classes = this.#classes.get(namespace);
    classes?.remove(classKey, nodeName);
    if (classes?.size === 0) this.#classes.delete(namespace);
    this.#circles.remove(circleKey, nodeName);
  }
}

class Groups<G extends PodGroup> {
  readonly #topology: Topology;
  readonly #groups = new Map<string, G>();

  constructor(topology: Topology) {
    this.#topology = topology;
  }

  get size(): number {
    return this.#groups.size;
  }

  values(): IterableIterator<G> {
    return this.#groups.values();
  }

  add(key: string, nodeName: string, begin: (pods: DomainCounter) => G): void {
    const group = this.#groups.get(key) ?? begin(new DomainCounter(this.#topology));
    this.#groups.set(key, group);
    group.pods.add(nodeName, 1);
  }

  remove(key: string, nodeName: string): void {
    const group = this.#groups.get(key);
    if (!group?.pods.byNode.has(nodeName)) return;
    group.pods.add(nodeName, -1);
    if (group.pods.byNode.size === 0) this.#groups.delete(key);
  }
}
