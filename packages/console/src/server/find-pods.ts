import { type KubeObject, PODS, qualifiedResource } from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import { objectPods } from "@sagong/client/objects";
import type { ObjectLocation } from "../protocol/objects.ts";
import type { ClusterAccess } from "./cluster-access.ts";

export interface FoundPods {
  readonly object: KubeObject;
  /** The pods, with the ready ones first. */
  readonly pods: readonly Pod[];
}

/** Reads an object and its pods. For a pod, the result contains only that pod. */
export async function findPods(place: ObjectLocation, cluster: ClusterAccess): Promise<FoundPods> {
  const { session } = cluster;
  const { resource, key } = await cluster.locate(place);
  const object = await session.calls.get(resource, key);
  if (qualifiedResource(resource) === qualifiedResource(PODS)) {
    return { object, pods: [object as Pod] }; // The resource is pods.
  }
  return { object, pods: (await objectPods(session, object)) ?? [] };
}
