import { defaultContainer } from "@sagong/client/objects";
import type { ObjectLocation } from "../../protocol/objects.ts";
import type { ClusterAccess } from "../cluster-access.ts";
import { findPods } from "../find-pods.ts";

/**
 * Lists the running containers of a pod. For other objects, uses the object's healthiest pod. The
 * default container comes first.
 */
export async function listContainers(
  place: ObjectLocation,
  cluster: ClusterAccess,
): Promise<readonly string[]> {
  const [pod] = (await findPods(place, cluster)).pods;
  if (!pod) return [];
  const { containerStatuses, ephemeralContainerStatuses, initContainerStatuses } = pod.status ?? {};
  const usual = defaultContainer(pod);
  return [containerStatuses, ephemeralContainerStatuses, initContainerStatuses]
    .flatMap((statuses) => statuses ?? [])
    .filter(({ state }) => state?.running)
    .map(({ name }) => name)
    .toSorted((a, b) => Number(b === usual) - Number(a === usual));
}
