/**
 * Decides what must end before workloads may mount their volumes. Pure.
 *
 * H1 An old writer writes to a place that the next version of the project does not give it. No new
 *    writer starts there while the old one has a pod, or can still create one.
 * H2 The plan depends only on the cluster's present state, so it also holds after a dead command.
 * H3 Stopping deletes no data, and applying a workload's manifest starts it again.
 * H4 Workloads that keep a place share it on purpose. Their own strategy replaces their pods.
 */
import type { KubeObject } from "@sagong/api";
import type { Deployment, StatefulSet } from "@sagong/api/gen/apps-v1";
import type { Job } from "@sagong/api/gen/batch-v1";
import type { OwnerReference } from "@sagong/api/gen/meta-v1";
import { deletesClaims, lastApplied } from "@sagong/client/objects";
import {
  claimRetentionOf,
  isFinished,
  isWorkload,
  objectId,
  podTemplateOf,
} from "../object-kinds.ts";
import type { PlanStep } from "../plan-project.ts";
import { ONE_OFF_LABEL } from "../project-apps.ts";
import { writtenPlaces } from "./written-places.ts";

export interface Handover {
  /** All objects of the next version. */
  readonly wanted: readonly KubeObject[];
  /** The steps that follow the handover. */
  readonly next: readonly PlanStep[];
  /** The steps after those. */
  readonly later: readonly PlanStep[];
  /** The label of the project's workloads. Others are never stopped. */
  readonly owner: { readonly label: string; readonly value: string };
  /** Whether Jobs and one-off pods are awaited. Otherwise Jobs are deleted, and one-off pods stay. */
  readonly awaitsRuns: boolean;
}

export interface OldWriter {
  readonly workload: KubeObject;
  /** The workload that waits for the volume. */
  readonly successor: KubeObject;
  /** Undefined if there is nothing to do but wait. */
  readonly stop: PlanStep | undefined;
}

const SCALABLE: readonly string[] = ["Deployment", "StatefulSet", "ReplicaSet"];

/**
 * `live` has the cluster's pods and their owners. All objects name their namespace. The next steps
 * may begin when the result is empty.
 */
export function planHandover(
  handover: Handover,
  live: readonly KubeObject[],
): readonly OldWriter[] {
  const byUid = new Map(live.map((one) => [one.metadata.uid, one]));
  const parentOf = (one: KubeObject): KubeObject => byUid.get(controllerOf(one)?.uid) ?? one;
  const writers = new Map<KubeObject, OldWriter>();
  for (const part of live.filter(isActive)) {
    const workload = parentOf(parentOf(part));
    const successor = findSuccessor(part, workload, handover);
    if (successor)
      writers.set(workload, { workload, successor, stop: planStop(workload, handover) });
    else if (!writers.has(workload) && returnsTooEarly(part, workload, handover))
      writers.set(workload, { workload, successor: workload, stop: undefined });
  }
  const all = [...writers.values()];
  // Services keep serving while a run finishes. The run may also need them.
  const runs = all.filter(({ workload }) => handover.awaitsRuns && isRun(workload));
  return runs.length > 0 ? runs : all;
}

/** `part` is the workload itself, or one of its ReplicaSets, Jobs and pods. */
function findSuccessor(
  part: KubeObject,
  workload: KubeObject,
  handover: Handover,
): KubeObject | undefined {
  const kept = keptPlaces(part, workload, handover);
  const lost = writtenPlaces(part).filter((place) => !kept.includes(place));
  const isTaken = (place: string): boolean =>
    lost.some((old) => old.startsWith(place) || place.startsWith(old)) &&
    !kept.some((one) => one.startsWith(place));
  return handover.next.find(({ object }) => writtenPlaces(object).some(isTaken))?.object;
}

/** The places at which a part of a workload may go on writing. */
function keptPlaces(
  part: KubeObject,
  workload: KubeObject,
  { wanted, next, owner, awaitsRuns }: Handover,
): readonly string[] {
  if (isDeleted(workload)) return [];
  if (awaitsRuns && isOneOff(workload))
    return wanted.filter((one) => serviceOf(one) === serviceOf(workload)).flatMap(writtenPlaces);
  if (workload.metadata.labels?.[owner.label] !== owner.value) return writtenPlaces(part);
  // The controller of a new object does not know the pods of the replaced one.
  if (next.some(({ action, object }) => action === "replace" && isSame(object, workload)))
    return [];
  return wanted.filter((one) => isSame(one, workload)).flatMap(writtenPlaces);
}

