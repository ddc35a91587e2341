/**
 * Distributes a new size of a deployment over its replica sets (kube-controller-manager's sync.go).
 * Pure. A scale operation never creates more than replicas + maxSurge pods in total.
 */
import type { Stored } from "@sagong/api";
import type { Deployment, ReplicaSet } from "@sagong/api/gen/apps-v1";
import {
  availableOf,
  isRecreate,
  NO_CHANGE,
  podsOf,
  allReplicaSets,
  type ReplicaSets,
  resize,
  resolveFenceposts,
  type ScalingPlan,
  sizeOf,
  sum,
  wantedOf,
} from "./replica-set-sizes.ts";
import { compareByAge, DESIRED_ANNOTATION, MAX_ANNOTATION } from "./new-replica-set.ts";

/**
 * Annotations that record the deployment's size when a replica set was scaled. A later `scale` uses
 * them to compute proportions.
 */
export function sizeAnnotations(deployment: Deployment): Record<string, string> {
  const wanted = wantedOf(deployment);
  return {
    [DESIRED_ANNOTATION]: String(wanted),
    [MAX_ANNOTATION]: String(wanted + resolveFenceposts(deployment).maxSurge),
  };
}

/** Whether the deployment's size changed since its replica sets were sized. */
export function isScalingEvent(deployment: Deployment, { fresh, old }: ReplicaSets): boolean {
  return allReplicaSets(fresh, old).some((replicaSet) => {
    const desired = replicaSet.metadata.annotations?.[DESIRED_ANNOTATION];
    return sizeOf(replicaSet) > 0 && desired !== undefined && desired !== `${wantedOf(deployment)}`;
  });
}

/**
 * Scales a deployment while its rollout is paused or in progress. The replica sets change in
 * proportion to their sizes, so that the share of a bad rollout does not grow.
 */
export function scale(deployment: Deployment, replicaSets: ReplicaSets): ScalingPlan {
  const { fresh, old } = replicaSets;
  const scaling = scaleProportionally(deployment, replicaSets);
  const sizeAfter = (one: ReplicaSet): number => scaling.sizes.get(one) ?? sizeOf(one);
  const all = allReplicaSets(fresh, old);
  if (!all.some((one) => sizeAfter(one) > sizeOf(one))) return scaling;
  // Pods that a replica set has not deleted yet still count. Another replica set must wait before
  // it takes their place.
  const pods = sum(all, (one) => Math.max(sizeAfter(one), podsOf(one)));
  return pods > wantedOf(deployment) + resolveFenceposts(deployment).maxSurge ? NO_CHANGE : scaling;
}

function scaleProportionally(deployment: Deployment, { fresh, old }: ReplicaSets): ScalingPlan {
  const wanted = wantedOf(deployment);
  const active = allReplicaSets(fresh, old).filter((replicaSet) => sizeOf(replicaSet) > 0);
  const [only = fresh ?? old.toSorted(compareByAge).at(-1)] = active;
  if (active.length <= 1) return only ? resize([[only, wanted]]) : NO_CHANGE;
  if (fresh && isSaturated(fresh, wanted)) {
    return resize(
      active.filter((replicaSet) => replicaSet !== fresh).map((replicaSet) => [replicaSet, 0]),
    );
  }
  return isRecreate(deployment) ? NO_CHANGE : resize([...distributeChange(deployment, active)]);
}

function isSaturated(fresh: ReplicaSet, wanted: number): boolean {
  const desired = fresh.metadata.annotations?.[DESIRED_ANNOTATION];
  return desired === `${wanted}` && sizeOf(fresh) === wanted && availableOf(fresh) === wanted;
}

/**
 * Distributes the size change, largest replica set first. The remainder from rounding goes to the
 * largest, as far as possible.
 */
function distributeChange(
  deployment: Deployment,
  active: readonly Stored<ReplicaSet>[],
): ReadonlyMap<ReplicaSet, number> {
  const wanted = wantedOf(deployment);
  const allowed = wanted > 0 ? wanted + resolveFenceposts(deployment).maxSurge : 0;
  let left = allowed - sum(active, sizeOf);
  const newerFirst = left > 0 ? -1 : 1; // Equal sets: the newer grows or the older shrinks.
  const ordered = active.toSorted(
    (a, b) => sizeOf(b) - sizeOf(a) || newerFirst * compareByAge(a, b),
  );
  const sizes = new Map(ordered.map((replicaSet) => [replicaSet, sizeOf(replicaSet)]));
  const change = (replicaSet: Stored<ReplicaSet>, share: number): void => {
    const size = sizes.get(replicaSet) ?? 0;
    // Clamps the step so that it has the same sign as the total change, does not exceed that
    // change, and never makes a size negative.
    const step = left > 0 ? Math.min(Math.max(share, 0), left) : Math.max(Math.min(share, 0), left);
    const next = Math.max(0, size + step);
    sizes.set(replicaSet, next);
    left -= next - size;
  };
  for (const replicaSet of ordered) change(replicaSet, proportionalChange(deployment, replicaSet));
  for (const replicaSet of ordered) change(replicaSet, left);
  return sizes;
}

/** A replica set's proportional share of the total size change. */
function proportionalChange(deployment: Deployment, replicaSet: ReplicaSet): number {
  const wanted = wantedOf(deployment);
  const size = sizeOf(replicaSet);
  if (wanted === 0) return -size;
  const noted = Number(replicaSet.metadata.annotations?.[MAX_ANNOTATION]);
  const before = noted > 0 ? noted : (deployment.status?.replicas ?? 0);
  if (before === 0) return 0;
  return Math.round((size * (wanted + resolveFenceposts(deployment).maxSurge)) / before) - size;
}
