/**
 * Pods that no node accepts, grouped by the events that may help them. On each event, the refusing
 * plugins are asked once per group of equivalent pods (kube-scheduler's QueueingHintFn). Events
 * that no pod waits for cost nothing. Pure.
 */
import { pushAll } from "@sagong/base";
import type { ClusterChange, ClusterEvent } from "../framework/cluster-event.ts";
import { type PodInfo, priorityOf } from "../framework/pod-info.ts";

/** A plugin that has refused a pod and knows which events may help it. */
export interface RefusingPlugin {
  readonly name: string;
  readonly helpedBy: readonly ClusterEvent[];
  /**
   * Returns the same text for pods that are helped by the same changes. Default: each pod is
   * checked separately.
   */
  readonly sign?: ((pod: PodInfo) => string) | undefined;
  /** Whether one of the events in `podsToRetry` may really help. Default: always true. */
  readonly helps?: ((pod: PodInfo, change: ClusterChange) => boolean) | undefined;
}

interface Group {
  readonly key: string;
  /** One pod of the group, which represents all of them. */
  readonly sample: PodInfo;
  readonly refusers: readonly RefusingPlugin[];
  readonly pods: Set<string>;
}

export class UnschedulablePods {
  readonly #byPod = new Map<string, Group>();
  readonly #groups = new Map<string, Group>();
  readonly #byEvent = new Map<ClusterEvent, Set<Group>>();

  keys(): Iterable<string> {
    return this.#byPod.keys();
  }

  add(pod: PodInfo, refusers: readonly RefusingPlugin[]): void {
    this.delete(pod.key);
    const key = groupKey(pod, refusers);
    const group = this.#groups.get(key) ?? this.#createGroup({ key, sample: pod, refusers });
    group.pods.add(pod.key);
    this.#byPod.set(pod.key, group);
  }

  delete(key: string): void {
    const group = this.#byPod.get(key);
    if (!group) return;
    this.#byPod.delete(key);
    group.pods.delete(key);
    if (group.pods.size > 0) return;
    this.#groups.delete(group.key);
    for (const event of eventsOf(group)) {
      const waiting = this.#byEvent.get(event);
      waiting?.delete(group);
      if (waiting?.size === 0) this.#byEvent.delete(event);
    }
  }

  /** Keys of the pods that should be tried again. */
  podsToRetry(change: ClusterChange): readonly string[] {
    const helped: string[] = [];
    for (const { refusers, sample, pods } of this.#byEvent.get(change.event) ?? [])
      if (mayHelp(refusers, sample, change)) pushAll(helped, pods);
    return helped;
  }

  #createGroup(parts: Omit<Group, "pods">): Group {
    const group = { ...parts, pods: new Set<string>() };
    this.#groups.set(group.key, group);
    for (const event of eventsOf(group)) {
      this.#byEvent.getOrInsertComputed(event, () => new Set()).add(group);
    }
    return group;
  }
}

function mayHelp(
  refusers: readonly RefusingPlugin[],
  pod: PodInfo,
  change: ClusterChange,
): boolean {
  return refusers.some(
    ({ helpedBy, helps }) => helpedBy.includes(change.event) && (!helps || helps(pod, change)),
  );
}

function eventsOf({ refusers }: Group): ReadonlySet<ClusterEvent> {
  return new Set(refusers.flatMap(({ helpedBy }) => helpedBy));
}

function groupKey(pod: PodInfo, refusers: readonly RefusingPlugin[]): string {
  const signs = refusers.map(({ name, sign }) => `${name} ${sign?.(pod) ?? pod.key}`);
  // The priority is part of the key, because it decides which pods can be evicted and which
  // nominations have precedence.
  return [priorityOf(pod.pod), ...signs].join("\n");
}
