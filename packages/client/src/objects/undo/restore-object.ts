/**
 * Prepares a deleted object for its creation: removes its former identity, status and internal
 * metadata, and references to objects that are gone.
 */
import { type KubeObject, qualifiedResource, type Resource } from "@sagong/api";
import type { ObjectMeta } from "@sagong/api/gen/meta-v1";
import type { CurrentObjects } from "./current-objects.js";
import { restoreAccount, remakeSecret } from "./restore-account.js";
import { restoreClaim } from "./restore-claim.js";
import { restoreJob } from "./restore-job.js";
import { restorePod } from "./restore-pod.js";
import { restoreService } from "./restore-service.js";
import { remakeSnapshotContent, restoreVolume } from "./restore-volume.js";
import type { RestoredObject } from "./restored-object.js";

type Remake = (then: never, present: CurrentObjects) => Promise<RestoredObject>;

const BY_RESOURCE: Readonly<Record<string, Remake>> = {
  "jobs.batch": restoreJob,
  persistentvolumeclaims: restoreClaim,
  persistentvolumes: restoreVolume,
  pods: restorePod,
  secrets: remakeSecret,
  serviceaccounts: restoreAccount,
  services: restoreService,
  "volumesnapshotcontents.snapshot.storage.k8s.io": remakeSnapshotContent,
};

/** Finalizers of an earlier deletion. No controller would remove them from a new object. */
const OF_DELETION: ReadonlySet<string> = new Set(["foregroundDeletion", "orphan"]);

export async function restoreObject(
  resource: Resource,
  then: KubeObject,
  present: CurrentObjects,
): Promise<RestoredObject> {
  const { owners, notes } = await livingOwners(then, present);
  const finalizers = then.metadata.finalizers?.filter((one) => !OF_DELETION.has(one));
  const metadata = { ...then.metadata, finalizers, ownerReferences: owners };
  const remake = BY_RESOURCE[qualifiedResource(resource)];
  // The table contains the right function for each resource.
  const remade = await remake?.({ ...then, metadata } as never, present);
  const object = remade?.object ?? { ...then, metadata };
  return {
    ...remade,
    object: withoutIdentity(object),
    notes: [...notes, ...(remade?.notes ?? [])],
  };
}

type Owners = ObjectMeta["ownerReferences"];

/** The owners that still exist. If an object has only missing owners, the garbage collector deletes it. */
export async function livingOwners(
  { metadata: { namespace, ownerReferences = [] } }: KubeObject,
  present: CurrentObjects,
): Promise<{ readonly owners: Owners; readonly notes: readonly string[] }> {
  const owners = [];
  const notes: string[] = [];
  for (const owner of ownerReferences) {
    const { kind, name, uid } = owner;
    const found = await present.byKind(owner, { namespace, name });
    if (found?.metadata.uid === uid || present.isPlanned(uid)) owners.push(owner);
    else notes.push(`its owner, ${kind} ${name}, no longer exists: created without an owner`);
  }
  return { owners: owners.length > 0 ? owners : undefined, notes };
}

function withoutIdentity(then: KubeObject): KubeObject {
  const { name, namespace, labels, annotations, finalizers, ownerReferences } = then.metadata;
  const { status: _status, ...content }: KubeObject & { readonly status?: unknown } = then;
  return {
    ...content,
    metadata: { name, namespace, labels, annotations, finalizers, ownerReferences },
  };
}
