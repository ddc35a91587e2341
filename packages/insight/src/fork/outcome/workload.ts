/** Workloads (objects that create pods) and their requested replicas. Pure. */
import { DAEMON_SETS, JOBS, type KubeObject, type Resource, type Stored } from "@sagong/api";
import type { PodTemplateSpec } from "@sagong/api/gen/core-v1";

export interface Workload {
  readonly resource: Resource;
  readonly object: Stored<WorkloadObject>;
}

export interface WorkloadObject extends KubeObject {
  readonly spec?: { readonly replicas?: number; readonly template?: PodTemplateSpec };
  readonly status?: {
    readonly desiredNumberScheduled?: number;
    readonly currentNumberScheduled?: number;
    readonly replicas?: number;
    readonly failed?: number;
    readonly active?: number;
    readonly succeeded?: number;
  };
}

/** Requested number of pods. Undefined for jobs, because their number changes while pods finish. */
export function desiredReplicas({ resource, object }: Workload): number | undefined {
  if (resource === JOBS) return undefined;
  if (resource === DAEMON_SETS) return object.status?.desiredNumberScheduled ?? 0;
  return object.spec?.replicas ?? 1;
}
