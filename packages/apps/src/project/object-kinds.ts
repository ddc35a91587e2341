/** The roles of objects in a release, and access to their pod templates. Pure. */
import type { KubeObject } from "@sagong/api";
import type {
  Deployment,
  StatefulSet,
  StatefulSetPersistentVolumeClaimRetentionPolicy,
} from "@sagong/api/gen/apps-v1";
import type { CronJob, Job } from "@sagong/api/gen/batch-v1";
import type { Pod, PodTemplateSpec } from "@sagong/api/gen/core-v1";
import { hasEnded } from "@sagong/api/types";
import { dataKindOf, deletesClaims } from "@sagong/client/objects";
import { templateOf } from "./pod-template.ts";

const WORKLOADS = [
  "Deployment.apps",
  "StatefulSet.apps",
  "DaemonSet.apps",
  "ReplicaSet.apps",
  "Job.batch",
  "Pod",
];
/** Kinds that other objects need before they can be created. Projects may share them. */
const FOUNDATIONS = ["Namespace", "CustomResourceDefinition.apiextensions.k8s.io"];
/** The groups of Kubernetes' own kinds. */
const KNOWN_KIND =
  /^\w+(?:\.\w+|\.(?:discovery|networking|node|rbac\.authorization|scheduling|storage)\.k8s\.io)?$/;

/** For example `Deployment.apps` or `Secret`. */
export function groupKind({ apiVersion = "", kind = "" }: KubeObject): string {
  return apiVersion.includes("/") ? `${kind}.${apiVersion.split("/")[0]}` : kind;
}

/** Identifies an object within a release. */
export function objectId(object: KubeObject): string {
  const { namespace = "", name = "" } = object.metadata;
  return `${groupKind(object)}/${namespace}/${name}`;
}

/** For example `deployment/web`. */
export function objectName({ kind = "", metadata }: KubeObject): string {
  return `${kind.toLowerCase()}/${metadata.name ?? ""}`;
}

export const isWorkload = (object: KubeObject): boolean => WORKLOADS.includes(groupKind(object));
export const isMigration = (object: KubeObject): boolean => groupKind(object) === "Job.batch";
export const isFoundation = (object: KubeObject): boolean =>
  FOUNDATIONS.includes(groupKind(object));

/** Whether data would be lost with the object. A release never deletes such an object. */
export function holdsData(object: KubeObject): boolean {
  const [kind = "", ...group] = groupKind(object).split(".");
  return isFoundation(object) || dataKindOf({ group: group.join("."), kind }) !== undefined;
}

/**
 * Whether the object can be deleted and created again without a loss. A custom resource may own
 * anything, such as the claims of a database.
 */
export function isReplaceable(object: KubeObject): boolean {
  return (
    KNOWN_KIND.test(groupKind(object)) && !holdsData(object) && !deletesClaims(object, undefined)
  );
}

/** Empty for other kinds than StatefulSet. */
export function claimRetentionOf(
  object: KubeObject,
): StatefulSetPersistentVolumeClaimRetentionPolicy {
  return (object as StatefulSet).spec?.persistentVolumeClaimRetentionPolicy ?? {}; // Other kinds lack the field.
}

/** The claims that a StatefulSet creates for its pods. */
export function templateClaimNames(object: KubeObject): readonly string[] {
  const { volumeClaimTemplates = [], replicas = 1, ordinals } = (object as StatefulSet).spec ?? {}; // Other kinds have no templates.
  return volumeClaimTemplates.flatMap(({ metadata }) =>
    Array.from(
      { length: replicas },
      (_unused, at) => `${metadata.name}-${object.metadata.name}-${(ordinals?.start ?? 0) + at}`,
    ),
  );
}

/** Whether the object is a Job or a pod that has run to its end. The kind determines the type. */
export function isFinished(object: KubeObject): boolean {
  if (groupKind(object) === "Pod") return hasEnded(object as Pod);
  if (groupKind(object) !== "Job.batch") return false;
  const { conditions = [] } = (object as Job).status ?? {};
  return conditions.some(
    (one) => ["Complete", "Failed"].includes(one.type) && one.status === "True",
  );
}

export function replicasOf(object: KubeObject): number {
  return (object as Deployment).spec?.replicas ?? 1; // Other kinds have the same field, or none.
}

/** Undefined if the object creates no pods. */
export function podTemplateOf(object: KubeObject): PodTemplateSpec | undefined {
  // The kind determines the type.
  if (groupKind(object) === "Pod") return object as Pod;
  if (groupKind(object) === "CronJob.batch")
    return (object as CronJob).spec?.jobTemplate?.spec?.template;
  return isWorkload(object) ? templateOf(object) : undefined;
}

export function withPodTemplate(object: KubeObject, template: PodTemplateSpec): KubeObject {
  const { spec } = object as CronJob; // Only a CronJob's own fields are read.
  if (groupKind(object) === "Pod")
    return { ...object, ...template, metadata: template.metadata ?? {} };
  const jobTemplate = { ...spec?.jobTemplate, spec: { ...spec?.jobTemplate?.spec, template } };
  const part = groupKind(object) === "CronJob.batch" ? { jobTemplate } : { template };
  return { ...object, spec: { ...spec, ...part } } as KubeObject; // The kind is unchanged.
}

/** The names of the images of all containers. */
export function imageNames(objects: readonly KubeObject[]): readonly string[] {
  const containers = objects.flatMap((object) => {
    const { initContainers = [], containers: main = [] } = podTemplateOf(object)?.spec ?? {};
    return [...initContainers, ...main];
  });
  return [...new Set(containers.flatMap(({ image }) => image ?? []))];
}