/**
 * A ReplicaSet does not count its ending pods. If its stop is taken back, it starts a new pod beside
 * them, even with the strategy `Recreate`.
 */
function returnsTooEarly(part: KubeObject, workload: KubeObject, { next }: Handover): boolean {
  const { kind, metadata, spec, status } = workload as Deployment; // Other kinds lack the fields.
  if (kind === "StatefulSet" || writtenPlaces(part).length === 0) return false;
  if (!next.some(({ object }) => isSame(object, workload))) return false;
  if (spec?.replicas === 0) return true;
  if (spec?.strategy?.type !== "Recreate") return false;
  if (part === workload) return status?.observedGeneration !== metadata.generation;
  return part.metadata.deletionTimestamp !== undefined || (part as Deployment).spec?.replicas === 0;
}

function planStop(
  workload: KubeObject,
  { wanted, next, later, awaitsRuns }: Handover,
): PlanStep | undefined {
  if (isDeleted(workload)) return undefined;
  const isPending = [...next, ...later].some(({ object }) => isSame(object, workload));
  // The workload has its new template, so its controller ends the old pods.
  if (!isPending && wanted.some((one) => isSame(one, workload))) return undefined;
  if (awaitsRuns && isRun(workload))
    return workload.kind === "CronJob" ? changeSpec(workload, { suspend: true }) : undefined;
  if (!SCALABLE.includes(workload.kind ?? "")) return { action: "delete", object: workload };
  if (!deletesClaims(workload, workload)) return changeSpec(workload, { replicas: 0 });
  const policy = claimRetentionOf(workload);
  const persistentVolumeClaimRetentionPolicy = { ...policy, whenScaled: "Retain" };
  return changeSpec(workload, { replicas: 0, persistentVolumeClaimRetentionPolicy });
}

/** The fields join the applied manifest, so the next manifest resets them even if it omits them. */
function changeSpec(workload: KubeObject, fields: object): PlanStep {
  const { apiVersion = "", kind = "", metadata } = workload;
  const { name = "", namespace = "" } = metadata;
  const applied: { readonly spec?: object } = lastApplied(workload) ?? {};
  const spec = { ...applied.spec, ...fields };
  const object = { apiVersion, kind, metadata: { name, namespace }, ...applied, spec };
  return { action: "update", object };
}

/** Whether a pod may have a process, or a controller may create a pod. The kind determines the type. */
function isActive(object: KubeObject): boolean {
  if (SCALABLE.includes(object.kind ?? "")) {
    const { metadata, spec, status } = object as StatefulSet;
    const isSeen = status?.observedGeneration === metadata.generation;
    return spec?.replicas !== 0 || !isSeen || (status?.replicas ?? 0) > 0;
  }
  return !(object as Job).spec?.suspend && !isFinished(object);
}

/** The topmost object that still names a built-in controller has lost it, and is about to follow. */
function isDeleted(top: KubeObject): boolean {
  const { apiVersion = "", kind = "" } = controllerOf(top) ?? {};
  const isOrphan = kind === "CronJob" || isWorkload({ apiVersion, kind, metadata: {} });
  return isOrphan || top.metadata.deletionTimestamp !== undefined;
}

function controllerOf({ metadata }: KubeObject): OwnerReference | undefined {
  return metadata.ownerReferences?.find(({ controller }) => controller);
}

/** The first container of a Compose service has the service's name, also in a one-off pod. */
function serviceOf(object: KubeObject): string | undefined {
  return podTemplateOf(object)?.spec?.containers[0]?.name;
}

const isSame = (one: KubeObject, other: KubeObject): boolean => objectId(one) === objectId(other);
const isOneOff = ({ metadata }: KubeObject): boolean => ONE_OFF_LABEL in (metadata.labels ?? {});
const isRun = (one: KubeObject): boolean =>
  one.kind === "Job" || one.kind === "CronJob" || isOneOff(one);
