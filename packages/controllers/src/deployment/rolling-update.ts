/**
 * Replaces the pods of a deployment: the replica set of the current template grows, and the old ones
 * shrink (kube-controller-manager's rolling.go and recreate.go). Pure.
 *
 * RU1 A rolling update never creates more than replicas + maxSurge pods in total. Kubernetes counts
 *     the desired size of the replica sets. Here the pods that still exist count, too.
 * RU2 An available pod is never deleted if fewer than replicas - maxUnavailable would be left.
 *
 * Both rules hold at every moment, because nothing changes while a replica set's controller is
 * behind: until then the counts in its status belong to an earlier size.
 */
import type { Stored } from "@sagong/api";
import type { Deployment, ReplicaSet } from "@sagong/api/gen/apps-v1";
import {
  availableOf,
  growTo,
  isBehind,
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
import { compareByAge } from "./new-replica-set.ts";

/**
 * Removes all old pods before the first new one is created. `oldPodsLive`: whether an old pod has
 * not ended yet. Terminating pods count.
 */
export function rolloutRecreate(
  deployment: Deployment,
  { fresh, old }: ReplicaSets,
  oldPodsLive: boolean,
): ScalingPlan {
  const shrinking = old.filter((replicaSet) => sizeOf(replicaSet) > 0);
  if (shrinking.length > 0) return resize(shrinking.map((replicaSet) => [replicaSet, 0]));
  // A controller that is behind may still be creating pods for an earlier size.
  if (oldPodsLive || sum(old, podsOf) > 0 || old.some(isBehind)) return NO_CHANGE;
  return growTo(fresh, wantedOf(deployment));
}

/** One step of a rolling update: first the new replica set grows, then old ones shrink. */
export function rolloutRolling(deployment: Deployment, { fresh, old }: ReplicaSets): ScalingPlan {
  const replicas = wantedOf(deployment);
  const { maxSurge, maxUnavailable } = resolveFenceposts(deployment);
  const size = fresh ? sizeOf(fresh) : 0;
  if (fresh && size > replicas) return growTo(fresh, replicas);
  const still = (replicaSet: ReplicaSet): number =>
    Math.max(sizeOf(replicaSet), podsOf(replicaSet));
  const all = allReplicaSets(fresh, old);
  if (all.some(isBehind)) return fresh ? NO_CHANGE : growTo(fresh, 0);
  const room = Math.max(0, replicas + maxSurge - sum(all, still));
  const grown = Math.min(replicas, size + room);
  if (!fresh || grown > size) return growTo(fresh, grown);
  return scaleDownOld(fresh, old, { replicas, maxUnavailable });
}

/** Removes unhealthy old pods first, then as many healthy ones as maxUnavailable allows. */
function scaleDownOld(
  fresh: ReplicaSet,
  old: readonly Stored<ReplicaSet>[],
  { replicas, maxUnavailable }: { readonly replicas: number; readonly maxUnavailable: number },
): ScalingPlan {
  const least = replicas - maxUnavailable;
  const unavailableNew = Math.max(0, sizeOf(fresh) - availableOf(fresh));
  let room = sum([fresh, ...old], sizeOf) - least - unavailableNew;
  if (room <= 0) return NO_CHANGE;
  const sizes = new Map(old.toSorted(compareByAge).map((one) => [one, sizeOf(one)]));
  for (const [replicaSet, size] of sizes) {
    const unhealthy = Math.min(Math.max(0, size - availableOf(replicaSet)), room);
    sizes.set(replicaSet, size - unhealthy);
    room -= unhealthy;
  }
  let spare = Math.min(room, sum([fresh, ...old], availableOf) - least);
  for (const [replicaSet, size] of sizes) {
    const step = Math.min(size, Math.max(0, spare));
    sizes.set(replicaSet, size - step);
    spare -= step;
  }
  return { create: undefined, sizes };
}
