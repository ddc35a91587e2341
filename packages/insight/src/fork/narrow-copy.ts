/**
 * Fits a copy to one change. Apps that the change cannot affect are set aside: the scheduler and
 * `why` see them, but no controller works on them. Secrets and roles are added if they are needed.
 */
import { RESTART_ON_CHANGE, WAIT_FOR } from "@sagong/addons/annotations";
import {
  keyText,
  type KubeObject,
  type ObjectKey,
  type Resource,
  ROOT_CA_NAME,
  SECRETS,
} from "@sagong/api";
import type { ValidatingAdmissionPolicy } from "@sagong/api/gen/admissionregistration-v1";
import { referencesOf } from "../references/references-of.ts";
import {
  type ClusterCopy,
  copiedItems,
  type CopiedObjects,
  isSameResource,
} from "./copy-cluster.ts";
import { changesRights, RBAC } from "./lost-rights.ts";
import { findAffected, type TypedObject } from "./outcome/affected-objects.ts";
import type { WorkloadObject } from "./outcome/workload.ts";
import type { ChangeTarget } from "./predict-change.ts";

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
  const affected = findAffected(all, changed);
  const active = [...affected.objects];
  const whole = wholeNamespaces(all, active);
  const needsSettings =
    active.some(({ object }) => restarts(object)) || active.concat(all).some(hasParameters);
  const isOfApp = ({ resource: { kind }, object }: TypedObject): boolean =>
    kind === "ConfigMap"
      ? !needsSettings && object.metadata.name !== ROOT_CA_NAME
      : APP_KINDS.has(kind);
  const others = all.filter((one) => isOfApp(one) && !affected.objects.has(one));
  const unaffected = new Set(others.map(({ object }) => object.metadata.uid));
  const isAside = ({ metadata }: KubeObject): boolean =>
    unaffected.has(metadata.uid) && !whole.has(metadata.namespace);
  // The garbage collector would delete a claim whose owner is set aside.
  const disown = (object: KubeObject): KubeObject => {
    const { ownerReferences = [], ...metadata } = object.metadata;
    const isOrphan = ownerReferences.some(({ uid }) => isAside({ metadata: { ...metadata, uid } }));
    return isOrphan ? { ...object, metadata } : object;
  };
  const split = copy.objects.map((one) => ({ one, sides: Map.groupBy(one.items, isAside) }));
  return {
    ...copy,
    objects: split.map(({ one, sides }) => ({
      ...one,
      items: (sides.get(false) ?? []).map(disown),
    })),
    aside: { objects: split.map(({ one, sides }) => ({ ...one, items: sides.get(true) ?? [] })) },
    // Gateways and routes are not copied. Their explanations would read unrelated certificates.
    isAffected: (resource, object) =>
      resource.group === "gateway.networking.k8s.io"
        ? affected.isUser({ resource, object })
        : !unaffected.has(object.metadata.uid),
  };
}

function restarts({ metadata }: KubeObject): boolean {
  return metadata.annotations?.[RESTART_ON_CHANGE] !== undefined;
}

function hasParameters({ resource, object }: TypedObject): boolean {
  return (
    resource.kind.endsWith("AdmissionPolicy") &&
    (object as ValidatingAdmissionPolicy).spec?.paramKind !== undefined
  ); // Both kinds have the field.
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
    items.filter(restarts).flatMap((object) => referencesOf(resource, object)),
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
