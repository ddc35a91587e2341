/** Sizes and size limits for a deployment's replica sets. */
import type { Stored } from "@sagong/api";
import type { Deployment, ReplicaSet } from "@sagong/api/gen/apps-v1";
import { resolvePercent } from "@sagong/api/meta";

/** The replica sets of a deployment. `fresh` has the current template. */
export interface ReplicaSets {
  readonly fresh: Stored<ReplicaSet> | undefined;
  readonly old: readonly Stored<ReplicaSet>[];
}

export interface ScalingPlan {
  /** Size of the replica set to create; undefined if none is needed. */
  readonly create: number | undefined;
  readonly sizes: ReadonlyMap<ReplicaSet, number>;
}

export const NO_CHANGE: ScalingPlan = { create: undefined, sizes: new Map() };

export const wantedOf = (deployment: Deployment): number => deployment.spec?.replicas ?? 1;
export const sizeOf = (replicaSet: ReplicaSet): number => replicaSet.spec?.replicas ?? 1;
export const podsOf = (replicaSet: ReplicaSet): number => replicaSet.status?.replicas ?? 0;
export const availableOf = (replicaSet: ReplicaSet): number =>
  replicaSet.status?.availableReplicas ?? 0;

export function sum(
  replicaSets: readonly ReplicaSet[],
  of: (replicaSet: ReplicaSet) => number,
): number {
  return replicaSets.reduce((total, replicaSet) => total + of(replicaSet), 0);
}

export function isRecreate({ spec }: Deployment): boolean {
  return spec?.strategy?.type === "Recreate";
}

/**
 * The limits of a rolling update. maxSurge is rounded up, and maxUnavailable is rounded down. If
 * both are 0, maxUnavailable becomes 1, because otherwise no pod could be replaced.
 */
export function resolveFenceposts(deployment: Deployment): {
  readonly maxSurge: number;
  readonly maxUnavailable: number;
} {
  if (isRecreate(deployment)) return { maxSurge: 0, maxUnavailable: 0 };
  const rolling = deployment.spec?.strategy?.rollingUpdate;
  const replicas = wantedOf(deployment);
  const maxSurge = resolvePercent(rolling?.maxSurge ?? "25%", replicas, "up");
  const maxUnavailable = resolvePercent(rolling?.maxUnavailable ?? "25%", replicas, "down");
  const least = maxSurge === 0 ? 1 : 0;
  return { maxSurge, maxUnavailable: Math.min(Math.max(maxUnavailable, least), replicas) };
}

/**
 * Whether the replica set's controller has not processed the current size yet. The counts in the
 * status then belong to an earlier size.
 */
export function isBehind({ metadata, status }: ReplicaSet): boolean {
  return (status?.observedGeneration ?? 0) < (metadata.generation ?? 0);
}

export function allReplicaSets(
  fresh: Stored<ReplicaSet> | undefined,
  old: readonly Stored<ReplicaSet>[],
): Stored<ReplicaSet>[] {
  return fresh ? [...old, fresh] : [...old];
}

export function resize(sizes: readonly (readonly [ReplicaSet, number])[]): ScalingPlan {
  return { create: undefined, sizes: new Map(sizes) };
}

export function growTo(fresh: ReplicaSet | undefined, replicas: number): ScalingPlan {
  return fresh ? resize([[fresh, replicas]]) : { create: replicas, sizes: new Map() };
}
