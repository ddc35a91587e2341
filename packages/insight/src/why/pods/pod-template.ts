/**
 * Finds the workload from whose template a pod was created, and whether the template has changed
 * since. Pure.
 */
import { RESTART_ON_CHANGE, SERVICE_REVISION } from "@sagong/addons/annotations";
import {
  CONTROLLER_REVISIONS,
  DAEMON_SETS,
  DEPLOYMENTS,
  type KubeObject,
  REPLICA_SETS,
  type Resource,
  STATEFUL_SETS,
  type Stored,
} from "@sagong/api";
import { compareIntegers } from "@sagong/api/codec";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { OwnerReference } from "@sagong/api/gen/meta-v1";
import { revisionOf } from "@sagong/api/types";
import { nameOf, withNamespace } from "../answer.ts";
import type { Facts } from "../facts.ts";

export interface PodTemplate {
  readonly workload: KubeObject;
  /** Name of the workload, for example `statefulset/db`. */
  readonly about: string;
  readonly isOld: boolean;
  /** Whether the workload keeps a pod from an outdated template while that pod is not ready. */
  readonly staysWhenBroken: boolean;
  /** Command that removes the pod without creating another one from the same template. */
  readonly removal: string;
}

/** Label on the pods of stateful sets and daemon sets, and on the revisions of daemon sets. */
const HASH_LABEL = "controller-revision-hash";

/** Undefined if the pod belongs to no such workload, or if this is unknown. */
export function podTemplate(facts: Facts, pod: Stored<Pod>): PodTemplate | undefined {
  const { namespace, ownerReferences = [], labels } = pod.metadata;
  const find = <T extends KubeObject>(resource: Resource<T>, refs: readonly OwnerReference[]) => {
    const ref = refs.find(({ controller, kind }) => controller && kind === resource.kind);
    if (!ref) return undefined;
    const owner = facts.get(resource, { namespace, name: ref.name });
    return owner?.metadata.uid === ref.uid ? owner : undefined;
  };
  const replicaSet = find(REPLICA_SETS, ownerReferences);
  const deployment = replicaSet && find(DEPLOYMENTS, replicaSet.metadata.ownerReferences ?? []);
  if (deployment) {
    const set = nameOf("replicaset", replicaSet);
    return {
      workload: deployment,
      about: nameOf("deployment", deployment),
      isOld: revisionOf(replicaSet) < revisionOf(deployment),
      staysWhenBroken: false,
      // The replica set would create a deleted pod again.
      removal: `kubectl scale ${withNamespace(set, replicaSet)} --replicas=0`,
    };
  }
  const removal = `kubectl delete ${withNamespace(nameOf("pod", pod), pod)}`;
  const hash = labels?.[HASH_LABEL];
  const statefulSet = find(STATEFUL_SETS, ownerReferences);
  if (statefulSet) {
    const { updateStrategy, podManagementPolicy, ordinals } = statefulSet.spec ?? {};
    const first = (ordinals?.start ?? 0) + (updateStrategy?.rollingUpdate?.partition ?? 0);
    const update = statefulSet.status?.updateRevision;
    return {
      workload: statefulSet,
      about: nameOf("statefulset", statefulSet),
      // Pods below the partition keep their template.
      isOld: update !== undefined && hash !== update && ordinalOf(pod) >= first,
      staysWhenBroken: podManagementPolicy !== "Parallel" || updateStrategy?.type === "OnDelete",
      removal,
    };
  }
  const daemonSet = find(DAEMON_SETS, ownerReferences);
  if (!daemonSet) return undefined;
  const last = facts
    .owned(CONTROLLER_REVISIONS, daemonSet)
    .toSorted((a, b) => compareIntegers(a.revision, b.revision))
    .at(-1);
  return {
    workload: daemonSet,
    about: nameOf("daemonset", daemonSet),
    isOld: last !== undefined && hash !== last.metadata.labels?.[HASH_LABEL],
    staysWhenBroken: daemonSet.spec?.updateStrategy?.type === "OnDelete",
    removal,
  };
}

/**
 * Advice to correct the image or command in the workload's template, because the pod itself cannot
 * be changed.
 */
export function templateHelp(facts: Facts, pod: Stored<Pod>): readonly string[] {
  const template = podTemplate(facts, pod);
  if (!template || template.isOld) return [];
  if (isComposeService(pod)) return ["correct the Compose file"];
  return [
    `kubectl edit ${withNamespace(template.about, template.workload)}: the pod is created from its template`,
  ];
}

/** Whether `sagong dev` runs the pod for a Compose file. A change in the cluster would not last. */
export function isComposeService({ metadata }: KubeObject): boolean {
  return metadata.annotations?.[SERVICE_REVISION] !== undefined;
}

/** Whether a workload replaces its pods when their config maps or secrets change. */
export function restartsOnChange({ metadata }: KubeObject): boolean {
  return metadata.annotations?.[RESTART_ON_CHANGE] === "true";
}

/** Ordinal of a stateful set's pod. */
export function ordinalOf({ metadata }: KubeObject): number {
  return Number(metadata.name?.split("-").at(-1) ?? 0);
}
