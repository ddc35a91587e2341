/** Finds the workloads in a fork, and the pods that they may create. */
import {
  DAEMON_SETS,
  DEPLOYMENTS,
  JOBS,
  PODS,
  REPLICA_SETS,
  REPLICATION_CONTROLLERS,
  type Resource,
  STATEFUL_SETS,
  type Stored,
} from "@sagong/api";
import type { Pod } from "@sagong/api/gen/core-v1";
import type { ObjectClient } from "@sagong/client";
import type { Workload, WorkloadObject } from "./outcome/workload.ts";

export const WORKLOADS: readonly Resource[] = [
  DEPLOYMENTS,
  REPLICA_SETS,
  REPLICATION_CONTROLLERS,
  STATEFUL_SETS,
  DAEMON_SETS,
  JOBS,
];

export async function workloadsOf(client: ObjectClient): Promise<readonly Workload[]> {
  const found: Workload[] = [];
  for (const resource of WORKLOADS) {
    const { items } = await client.list(resource);
    // All of these resources have the fields of `WorkloadObject`.
    for (const item of items) found.push({ resource, object: item as Stored<WorkloadObject> });
  }
  return found;
}

/** All existing pods, and one pod for each template from which more may be created. */
export async function currentAndFuturePods(client: ObjectClient): Promise<readonly Stored<Pod>[]> {
  const { items } = await client.list(PODS);
  const templates = (await workloadsOf(client)).flatMap(
    ({ resource, object }): readonly Stored<Pod>[] => {
      const spec = object.spec?.template?.spec;
      // Replica sets of earlier rollouts stay empty.
      const isOver = resource === REPLICA_SETS && object.spec?.replicas === 0;
      return spec && !isOver ? [{ metadata: object.metadata, spec }] : [];
    },
  );
  return [...items, ...templates];
}
