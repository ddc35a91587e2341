/**
 * Summarizes how a change affects each workload's pods: which pods are created, deleted and
 * scheduled, and the lowest number of ready pods along the way. Pure.
 */
import type { KubeObject, Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { hasEnded } from "@sagong/api/types";
import { nameOf } from "../../why/answer.ts";
import type { PodChanges } from "./pod-changes.ts";
import { desiredReplicas, type Workload } from "./workload.ts";

export interface PlacedPod {
  readonly pod: string;
  /** Node of the pod. Missing if it has none. */
  readonly node?: string;
}

export interface WorkloadOutcome {
  /**
   * Name of the workload, for example `deployment/web`. A pod without an owner is its own workload.
   */
  readonly about: string;
  readonly namespace: string;
  readonly created: readonly PlacedPod[];
  readonly removed: readonly PlacedPod[];
  /** Pods that had no node before the change and have one after it. */
  readonly placed: readonly PlacedPod[];
  /** Number of pods that run to their end. Missing if there are none. */
  readonly completed?: number;
  /** Requested replicas. For workloads without a fixed number: the existing pods. */
  readonly wanted: { readonly before: number; readonly after: number };
  readonly pods: { readonly before: number; readonly after: number };
  readonly ready: { readonly before: number; readonly least: number; readonly after: number };
}

export interface WorkloadsBeforeAndAfter {
  readonly before: readonly Workload[];
  readonly after: readonly Workload[];
}

/** The workloads whose pods or requested replicas have changed, sorted by name. */
export function workloadOutcomes(
  log: PodChanges,
  { before, after }: WorkloadsBeforeAndAfter,
): readonly WorkloadOutcome[] {
  const [askedBefore, askedAfter] = [replicasByName(before), replicasByName(after)];
  const nameOwner = ownerNameResolver([...before, ...after]);
  const owners = new Map<string, PodTally>();
  const tally = (namespace: string, about: string): PodTally => {
    const key = `${namespace} ${about}`;
    return owners.getOrInsertComputed(key, () => new PodTally(about, namespace));
  };
  const tallyOf = (pod: Stored<Pod>): PodTally =>
    tally(pod.metadata.namespace ?? "", nameOwner(pod));
  for (const [uid, pod] of log.before) tallyOf(pod).begin(uid, pod);
  for (const { uid, pod, isGone } of log.changes)
    tallyOf(pod).recordPodChange(uid, isGone ? undefined : pod);
  // Also adds workloads that have no pods, because all their pods may have been refused.
  for (const { resource, object } of [...before, ...after]) {
    if (!controllerOf(object))
      tally(object.metadata.namespace ?? "", nameOf(resource.kind.toLowerCase(), object));
  }
  return [...owners]
    .map(([key, one]) => one.outcome({ before: askedBefore.get(key), after: askedAfter.get(key) }))
    .filter(({ created, removed, placed, ready, wanted }) =>
      [
        created.length,
        removed.length,
        placed.length,
        ready.before - ready.after,
        wanted.before - wanted.after,
      ].some((n) => n !== 0),
    )
    .toSorted((a, b) => (a.about < b.about ? -1 : 1));
}

/** Requested replicas by namespace and name, for example `shop deployment/web`. */
function replicasByName(workloads: readonly Workload[]): ReadonlyMap<string, number | undefined> {
  return new Map(
    workloads.map((one) => [
      `${one.object.metadata.namespace ?? ""} ${nameOf(one.resource.kind.toLowerCase(), one.object)}`,
      desiredReplicas(one),
    ]),
  );
}

export function isReady({ metadata, status }: Pod): boolean {
  if (metadata.deletionTimestamp !== undefined) return false;
  return (status?.conditions ?? []).some((one) => one.type === "Ready" && one.status === "True");
}

/** Counts the unfinished pods of one workload. */
class PodTally {
  readonly #about: string;
  readonly #namespace: string;
  readonly #before = new Map<string, Stored<Pod>>();
  readonly #now = new Map<string, Stored<Pod>>();
  readonly #completed = new Map<string, Stored<Pod>>();
  readonly #endedBefore = new Set<string>();
  #least: number | undefined;

  constructor(about: string, namespace: string) {
    this.#about = about;
    this.#namespace = namespace;
  }

  begin(uid: string, pod: Stored<Pod>): void {
    if (hasEnded(pod)) return void this.#endedBefore.add(uid);
    this.#before.set(uid, pod);
    this.#now.set(uid, pod);
  }

  recordPodChange(uid: string, pod: Stored<Pod> | undefined): void {
    this.#least ??= countReady(this.#before);
    if (pod && !hasEnded(pod)) this.#now.set(uid, pod);
    else this.#now.delete(uid);
    if (pod?.status?.phase === "Succeeded" && !this.#endedBefore.has(uid))
      this.#completed.set(uid, pod);
    this.#least = Math.min(this.#least, countReady(this.#now));
  }

  outcome(asked: {
    readonly before: number | undefined;
    readonly after: number | undefined;
  }): WorkloadOutcome {
    const [before, now] = [this.#before, this.#now];
    const ready = countReady(before);
    return {
      about: this.#about,
      namespace: this.#namespace,
      created: toPlacedPods([...now, ...this.#completed].filter(([uid]) => !before.has(uid))),
      removed: toPlacedPods([...before].filter(([uid]) => !now.has(uid))),
      placed: toPlacedPods(
        [...now].filter(([uid, pod]) => {
          const was = before.get(uid);
          return was && !was.spec?.nodeName && pod.spec?.nodeName;
        }),
      ),
      ...(this.#completed.size > 0 && { completed: this.#completed.size }),
      wanted: { before: asked.before ?? before.size, after: asked.after ?? now.size },
      pods: { before: before.size, after: now.size },
      ready: { before: ready, least: this.#least ?? ready, after: countReady(now) },
    };
  }
}

function countReady(pods: ReadonlyMap<string, Pod>): number {
  return [...pods.values()].filter(isReady).length;
}

function toPlacedPods(
  pods: readonly (readonly [uid: string, pod: Stored<Pod>])[],
): readonly PlacedPod[] {
  return pods.map(([, { metadata, spec }]) => {
    const pod = metadata.name;
    return spec?.nodeName ? { pod, node: spec.nodeName } : { pod };
  });
}

/**
 * Returns a function that names a pod's workload. If a Deployment owns the pod's ReplicaSet, the
 * function names the Deployment.
 */
export function ownerNameResolver(workloads: readonly Workload[]): (pod: Stored<Pod>) => string {
  const sets = new Map(workloads.map(({ object }) => [object.metadata.uid, object]));
  return (pod) => {
    const owner = controllerOf(pod);
    if (!owner) return `pod/${pod.metadata.name}`;
    const set = sets.get(owner.uid);
    const { kind, name } = (set && controllerOf(set)) ?? owner;
    return `${kind.toLowerCase()}/${name}`;
  };
}

/** UID of the object's controller. Empty if it has none. */
export function ownerOf(object: KubeObject): string {
  return controllerOf(object)?.uid ?? "";
}

function controllerOf({ metadata }: KubeObject) {
  return metadata.ownerReferences?.find(({ controller }) => controller);
}
