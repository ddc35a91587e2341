/** Validation of the status of workloads: which counts can occur together (pkg/apis/apps/validation). */
import type { DaemonSet, Deployment, ReplicaSet, StatefulSet } from "../../gen/apps-v1.ts";
import type { ReplicationController } from "../../gen/core-v1.ts";
import type { FieldErrors } from "../../validation/field-errors.ts";

type Counts = Readonly<Record<string, unknown>>;

const OF_ALL = "cannot be greater than status.replicas";

export function validateDeploymentStatus(
  { status: now = {} }: Deployment,
  { status: before }: Deployment,
  errors: FieldErrors,
): void {
  checkNotNegative(now, errors);
  checkAtMostReplicas(now, ["updatedReplicas", "readyReplicas", "availableReplicas"], errors);
  checkCollisionCount(now, before, errors);
}

export function validateReplicaSetStatus(
  { status: now = { replicas: 0 } }: ReplicaSet | ReplicationController,
  _before: unknown,
  errors: FieldErrors,
): void {
  checkNotNegative(now, errors);
  checkAtMostReplicas(now, ["fullyLabeledReplicas", "readyReplicas", "availableReplicas"], errors);
}

export function validateStatefulSetStatus(
  { status: now = { replicas: 0 } }: StatefulSet,
  { status: before }: StatefulSet,
  errors: FieldErrors,
): void {
  checkNotNegative(now, errors);
  const { readyReplicas = 0, availableReplicas = 0 } = now;
  for (const field of [
    "readyReplicas",
    "currentReplicas",
    "updatedReplicas",
    "availableReplicas",
  ] as const) {
    const count = now[field] ?? 0;
    if (count > now.replicas) errors.invalid(`status.${field}`, count, OF_ALL);
  }
  if (availableReplicas > readyReplicas) {
    const why = "cannot be greater than status.readyReplicas";
    errors.invalid("status.availableReplicas", availableReplicas, why);
  }
  checkCollisionCount(now, before, errors);
}

export function validateDaemonSetStatus(
  { status: now = NOTHING }: DaemonSet,
  { status: before }: DaemonSet,
  errors: FieldErrors,
): void {
  checkNotNegative(now, errors);
  checkCollisionCount(now, before, errors);
}

const NOTHING: NonNullable<DaemonSet["status"]> = {
  currentNumberScheduled: 0,
  desiredNumberScheduled: 0,
  numberMisscheduled: 0,
  numberReady: 0,
};

interface WithCollisionCount {
  readonly collisionCount?: number | undefined;
}

function checkCollisionCount(
  { collisionCount }: WithCollisionCount,
  before: WithCollisionCount | undefined,
  errors: FieldErrors,
): void {
  if (collisionCount !== undefined && collisionCount < (before?.collisionCount ?? 0))
    errors.invalid("status.collisionCount", collisionCount, "cannot be decremented");
}

/** Checks that no number in the status is negative. All of them are counts. */
function checkNotNegative(status: object, errors: FieldErrors): void {
  for (const [field, value] of Object.entries(status as Counts)) {
    // The entries include fields that are not counts.
    if (typeof value === "number" && value < 0)
      errors.invalid(`status.${field}`, value, "must be greater than or equal to 0");
  }
}

type Replicas = "availableReplicas" | "fullyLabeledReplicas" | "readyReplicas" | "updatedReplicas";

function checkAtMostReplicas(
  status: { readonly [K in Replicas | "replicas"]?: number | undefined },
  fields: readonly Replicas[],
  errors: FieldErrors,
): void {
  const { replicas = 0, readyReplicas = 0, availableReplicas = 0 } = status;
  for (const field of fields) {
    const count = status[field] ?? 0;
    if (count > replicas) errors.invalid(`status.${field}`, count, OF_ALL);
  }
  if (availableReplicas > readyReplicas) {
    const why = "cannot be greater than readyReplicas";
    errors.invalid("status.availableReplicas", availableReplicas, why);
  }
}
