/**
 * Plans the next step of a deployment, as a pure function of the observed state
 * (kube-controller-manager's pkg/controller/deployment). new-replica-set.ts finds the current
 * template's replica set. rolling-update.ts and scaling.ts calculate the sizes, and status.ts
 * calculates the status.
 */
import type { Stored } from "@sagong/api";
import { compareIntegers, equalTrees, type Integer, increment } from "@sagong/api/codec";
import type { Deployment, DeploymentStatus, ReplicaSet } from "@sagong/api/gen/apps-v1";
import { revisionOf } from "@sagong/api/types";
import { copiedAnnotations, findNewReplicaSet, nameOf } from "./new-replica-set.ts";
import { isRecreate, type ReplicaSets, type ScalingPlan, sizeOf } from "./replica-set-sizes.ts";
import { surplusReplicaSets } from "./revision-history-limit.ts";
import { rolloutRecreate, rolloutRolling } from "./rolling-update.ts";
import { isScalingEvent, scale, sizeAnnotations } from "./scaling.ts";
import { calculateStatus } from "./status.ts";

export interface DeploymentObservation {
  readonly deployment: Deployment;
  /** The replica sets that the deployment owns. */
  readonly owned: readonly Stored<ReplicaSet>[];
  /** UIDs of replica sets with at least one pod that has not ended yet. Terminating pods count. */
  readonly withLivePods: ReadonlySet<string>;
  readonly nowMs: number;
}

export type DeploymentAction =
  | {
      readonly kind: "create";
      readonly replicas: number;
      readonly annotations: Readonly<Record<string, string>>;
    }
  | {
      readonly kind: "update";
      readonly replicaSet: ReplicaSet;
      readonly replicas: number;
      readonly annotations: Readonly<Record<string, string>>;
      readonly minReadySeconds: number;
    }
  | { readonly kind: "delete"; readonly replicaSet: ReplicaSet };

export interface DeploymentPlan {
  readonly actions: readonly DeploymentAction[];
  /**
   * Revision to write to the deployment's annotation. Undefined before the new replica set exists.
   */
  readonly revision: Integer | undefined;
  readonly status: DeploymentStatus;
  /** Time at which to plan again, unless something changes earlier. */
  readonly wakeAtMs: number | undefined;
}

export function planDeployment(observation: DeploymentObservation): DeploymentPlan {
  const { deployment, owned, nowMs } = observation;
  const fresh = findNewReplicaSet(deployment, owned);
  const old = owned.filter((replicaSet) => replicaSet !== fresh);
  const going = deployment.metadata.deletionTimestamp !== undefined;
  const scaling = going ? undefined : scalingOf(observation, { fresh, old });
  const creating = scaling?.create === undefined ? undefined : nameOf(deployment).name;
  const outlook = calculateStatus(deployment, { fresh, old, creating, nowMs });
  if (!scaling) {
    return { actions: [], revision: undefined, status: outlook.status, wakeAtMs: undefined };
  }
  const newest = old.map(revisionOf).toSorted(compareIntegers).at(-1) ?? 0;
  const known = fresh ? revisionOf(fresh) : 0;
  const revision = known > newest ? known : increment(newest);
  const tidy = outlook.isComplete || deployment.spec?.paused === true;
  return {
    actions: [
      ...createAction(deployment, scaling, revision),
      ...updateActions(deployment, { fresh, old, scaling, revision }),
      ...(tidy ? surplusReplicaSets(deployment, old) : []).map(
        (replicaSet) => ({ kind: "delete", replicaSet }) as const,
      ),
    ],
    revision: fresh || creating !== undefined ? revision : undefined,
    status: outlook.status,
    wakeAtMs: outlook.deadlineMs === undefined ? undefined : outlook.deadlineMs + 1_000,
  };
}

function scalingOf(
  { deployment, withLivePods }: DeploymentObservation,
  replicaSets: ReplicaSets,
): ScalingPlan {
  if (deployment.spec?.paused) return scale(deployment, replicaSets);
  if (!isRecreate(deployment)) {
    const scaled = isScalingEvent(deployment, replicaSets);
    return scaled ? scale(deployment, replicaSets) : rolloutRolling(deployment, replicaSets);
  }
  const oldPodsLive = replicaSets.old.some(({ metadata }) => withLivePods.has(metadata.uid));
  return rolloutRecreate(deployment, replicaSets, oldPodsLive);
}

function createAction(
  deployment: Deployment,
  { create }: ScalingPlan,
  revision: Integer,
): readonly DeploymentAction[] {
  if (create === undefined) return [];
  const annotations = {
    ...copiedAnnotations(deployment, revision),
    ...sizeAnnotations(deployment),
  };
  return [{ kind: "create", replicas: create, annotations }];
}

/** One action for each replica set that differs from its desired state. */
function updateActions(
  deployment: Deployment,
  plan: ReplicaSets & { readonly scaling: ScalingPlan; readonly revision: Integer },
): DeploymentAction[] {
  const { fresh, old, scaling, revision } = plan;
  const minReady = deployment.spec?.minReadySeconds ?? 0;
  return [...old, ...(fresh ? [fresh] : [])].flatMap((replicaSet): DeploymentAction[] => {
    const before = replicaSet.metadata.annotations ?? {};
    const size = scaling.sizes.get(replicaSet);
    const isFresh = replicaSet === fresh;
    const annotations = {
      ...(isFresh ? copiedAnnotations(deployment, revision, before) : before),
      ...(size === undefined ? {} : sizeAnnotations(deployment)),
    };
    const replicas = size ?? sizeOf(replicaSet);
    const readyBefore = replicaSet.spec?.minReadySeconds ?? 0;
    const minReadySeconds = isFresh ? minReady : readyBefore;
    const same =
      replicas === sizeOf(replicaSet) &&
      minReadySeconds === readyBefore &&
      equalTrees(annotations, before);
    return same ? [] : [{ kind: "update", replicaSet, replicas, annotations, minReadySeconds }];
  });
}
