/**
 * Checks whether a rollout has finished, using the Deployment's status and the stored objects.
 * Returns undefined if it has finished. Otherwise describes the first thing that is missing.
 */
import type { Deployment, ReplicaSet } from "@sagong/api/gen/apps-v1";
import type { Pod } from "@sagong/api/gen/core-v1";
import { filterOwnedBy, isServing } from "./object-facts.ts";
import type { SimulatedStore } from "./simulated-store.ts";

export function describeUnfinishedRollout(store: SimulatedStore): string | undefined {
  // The cast is safe, because the key prefix determines the type.
  const deployments = store.list("/deployments/") as Deployment[];
  const replicaSets = store.list("/replicasets/") as ReplicaSet[];
  const pods = store.list("/pods/") as Pod[];
  for (const deployment of deployments) {
    const missing = describeMissingPart(deployment, { replicaSets, pods });
    if (missing !== undefined) return `${deployment.metadata.name}: ${missing}`;
  }
  return undefined;
}

function describeMissingPart(
  { metadata, spec, status = {} }: Deployment,
  all: { readonly replicaSets: readonly ReplicaSet[]; readonly pods: readonly Pod[] },
): string | undefined {
  const wanted = spec?.replicas ?? 1;
  if (status.observedGeneration !== metadata.generation) return "its generation is not observed";
  for (const field of [
    "replicas",
    "updatedReplicas",
    "readyReplicas",
    "availableReplicas",
  ] as const) {
    if ((status[field] ?? 0) !== wanted)
      return `${field} is ${status[field] ?? 0}, expected ${wanted}`;
  }
  const image = spec?.template.spec?.containers[0]?.image;
  const owned = filterOwnedBy(all.replicaSets, metadata.uid);
  for (const one of owned) {
    const isNew = one.spec?.template?.spec?.containers[0]?.image === image;
    const expected = isNew ? wanted : 0;
    const { name, uid } = one.metadata;
    if (one.spec?.replicas !== expected)
      return `${name} has the size ${one.spec?.replicas}, expected ${expected}`;
    const pods = filterOwnedBy(all.pods, uid);
    if (pods.length !== expected) return `${name} has ${pods.length} pods, expected ${expected}`;
    const idle = pods.find((pod) => !isServing(pod));
    if (idle) return `${idle.metadata.name} is not ready`;
  }
  return owned.length > 0 ? undefined : "it has no replica set";
}
