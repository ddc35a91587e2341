/** Finds the tree of owners that an object belongs to, such as deployment, replica set and pods. */
import { ifFound, type KubeObject, qualifiedResource } from "@sagong/api";
import { keyIn } from "@sagong/client/objects";
import type { OwnerTreeNode, ObjectLocation } from "../../protocol/objects.js";
import { ownerTree, type OwnedObject } from "../../table/owner-tree.js";
import { healthOf } from "../../timeline/health-periods.js";
import type { ClusterAccess, LocatedObject } from "../cluster-access.js";

/** Types whose objects usually have an owner. */
const OWNED_TYPES: readonly string[] = [
  "deployments.apps",
  "statefulsets.apps",
  "daemonsets.apps",
  "replicasets.apps",
  "jobs.batch",
  "pods",
  "services",
  "configmaps",
  "secrets",
  "persistentvolumeclaims",
];
/** Maximum length of a chain of owners. */
const MAX_HEIGHT = 10;

export async function findOwnerTree(
  place: ObjectLocation,
  cluster: ClusterAccess,
): Promise<OwnerTreeNode> {
  const { resource, key, object } = await findTopOwner(place, cluster);
  const { uid = "" } = object.metadata;
  const self = {
    type: qualifiedResource(resource),
    kind: resource.kind,
    ...key,
    uid,
    owners: [],
    health: healthOf(object)?.health,
  };
  const { namespace } = key;
  if (namespace === undefined) return ownerTree(self, []);
  const owned = await Promise.all(OWNED_TYPES.map((type) => listOwned(type, namespace, cluster)));
  return ownerTree(self, owned.flat());
}

interface FoundObject extends LocatedObject {
  readonly object: KubeObject;
}

/** The top-level owner, such as the deployment of a pod, or the object itself. */
export async function findTopOwner(
  place: ObjectLocation,
  cluster: ClusterAccess,
): Promise<FoundObject> {
  const located = await cluster.locate(place);
  let top: FoundObject = {
    ...located,
    object: await cluster.session.calls.get(located.resource, located.key),
  };
  for (let height = 0; height < MAX_HEIGHT; height++) {
    const owner = await findOwner(top.object, cluster);
    if (!owner) break;
    top = owner;
  }
  return top;
}

async function findOwner(
  { metadata }: KubeObject,
  { session }: ClusterAccess,
): Promise<FoundObject | undefined> {
  const [first, ...others] = metadata.ownerReferences ?? [];
  const owner = [first, ...others].find((one) => one?.controller) ?? first;
  const resource = owner && session.resources.byKind(owner.apiVersion, owner.kind);
  if (!resource) return undefined;
  const key = keyIn(metadata.namespace, { resource, name: owner.name });
  const object = await ifFound(session.calls.get(resource, key));
  return object && { resource, key, object };
}

/** Omits old replica sets that have no pods. */
async function listOwned(
  type: string,
  namespace: string,
  cluster: ClusterAccess,
): Promise<readonly OwnedObject[]> {
  const resource = await cluster.resource(type);
  const { source, release } = cluster.tables.acquire({ resource, namespace });
  try {
    await source.waitUntilLoaded();
    const desired = source.columns.findIndex(({ name }) => name === "Desired");
    return [...source.rows.values()]
      .filter(({ owners, cells }) => owners.length > 0 && cells[desired] !== 0)
      .map(({ name, uid, owners, health }) => ({
        type,
        kind: resource.kind,
        namespace,
        name,
        uid,
        owners,
        health,
      }));
  } finally {
    release();
  }
}
