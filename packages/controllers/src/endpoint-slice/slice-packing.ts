/**
 * Distributes pods among EndpointSlices. As in Kubernetes' controller, a pod stays in its slice,
 * and new pods fill free places. A change of one pod therefore changes only one slice, which saves
 * writes and watch traffic. Half-empty slices are not merged. Pure.
 */
import type { Stored } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { EndpointSlice } from "@sagong/api/gen/discovery-v1";
import { compareText } from "@sagong/base";

export interface SliceDraft {
  /** Name of the slice. Undefined for a slice that must be created. */
  readonly name: string | undefined;
  readonly pods: readonly Pod[];
}

/**
 * Maximum number of endpoints per slice: default of kube-controller-manager's
 * --max-endpoints-per-slice.
 */
const MAX_ENDPOINTS = 100;

/**
 * Assigns each pod to a slice. `present` contains the existing slices that can hold these pods.
 * Returns at least one place, even without pods.
 */
export function packPods(
  pods: readonly Stored<Pod>[],
  present: readonly EndpointSlice[],
): readonly SliceDraft[] {
  const left = new Map<string | undefined, Stored<Pod>>(pods.map((pod) => [pod.metadata.uid, pod]));
  const places = present.map(({ metadata: { name }, endpoints }) => {
    const kept = endpoints.flatMap(({ targetRef }) => {
      const pod = left.get(targetRef?.uid);
      // A stale informer may have put a pod into two slices.
      left.delete(targetRef?.uid);
      return pod ?? [];
    });
    return { name, pods: kept, isChanged: kept.length < endpoints.length };
  });
  const others = [...left.values()].toSorted((a, b) =>
    compareText(a.metadata.name, b.metadata.name),
  );
  // Slices that must be written anyway are filled first.
  for (const { pods: placed } of places.toSorted(
    (a, b) => Number(b.isChanged) - Number(a.isChanged),
  )) {
    placed.push(...others.splice(0, MAX_ENDPOINTS - placed.length));
  }
  const made: SliceDraft[] = [];
  for (let at = 0; at < others.length; at += MAX_ENDPOINTS) {
    made.push({ name: undefined, pods: others.slice(at, at + MAX_ENDPOINTS) });
  }
  const filled = [...places, ...made].filter((place) => place.pods.length > 0);
  return filled.length > 0 ? filled : [{ name: present[0]?.metadata.name, pods: [] }];
}
