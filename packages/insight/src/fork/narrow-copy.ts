/**
 * Fits a copy to one change. Apps that the change cannot affect are set aside: the scheduler and
 * `why` see them, but no controller works on them. Secrets and roles are added if they are needed.
 */
import { keyText, type KubeObject, type ObjectKey, type Resource, SECRETS } from "@sagong/api";
import { RESTART_ON_CHANGE, WAIT_FOR } from "@sagong/api/extensions";
import { referencesOf } from "../references/references-of.js";
import {
  type ClusterCopy,
  copiedItems,
  type CopiedObjects,
  isSameResource,
} from "./copy-cluster.js";
import { changesRights, RBAC } from "./lost-rights.js";
import { findAffected, type TypedObject } from "./outcome/affected-objects.js";
import type { WorkloadObject } from "./outcome/workload.js";
import type { ChangeTarget } from "./predict-change.js";

export interface NarrowCopy extends ClusterCopy {
  readonly aside: Pick<ClusterCopy, "objects">;
  /** Whether the change may alter the explanation of an object. True for new objects. */
  readonly isAffected: (resource: Resource, object: KubeObject) => boolean;
}

/** Kinds that the controllers do not need for other apps. */
const APP_KINDS: ReadonlySet<string> = new Set([
  "ControllerRevision",
  "CronJob",
  "DaemonSet",
  "Deployment",
  "Endpoints",
  "EndpointSlice",
  "HorizontalPodAutoscaler",
  "Ingress",
  "Job",
  "Pod",
  "PodDisruptionBudget",
  "ReplicaSet",
  "ReplicationController",
  "ResourceQuota",
  "Service",
  "StatefulSet",
]);

export async function narrowCopy(
  whole: ClusterCopy,
  targets: readonly ChangeTarget[],
): Promise<NarrowCopy> {
  const copy = setAside(whole, targets);
  const roles = changesRights(targets) ? await whole.copyMore?.(RBAC) : undefined;
  const secrets = await copySecrets(copy, targets);
  return {
    ...copy,
    objects: [...copy.objects, ...secrets.objects, ...(roles?.objects ?? [])],
    unseen: [...new Set([...copy.unseen, ...secrets.unseen, ...(roles?.unseen ?? [])])],
  };
}

function setAside(copy: ClusterCopy, targets: readonly ChangeTarget[]): NarrowCopy {
  const all = copy.objects.flatMap(({ resource, items }) =>
    items.map((object) => ({ resource, object })),
  );
  const changed = targets.map(({ resource, key, object = { metadata: key } }) => ({
    resource,
    object,
  }));
  const isAffected = findAffected(all, changed);
  const whole = wholeNamespaces(all, [...changed, ...all.filter(isAffected)]);
  const others = all.filter((one) => APP_KINDS.has(one.resource.kind) && !isAffected(one));
  const unaffected = new Set(others.map(({ object }) => object.metadata.uid));
  const isAside = ({ metadata }: KubeObject): boolean =>
    unaffected.has(metadata.uid) && !whole.has(metadata.namespace);
  // The garbage collector would delete a claim whose owner is set aside.
  const disown = (object: KubeObject): KubeObject => {
    const { ownerReferences = [], ...metadata } = object.metadata;
    const isOrphan = ownerReferences.some(({ uid }) => isAside({ metadata: { ...metadata, uid } }));
    return isOrphan ? { ...object, metadata } : object;
  };
  return {
    ...copy,
    objects: copy.objects.map((one) => ({
      ...one,
      items: one.items.filter((object) => !isAside(object)).map(disown),
    })),
    aside: { objects: copy.objects.map((one) => ({ ...one, items: one.items.filter(isAside) })) },
    // Gateways and routes are not copied. Their explanations would read unrelated certificates.
    isAffected: (resource, object) =>
      resource.group === "gateway.networking.k8s.io"
        ? isAffected({ resource, object })
        : !unaffected.has(object.metadata.uid),
  };
}

/** A quota counts all objects of its namespace, and a pod may wait for any workload there. */
function wholeNamespaces(
  all: readonly TypedObject[],
  affected: readonly TypedObject[],
): ReadonlySet<string | undefined> {
  const namespaceOf = ({ object }: TypedObject): string | undefined => object.metadata.namespace;
  const quotas = all.filter(({ resource }) => resource.kind === "ResourceQuota");
  const limited = new Set(quotas.map(namespaceOf));
  const waits = (object: WorkloadObject): boolean =>
    (object.spec?.template ?? object).metadata?.annotations?.[WAIT_FOR] !== undefined;
  return new Set(
    affected.filter((one) => limited.has(namespaceOf(one)) || waits(one.object)).map(namespaceOf),
  );
}

/** Copies the secrets that change or that restart workloads. `why` reads others on demand. */
async function copySecrets(
  copy: ClusterCopy,
  targets: readonly ChangeTarget[],
): Promise<Pick<ClusterCopy, "objects" | "unseen">> {
  if (copiedItems(copy, SECRETS).length > 0) return { objects: [], unseen: [] };
  const written = targets.map(({ resource, object }) => ({
    resource,
    items: object ? [object] : [],
  }));
  const used = [...copy.objects, ...written].flatMap(({ resource, items }: CopiedObjects) =>
    items
      .filter(({ metadata }) => metadata.annotations?.[RESTART_ON_CHANGE] !== undefined)
      .flatMap((object) => referencesOf(resource, object)),
  );
  const keys = [...used, ...targets.map(({ resource, key }) => ({ resource, ...key }))]
    .filter(({ resource }) => isSameResource(resource, SECRETS))
    .map(({ namespace, name }): ObjectKey => ({ namespace, name }));
  const items: KubeObject[] = [];
  const unseen: string[] = [];
  for (const key of new Map(keys.map((one) => [keyText(one), one])).values()) {
    const reply = await copy.read({ kind: "object", resource: SECRETS, key });
    if (reply.kind === "objects") items.push(...reply.items);
    else unseen.push(SECRETS.resource);
  }
  return { objects: [{ resource: SECRETS, items, namespaces: [] }], unseen };
}
