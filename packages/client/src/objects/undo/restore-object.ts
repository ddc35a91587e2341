/**
 * Prepares a deleted object to be created again. Removes its former identity, status and internal
 * metadata, and references to objects that are gone.
 */
import {
  type KubeObject,
  NODES,
  qualifiedResource,
  type Resource,
  SECRETS,
  SERVICE_ACCOUNTS,
} from "@sagong/api";
import type { Pod, Secret, ServiceAccount } from "@sagong/api/gen/core-v1";
import type { ObjectMeta } from "@sagong/api/gen/meta-v1";
import { withoutMatchedLabels } from "@sagong/api/kinds";
import { isRecord } from "@sagong/base";
import { ACCOUNT_NAME, ACCOUNT_UID, TOKEN_SECRET_TYPE } from "../../pki/secret-token.ts";
import type { CurrentObjects } from "./current-objects.ts";
import { restoreClaim } from "./restore-claim.ts";
import { restoreJob } from "./restore-job.ts";
import { restoreService } from "./restore-service.ts";
import { restoreSnapshotContent, restoreVolume } from "./restore-volume.ts";
import type { RestoredObject } from "./restored-object.ts";

type RestoreFunction = (then: never, present: CurrentObjects) => Promise<RestoredObject>;

/** Only the controller of the pod's job removes this finalizer. */
const JOB_TRACKING = "batch.kubernetes.io/job-tracking";

const BY_RESOURCE: Readonly<Record<string, RestoreFunction>> = {
  "jobs.batch": restoreJob,
  persistentvolumeclaims: restoreClaim,
  persistentvolumes: restoreVolume,
  pods: restorePod,
  secrets: restoreSecret,
  serviceaccounts: restoreAccount,
  services: restoreService,
  "volumesnapshotcontents.snapshot.storage.k8s.io": restoreSnapshotContent,
};

/** Finalizers of an earlier deletion. No controller would remove them from a new object. */
const OF_DELETION: ReadonlySet<string> = new Set(["foregroundDeletion", "orphan"]);

export async function restoreObject(
  resource: Resource,
  then: KubeObject,
  present: CurrentObjects,
): Promise<RestoredObject> {
  const { owners, notes } = await findExistingOwners(then, present);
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

/**
 * Finds the owners that still exist. The garbage collector deletes an object whose owners are all
 * missing.
 */
export async function findExistingOwners(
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

/** Restores a pod. It is scheduled again, unless a user chose its node. */
async function restorePod(then: Pod, present: CurrentObjects): Promise<RestoredObject<Pod>> {
  const { nodeName, ephemeralContainers, ...rest } = then.spec ?? { containers: [] };
  const { ownerReferences = [], finalizers = [] } = then.metadata;
  const isOfJob = ownerReferences.some(({ kind }) => kind === "Job");
  const kept = isOfJob ? finalizers : finalizers.filter((one) => one !== JOB_TRACKING);
  const metadata = { ...then.metadata, finalizers: kept.length > 0 ? kept : undefined };
  const isChosen = nodeName !== undefined && isNodeSetByUser(then);
  const node = isChosen ? await present.get(NODES, { name: nodeName }) : undefined;
  const spec = node ? { ...rest, nodeName } : rest;
  const notes = [
    ...(isChosen && !node
      ? [`its node ${nodeName} no longer exists: the scheduler chooses another`]
      : []),
    ...(ephemeralContainers?.length ? ["its ephemeral containers are not created again"] : []),
  ];
  return { object: withoutMatchedLabels({ ...then, metadata, spec }), notes };
}

/**
 * The managed fields contain nodeName only if a user set it. The scheduler's binding leaves no
 * entry.
 */
function isNodeSetByUser({ metadata: { managedFields = [] } }: Pod): boolean {
  return managedFields.some(({ fieldsV1 }) => {
    const spec = isRecord(fieldsV1) ? fieldsV1["f:spec"] : undefined;
    return isRecord(spec) && "f:nodeName" in spec;
  });
}

/**
 * Restores service accounts and their token secrets. The new account has another uid, so old tokens
 * are invalid.
 */
async function restoreAccount(
  then: ServiceAccount,
  present: CurrentObjects,
): Promise<RestoredObject<ServiceAccount>> {
  const { namespace } = then.metadata;
  const secrets = [];
  const notes: string[] = [];
  for (const reference of then.secrets ?? []) {
    const { name = "" } = reference;
    if (await present.has(SECRETS, { namespace, name })) secrets.push(reference);
    else notes.push(`its secret ${name} no longer exists: removed from the account`);
  }
  const { secrets: _secrets, ...account } = then;
  return { object: secrets.length > 0 ? { ...account, secrets } : account, notes };
}

async function restoreSecret(
  then: Secret,
  present: CurrentObjects,
): Promise<RestoredObject<Secret>> {
  if (then.type !== TOKEN_SECRET_TYPE) return { object: then, notes: [] };
  const { [ACCOUNT_UID]: uid, ...annotations } = then.metadata.annotations ?? {};
  const { namespace } = then.metadata;
  const name = annotations[ACCOUNT_NAME] ?? "";
  const account = await present.get(SERVICE_ACCOUNTS, { namespace, name });
  if (account?.metadata.uid === uid) return { object: then, notes: [] };
  const { token: _token, ...data } = then.data ?? {};
  const isThere = account ?? (await present.has(SERVICE_ACCOUNTS, { namespace, name }));
  const notes = [
    isThere
      ? `its service account ${name} was created again: the secret gets a new token`
      : `its service account ${name} no longer exists, and the cluster deletes the secret without it: undo serviceaccount/${name} first`,
  ];
  return { object: { ...then, metadata: { ...then.metadata, annotations }, data }, notes };
}
