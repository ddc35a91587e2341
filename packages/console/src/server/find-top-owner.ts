import { ifFound, type KubeObject } from "@sagong/api";
import { keyIn } from "@sagong/client/objects";
import type { ObjectLocation } from "../protocol/objects.ts";
import type { ClusterAccess, LocatedObject } from "./cluster-access.ts";

/** Maximum length of a chain of owners. */
const MAX_HEIGHT = 10;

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
