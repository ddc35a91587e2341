/**
 * Decides which objects belong to a controller's owner (controller_ref_manager.go). The owner keeps
 * the objects that it owns and selects, adopts selected orphans, and releases owned objects that it
 * no longer selects. A pure function makes the plan, another function carries it out.
 */
import {
  apiVersionOf,
  ifFound,
  keyOf,
  type KubeObject,
  type Resource,
  type Stored,
} from "@sagong/api";
import type { LabelSelector, OwnerReference } from "@sagong/api/gen/meta-v1";
import { matchesLabels } from "@sagong/api/selectors";
import type { ObjectClient } from "../object-client.ts";
import { orphansKey } from "./informer-indexes.ts";
import { controllerOf, controllerRef } from "./owner-reference.ts";

export interface ClaimPlan<T extends KubeObject> {
  readonly owned: readonly T[];
  readonly adopt: readonly T[];
  readonly release: readonly T[];
}

/** Objects that may matter to the owner: the ones that it owns, and the ones that have no owner. */
export function filterClaimable<T extends KubeObject>(
  byController: { get(key: string): T[] },
  { metadata }: KubeObject,
): T[] {
  const { uid = "", namespace } = metadata;
  return [...byController.get(uid), ...byController.get(orphansKey(namespace))];
}

/**
 * Plans which objects are kept, adopted and released. An owner that is being deleted neither adopts
 * nor releases.
 */
export function planClaim<T extends KubeObject>(
  owner: KubeObject,
  selector: LabelSelector | undefined,
  candidates: readonly T[],
): ClaimPlan<T> {
  const { namespace, uid, deletionTimestamp } = owner.metadata;
  const going = deletionTimestamp !== undefined;
  const owned: T[] = [];
  const adopt: T[] = [];
  const release: T[] = [];
  for (const one of candidates) {
    if (one.metadata.namespace !== namespace) continue;
    const controller = controllerOf(one);
    const matches = selects(selector, one);
    if (controller?.uid === uid) {
      if (matches) owned.push(one);
      else if (!going) release.push(one);
    } else if (!controller && matches && !going && one.metadata.deletionTimestamp === undefined) {
      adopt.push(one);
    }
  }
  return { owned, adopt, release };
}

/**
 * Whether a controller's selector matches the object. An empty selector matches nothing, so that it
 * cannot adopt a whole namespace.
 */
export function selects(selector: LabelSelector | undefined, { metadata }: KubeObject): boolean {
  const { matchLabels = {}, matchExpressions = [] } = selector ?? {};
  const isEmpty = Object.keys(matchLabels).length === 0 && matchExpressions.length === 0;
  return !isEmpty && matchesLabels(selector, metadata.labels);
}

export interface ClaimContext<O extends KubeObject> {
  readonly client: ObjectClient;
  readonly resource: Resource<O>;
  readonly owner: Stored<O>;
  /** Finalizer that objects have while they belong to the owner. */
  readonly finalizer?: string | undefined;
}

/** Adopts and releases objects. Resolves with all objects that belong to the owner afterwards. */
export async function applyClaim<T extends KubeObject, O extends KubeObject>(
  claimant: ClaimContext<O>,
  resource: Resource<T>,
  claim: ClaimPlan<Stored<T>>,
): Promise<Stored<T>[]> {
  for (const one of claim.release) await release(claimant, resource, one);
  if (claim.adopt.length > 0) await recheckOwner(claimant);
  const adopted: Stored<T>[] = [];
  for (const one of claim.adopt) {
    const object = await adopt(claimant, resource, one);
    if (object) adopted.push(object);
  }
  return [...claim.owned, ...adopted];
}

/**
 * Checks with the API server that the owner still exists. The cached owner may have been deleted or
 * replaced by another one of the same name. Such an owner must not adopt objects.
 */
async function recheckOwner<O extends KubeObject>({ client, resource, owner }: ClaimContext<O>) {
  const { uid, name } = owner.metadata;
  const fresh = await client.get(resource, keyOf(owner));
  if (fresh.metadata.uid !== uid || fresh.metadata.deletionTimestamp !== undefined) {
    throw new Error(`Cannot adopt for ${resource.kind} "${name}": it is gone or being deleted`);
  }
}

async function adopt<T extends KubeObject, O extends KubeObject>(
  { client, resource: ownerResource, owner, finalizer }: ClaimContext<O>,
  resource: Resource<T>,
  object: T,
): Promise<Stored<T> | undefined> {
  const kind = { apiVersion: apiVersionOf(ownerResource), kind: ownerResource.kind };
  return changeOwners(client, resource, {
    object,
    owners: (present) => [...present, controllerRef(owner, kind)],
    finalizers: (present) => [
      ...withoutFinalizer(present, finalizer),
      ...(finalizer ? [finalizer] : []),
    ],
  });
}

async function release<T extends KubeObject, O extends KubeObject>(
  { client, owner, finalizer }: ClaimContext<O>,
  resource: Resource<T>,
  object: T,
): Promise<void> {
  await changeOwners(client, resource, {
    object,
    owners: (present) => present.filter(({ uid }) => uid !== owner.metadata.uid),
    finalizers: (present) => withoutFinalizer(present, finalizer),
  });
}

function withoutFinalizer(
  present: readonly string[],
  finalizer: string | undefined,
): readonly string[] {
  return present.filter((one) => one !== finalizer);
}

/**
 * Changes only the version that the plan was made for. If the object has changed, this throws a
 * Conflict, and the caller plans again.
 */
async function changeOwners<T extends KubeObject>(
  client: ObjectClient,
  resource: Resource<T>,
  change: {
    readonly object: T;
    readonly owners: (present: readonly OwnerReference[]) => readonly OwnerReference[];
    readonly finalizers: (present: readonly string[]) => readonly string[];
  },
): Promise<Stored<T> | undefined> {
  const { uid, resourceVersion, ownerReferences = [], finalizers = [] } = change.object.metadata;
  const metadata = {
    uid,
    resourceVersion,
    ownerReferences: change.owners(ownerReferences),
    finalizers: change.finalizers(finalizers),
  };
  return ifFound(client.patch(resource, keyOf(change.object), { metadata }, { type: "merge" }));
}
